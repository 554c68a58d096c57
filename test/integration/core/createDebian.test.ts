import assert from 'node:assert/strict';
import { after, describe, it } from 'node:test';
import { Computer, context } from './window';
import type { ClusterSpec } from '../../../src/core/model/cluster';
import { PRACTICE_SPEC } from '../../samples';
import { SUITE_LIMIT } from '../../suiteLimit';
import { openReadyCluster } from '../readyCluster';

const DEBIAN = {
  ...PRACTICE_SPEC,
  provider: 'practice-today',
  image: 'debian-13-x64',
  sizeSlug: 's-1vcpu-1gb',
  installPlatform: false,
  openPorts: false,
} as const;

describe("Debian 13 on the practice cloud with today's catalogue", SUITE_LIMIT, () => {
  const computer = new Computer();
  after(() => computer.dispose());

  it('Debian 13 nodes form a cluster by a discovery URL, and have all that Deis needs after a reboot', async () => {
    const operator = await computer.open();

    const cluster = await operator.clusters.create({ ...DEBIAN, bootstrap: 'discovery' }, context());
    assert.deepEqual([cluster.state, cluster.problem], ['healthy', undefined]);

    await operator.nodes.power(cluster.id, 'deis-2', 'reboot', context());
    const node = await operator.nodes.connect(cluster.id, 'deis-2');
    const look =
      'cat /proc/sys/vm/swappiness; /run/deis/bin/get_image /deis/router; fleetctl list-machines --no-legend | wc -l';
    const { stdout } = await node.exec(['sh', '-c', look]);
    node.dispose();
    assert.deepEqual(stdout.trim().split(/\s+/), ['10', 'deis/router:v1.13.4', '5']);
    await operator.clusters.destroy(cluster.id, context());
  });
});

describe('Replace Node on Debian 13', SUITE_LIMIT, () => {
  it('Replace Node works for a serving node with Debian 13 and the platform', async () => {
    const spec: ClusterSpec = {
      ...DEBIAN,
      instances: 3,
      routerMeshSize: 3,
      installPlatform: true,
      bootstrap: 'static',
    };
    const { operator, id, computer } = await openReadyCluster(spec);
    try {
      const { cluster } = await operator.members.replace(id, 'deis-2', context());

      assert.equal(cluster.state, 'healthy', cluster.summary);
    } finally {
      await computer.dispose();
    }
  });
});
