import * as vscode from 'vscode';
import { describeMoving, UNASSIGNED_COST } from '../../core/model/reservedIp';
import type { ClusterSnapshot, ReservedIpSnapshot } from '../../core/model/snapshot';
import { Target } from '../target';
import { PROBLEM_ICON } from './icons';
import { Row } from './row';
import { tooltip } from './tooltip';

const ICON = new vscode.ThemeIcon('globe');

const TROUBLES: Partial<Record<ReservedIpSnapshot['state'], string>> = {
  unassigned: 'unassigned',
  elsewhere: 'at a droplet outside the cluster',
  deleted: 'deleted',
};

export function reservedIpRow({ id, nodes, reservedIp }: ClusterSnapshot): Row | undefined {
  if (reservedIp === undefined) return undefined;
  const { address, state, node, movesByItself } = reservedIp;
  const holder = nodes.find(({ name }) => name === node);
  const isDown = state === 'assigned' && holder !== undefined && ['off', 'gone', 'unreachable'].includes(holder.state);
  const trouble = isDown ? `at ${holder.name}, which is ${holder.state}` : TROUBLES[state];
  const place = trouble ?? (state === 'moving' ? 'moving' : node);
  const target = new Target(id);
  return new Row({
    id: `${id}/reservedIp`,
    label: 'Reserved IP',
    description: [trouble, describeMoving(reservedIp), address].filter((part) => part !== undefined).join(' · '),
    icon: trouble === undefined ? ICON : PROBLEM_ICON,
    context: `reservedIp${movesByItself ? '.movesByItself' : ''}`,
    target,
    tooltip: tooltip(
      'Reserved IP',
      [
        ['Address', address],
        ['Node', place],
        ['Price', `free while assigned, otherwise ${UNASSIGNED_COST}`],
      ],
      movesByItself
        ? 'When its node dies, the cluster moves it to a living one, also while this computer is off.'
        : 'When its node dies, the extension moves it to a living one. While VS Code is closed, it stays at the dead node.',
      trouble === undefined ? undefined : 'Click to run Repair Cluster.',
    ),
    command:
      trouble === undefined
        ? undefined
        : { command: 'deis.cluster.repair', title: 'Repair Cluster', arguments: [target] },
  });
}
