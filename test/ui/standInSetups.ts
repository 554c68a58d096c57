/** Makes the real engine show a quiet cluster, and two whose setups report progress ten times a second. */
import type { ClusterSnapshot } from '../../src/core/model/cluster/snapshot';
import type { Operator } from '../../src/core/operator';
import { Listeners } from '../../src/core/watch/listeners';
import { CLUSTER } from './standInEngine';

const DISK = { swapTotalMb: 0, swapUsedMb: 0, diskTotalMb: 9000, diskFreeMb: 8000 };

export function withCluster(real: Operator): Operator {
  const { add: onDidChange, notify } = new Listeners();
  const off = new Set<string>();
  let ticks = 0;
  setInterval(() => {
    ticks += 1;
    notify();
  }, 100);
  // Its figures move at each check, as real ones do, but nothing happens to it.
  const quiet = (): ClusterSnapshot => ({
    ...CLUSTER,
    ...(off.size > 0 && { state: 'atRisk', quorum: { members: 3, up: 2, needed: 2, mayFail: 0, isHeld: true } }),
    seenAt: Date.now(),
    cost: { ...CLUSTER.cost, sinceCreation: ticks / 100 },
    nodes: CLUSTER.nodes.map((node) => ({
      ...node,
      state: off.has(node.name) ? 'off' : 'ready',
      vitals: { ...DISK, memoryTotalMb: 1000, memoryAvailableMb: 500 + (ticks % 100) },
    })),
  });
  const busy = (name: string): ClusterSnapshot => ({
    ...CLUSTER,
    id: name,
    name,
    state: 'creating',
    summary: `Progress ${ticks}`,
    nodes: [{ name: `${name}-1`, instanceId: 1, state: 'booting', vote: 'unknown' }],
    steps: [{ id: 'boot', title: 'Wait for the nodes', state: 'running' }],
  });
  const forecast = { membersUpAfter: 2, members: 3, remainingTolerance: 0, breaksQuorum: false, sentence: '' };
  return {
    ...real,
    onDidChange,
    snapshots: () => [busy('one'), quiet(), busy('two')],
    apps: { ...real.apps, list: () => Promise.resolve([]) },
    nodes: {
      ...real.nodes,
      forecastPowerOff: () => Promise.resolve(forecast),
      power(_id, name) {
        off.add(name);
        return Promise.resolve(notify());
      },
    },
  };
}
