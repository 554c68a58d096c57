import * as vscode from 'vscode';
import { hasAbility } from '../../core/model/cluster/abilities';
import { describeMoving, unassignedCost } from '../../core/model/cluster/reservedIp';
import type { ClusterSnapshot, ReservedIpSnapshot } from '../../core/model/cluster/snapshot';
import { Target } from '../target';
import { PROBLEM_ICON } from '../rows/icons';
import { Row, type RowFacts, fitParts } from '../rows/row';
import { tooltip } from '../rows/tooltip';
import { NODE_STATES } from '../words';

const ICON = new vscode.ThemeIcon('globe');

const TROUBLES: Partial<Record<ReservedIpSnapshot['state'], string>> = {
  unassigned: 'unassigned',
  elsewhere: 'at a machine outside the cluster',
  deleted: 'deleted',
};

export function reservedIpRow({ id, nodes, reservedIp, software, provider }: ClusterSnapshot): Row | undefined {
  if (reservedIp === undefined) return undefined;
  const { address, state, node, movesByItself, tokenProblem } = reservedIp;
  const holder = nodes.find(({ name }) => name === node);
  const isDown = state === 'assigned' && holder !== undefined && ['off', 'gone', 'unreachable'].includes(holder.state);
  const trouble = isDown ? `${holder.name} is ${NODE_STATES[holder.state]}` : TROUBLES[state];
  const place = trouble ?? (state === 'moving' ? 'moving' : node);
  const target = new Target(id);
  const needsToken = hasAbility({ software }, 'reservedIpMover') && !movesByItself;
  const tokenState = tokenProblem === undefined ? '.noToken' : '.badToken';
  const facts: RowFacts = {
    id: `${id}/reservedIp`,
    label: 'Reserved IP',
    description: fitParts([trouble, tokenProblem && 'token fails', address], 24),
    icon: (trouble ?? tokenProblem) === undefined ? ICON : PROBLEM_ICON,
    context: `reservedIp${movesByItself ? '.movesByItself' : needsToken ? tokenState : ''}`,
    target,
    tooltip: tooltip(
      'Reserved IP',
      [
        ['Address', address],
        ['Node', place],
        ['After a failure', describeMoving(reservedIp)],
        ['Price', `free while assigned, otherwise ${unassignedCost({ provider })}`],
      ],
      movesByItself
        ? 'If its node fails, the cluster moves the reserved IP to a healthy node, even while this computer is off.'
        : 'If its node fails, the extension moves the reserved IP to a healthy node. While VS Code is closed, the IP stays on the failed node.',
      tokenProblem && `The cluster can't move the reserved IP: ${tokenProblem}.`,
      needsToken ? 'Run Give Reserved IP Token to let the cluster move the IP by itself.' : undefined,
      trouble === undefined ? undefined : 'Click to run Repair Cluster.',
    ),
    command:
      trouble === undefined
        ? undefined
        : { command: 'deis.cluster.repair', title: 'Repair Cluster', arguments: [target] },
  };
  // A row of its own: behind the address, it would not fit the default sidebar.
  const moving = {
    ...facts,
    id: `${facts.id}/moving`,
    label: describeMoving(reservedIp),
    description: undefined,
    icon: undefined,
  };
  return new Row({
    ...facts,
    screenReaderText: `It ${moving.label}`,
    isExpanded: true,
    children: () => [new Row(moving)],
  });
}
