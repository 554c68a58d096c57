import { isPoweredOn } from '../calls/nodes';
import type { Command } from '../calls/services';
import { resolveTarget } from '../target';
import { withLoginStep } from './loginStep';
import { openNodeTerminal } from './openNodeTerminal';

export const openTerminal: Command = async ({ operator, log }, call) => {
  if (call.by === 'program') {
    call.args.allow('cluster', 'node', 'confirmed');
  }
  const found = await resolveTarget(operator, call, {
    question: 'Which node do you want to open a terminal on?',
    node: isPoweredOn,
    none: 'No node is powered on.',
  });
  if (found?.node === undefined) {
    return;
  }
  const core = withLoginStep(await operator.get());
  openNodeTerminal({ operator: core, clusterId: found.cluster.id, nodeName: found.node.name, log });
};
