import type { ClusterSnapshot, NodeSnapshot } from '../../../../src/core/model/cluster/snapshot';
import { DEIS } from '../../../software';

type Changes = Readonly<Record<number, Partial<NodeSnapshot>>>;

/** A cluster of five, in which deis-1 leads and deis-2 has the database. `changes` are those of its nodes, by number. */
export function clusterOf(changes: Changes = {}, rest: Partial<ClusterSnapshot> = {}): ClusterSnapshot {
  const nodes = [1, 2, 3, 4, 5].map((i): NodeSnapshot => ({
    name: `deis-${i}`,
    instanceId: i,
    state: 'ready',
    vote: i === 1 ? 'leader' : 'follower',
    ...changes[i],
  }));
  const up = nodes.filter(
    ({ vote, lacksQuorum }) => ['leader', 'follower'].includes(vote) && lacksQuorum !== true,
  ).length;
  return {
    id: 'deis-a',
    name: 'deis-a',
    provider: 'digitalocean',
    state: 'degraded',
    summary: '',
    quorum: { members: 5, up, needed: 3, mayFail: Math.max(0, up - 3), isHeld: up >= 3 },
    nodes,
    units: [unit('deis-database.service', 'deis-2')],
    missingUnits: [],
    software: DEIS,
    steps: [],
    cost: { hourly: 0, monthly: 0, sinceCreation: 0 },
    ...rest,
  };
}

export const unit = (name: string, node: string): ClusterSnapshot['units'][number] => ({
  name,
  node,
  machineId: node,
  load: 'loaded',
  active: 'active',
  sub: 'running',
  hash: 'f',
  isGlobal: false,
  isStale: false,
});

export const OFF = { state: 'off', vote: 'down' } as const;
export const SILENT = { state: 'unreachable', vote: 'unknown' } as const;
export const ALONE = { vote: 'member', lacksQuorum: true } as const;
