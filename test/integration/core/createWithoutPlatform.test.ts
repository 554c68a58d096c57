import assert from 'node:assert/strict';
import { after, describe, it } from 'node:test';
import { Computer, context, output } from './window';
import { SMALL } from '../faults/world';
import { SUITE_LIMIT } from '../../suiteLimit';

describe('a cluster without the platform, on the practice cloud', SUITE_LIMIT, () => {
  const computer = new Computer();
  after(() => computer.dispose());

  it('A setup with static etcd members needs no discovery service, and installs the release that is asked for', async () => {
    const operator = await computer.open();

    const spec = { ...SMALL, prefix: 'static', bootstrap: 'static', release: '1.13.1' } as const;
    const cluster = await operator.clusters.create(spec, context());

    assert.deepEqual([cluster.state, cluster.problem], ['healthy', undefined]);
    assert.match(await output(operator, cluster.id, 'static-3', ['etcdctl', 'member', 'list']), /isLeader=true/);
    assert.equal(
      await output(operator, cluster.id, 'static-1', ['cat', '/etc/deis-release']),
      'DEIS_RELEASE=v1.13.1\n',
    );
    await operator.nodes.power(cluster.id, 'static-2', 'reboot', context());
    await operator.clusters.destroy(cluster.id, context());
  });
});
