import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { SUITE_LIMIT } from '../../suiteLimit';
import { SMALL } from '../faults/world';
import { DEBIAN, openReadyCluster } from '../readyCluster';
import { context } from './window';

describe("Debian 13 on the practice cloud with today's catalogue", SUITE_LIMIT, () => {
  it('Debian 13 nodes form a cluster by a discovery URL and have all that Deis needs after a reboot, beside a cluster of 2016', async (t) => {
    const { operator, id: oldId, computer } = await openReadyCluster(SMALL);
    t.after(() => computer.dispose());
    const { provider } = DEBIAN;
    const { chosen, baseTitle } = operator.clusters.suggest(provider, await operator.clusters.choices(provider), {});
    assert.equal(baseTitle, 'Debian 13');

    const spec = { ...SMALL, ...chosen, provider, prefix: 'deis', bootstrap: 'discovery' } as const;
    const cluster = await operator.clusters.create(spec, context());
    assert.deepEqual([cluster.state, cluster.problem], ['healthy', undefined]);

    await operator.nodes.power(cluster.id, 'deis-2', 'reboot', context());
    const node = await operator.nodes.connect(cluster.id, 'deis-2');
    const look =
      'cat /proc/sys/vm/swappiness; /run/deis/bin/get_image /deis/router; fleetctl list-machines --no-legend | wc -l';
    const { stdout } = await node.exec(['sh', '-c', look]);
    node.dispose();
    assert.deepEqual(stdout.trim().split(/\s+/), ['10', 'deis/router:v1.13.4', '3']);
    await operator.clusters.destroy(cluster.id, context());
    assert.deepEqual(await operator.account.listBilled(provider), []);
    await operator.refresh(oldId);
    assert.deepEqual(
      operator.snapshots().map(({ id, state }) => [id, state]),
      [[oldId, 'healthy']],
    );
  });

  it('Replace Node works for a serving node with Debian 13 and the platform', async (t) => {
    const { operator, id, computer } = await openReadyCluster(DEBIAN);
    t.after(() => computer.dispose());

    const { cluster } = await operator.members.replace(id, 'deis-2', context());

    assert.equal(cluster.state, 'healthy', cluster.summary);
  });
});
