import { nodeCommand } from '../calls/frames';
import { isPoweredOn } from '../calls/nodes';
import { withLoginStep } from './loginStep';
import { openNodeTerminal } from './openNodeTerminal';

export const openTerminal = nodeCommand(
  {
    question: 'Which node do you want to open a terminal on?',
    node: isPoweredOn,
    none: 'No node is powered on.',
    allow: ['confirmed'],
  },
  ({ core, cluster, node }, _call, { log }) => {
    openNodeTerminal({ operator: withLoginStep(core), clusterId: cluster.id, nodeName: node.name, log });
  },
);
