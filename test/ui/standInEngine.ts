/** Makes the real engine show one cluster of droplets that does not exist. */
import type { ListedKey } from '../../src/core/model/cluster/access';
import type { ProductionChange } from '../../src/core/model/cluster/production';
import type { ClusterSnapshot } from '../../src/core/model/cluster/snapshot';
import type { Operator } from '../../src/core/operator';
import { describeSoftware } from '../../src/core/watch/describe';
import { Listeners } from '../../src/core/watch/listeners';
import { swarmPlatform } from '../../src/platforms/swarm/platform';

export const CLUSTER: ClusterSnapshot = {
  id: 'deis-aaaaa',
  name: 'deis',
  provider: 'digitalocean',
  software: describeSoftware(swarmPlatform),
  state: 'healthy',
  summary: '',
  units: [],
  missingUnits: [],
  steps: [],
  domain: 'apps.example.com',
  nodes: [1, 2, 3].map((n) => ({
    name: `deis-${n}`,
    instanceId: n,
    state: 'ready',
    vote: 'follower',
    publicAddress: `203.0.113.${n}`,
  })),
  quorum: { members: 3, up: 3, needed: 2, mayFail: 1, isHeld: true },
  reservedIp: { address: '203.0.113.10', state: 'assigned', movesByItself: true },
  platform: { state: 'complete', missing: [], stopped: [] },
  cost: { hourly: 0.027, monthly: 18, sinceCreation: 0 },
};

const keyOf = (name: string, kind: ListedKey['kind'], addedBy = ''): ListedKey => ({
  name,
  kind,
  addedBy,
  fingerprint: `SHA256:${name}`,
  line: '',
  addedAt: Date.now() - 3_600_000,
  isOwn: kind === 'computer',
});

export function withCluster(real: Operator): Operator {
  const { add: onDidChange, notify } = new Listeners();
  let dismissed: string[] = [];
  let reboots = {};
  let keys = [keyOf('ada@laptop', 'original'), keyOf('Access file from ada@laptop', 'file')];
  const change = (_: string, { dismiss, bringBack }: ProductionChange): Promise<void> => {
    dismissed = [...dismissed, dismiss ?? []].flat().filter((line) => line !== bringBack);
    return Promise.resolve(notify());
  };
  return {
    ...real,
    onDidChange,
    ask: (_id, _ability, _name, input) => {
      reboots = input;
      return Promise.resolve(notify() as never);
    },
    snapshots: () => [
      { ...CLUSTER, seenAt: Date.now(), production: { dismissed, reboots, dnsDomain: 'apps.example.com' } },
    ],
    production: { ...real.production, change },
    access: {
      ...real.access,
      clusterOf: () => CLUSTER.id,
      suggestName: () => Promise.resolve('bob@desktop'),
      import(_text, _passphrase, _signal, name = '') {
        keys = [...keys, keyOf(name, 'computer', keys[1]?.fingerprint)];
        notify();
        return Promise.resolve(CLUSTER);
      },
    },
    keys: {
      keysOf: () => keys,
      list: () => Promise.resolve(keys),
      revoke(_id, wanted) {
        keys = keys.filter(({ fingerprint }) => fingerprint !== wanted);
        notify();
        return Promise.resolve({ keys, down: ['deis-3'], late: [] });
      },
    },
  };
}
