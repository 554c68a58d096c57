import assert from 'node:assert/strict';
import { after, describe, it } from 'node:test';
import type { ClusterSnapshot } from '../../../src/core/model/cluster/snapshot';
import { Computer, context, output } from '../core/window';
import { PRACTICE_SPEC } from '../../samples';
import { SUITE_LIMIT } from '../../suiteLimit';

const running = ({ units }: ClusterSnapshot): number =>
  units.filter(
    ({ name, active, sub, isStale }) =>
      name.startsWith('deis-') && active === 'active' && sub === 'running' && !isStale,
  ).length;

describe('the whole guide on the practice cloud, through the shipped bundles', SUITE_LIMIT, () => {
  const computer = new Computer();
  after(() => computer.dispose());

  it('A setup ends with five etcd members, swap on each node and 41 running units; a destroy leaves nothing that is billed', async () => {
    const operator = await computer.open();

    const cluster = await operator.clusters.create(PRACTICE_SPEC, context());

    assert.equal(cluster.nodes.filter(({ state }) => state === 'ready').length, 5);
    assert.deepEqual([cluster.state, cluster.problem, running(cluster)], ['healthy', undefined, 41]);
    assert.ok(cluster.steps.every(({ state }) => state === 'done'));
    for (const { name } of cluster.nodes) {
      assert.match(
        await output(operator, cluster.id, name, ['cat', '/proc/swaps']),
        /\/var\/vm\/swap-4096mb\s+file\s+4194/,
      );
    }
    assert.equal(
      (await output(operator, cluster.id, 'deis-1', ['fleetctl', 'list-machines', '--no-legend'])).trim().split('\n')
        .length,
      5,
    );
    assert.match(
      await output(operator, cluster.id, 'deis-1', ['etcdctl', 'get', '/deis/platform/domain']),
      /^[\d-]+\.sslip\.io\n$/,
    );
    const [billed] = await operator.account.listBilled('practice');
    assert.deepEqual([billed?.clusterId, billed?.machines], [cluster.id, 5]);

    await operator.clusters.destroy(cluster.id, context());

    assert.deepEqual(await operator.account.listBilled('practice'), []);
    assert.deepEqual(operator.snapshots(), []);
    assert.ok(computer.logged.every((line) => !line.includes('PRIVATE KEY')));
  });
});
