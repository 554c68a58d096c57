import * as vscode from 'vscode';
import { isSimulated } from '../../core/model/cluster';
import type { ClusterSnapshot } from '../../core/model/snapshot';
import type { Operator } from '../../core/operator';
import { describeSlowdown, describeSpeed } from '../practice/speedWords';
import { Target } from '../target';
import { SLOWED_ICON } from './icons';
import { Row } from './row';

const ICON = new vscode.ThemeIcon('watch');

/** How fast the practice cloud runs. Undefined for real clusters, and while the practice cloud is not open. */
export function speedRow(cluster: ClusterSnapshot, { speeds }: Pick<Operator, 'speeds'>): Row | undefined {
  const speed = isSimulated(cluster) ? speeds.current(cluster.provider) : undefined;
  if (speed === undefined) return undefined;
  const target = new Target(cluster.id);
  const slowdown = describeSlowdown(speeds.slowedTo?.(cluster.provider));
  return new Row({
    id: `${cluster.id}/speed`,
    label: 'Time',
    description: `${slowdown === undefined ? '' : `${slowdown} · set to `}${describeSpeed(speed)}`,
    icon: slowdown === undefined ? ICON : SLOWED_ICON,
    context: 'speed',
    target,
    tooltip: 'How fast time runs in the practice cloud. Click to change it, for example to watch a failure slowly.',
    command: { command: 'deis.practice.setSpeed', title: 'Change Speed…', arguments: [target] },
  });
}
