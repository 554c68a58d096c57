import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { after, describe, it } from 'node:test';
import * as v from 'valibot';
import type { ClusterSnapshot } from '../../../src/core/model/snapshot';
import { onMessage } from '../../onMessage';
import { Computer, context, output } from './window';
import { PRACTICE_SPEC } from '../../samples';
import { SUITE_LIMIT } from '../../suiteLimit';

describe('a cluster without the platform, on the practice cloud', SUITE_LIMIT, () => {
  const computer = new Computer();
  after(() => computer.dispose());

  it('A create with static etcd members needs no discovery service, and installs the release that is asked for', async () => {
    const operator = await computer.open();

    const bare = { installPlatform: false, openPorts: false };
    const spec = { ...PRACTICE_SPEC, ...bare, prefix: 'static', bootstrap: 'static', release: '1.13.1' } as const;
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

  it('A create continues after the practice process was killed', async () => {
    const operator = await computer.open();
    const processFile = path.join(computer.folder, 'practice', 'process.json');
    let isKilled = false;
    const report = onMessage((message) => {
      if (!isKilled && message.startsWith('Wait for etcd')) {
        isKilled = true;
        const { pid } = v.parse(v.object({ pid: v.number() }), JSON.parse(readFileSync(processFile, 'utf8')));
        process.kill(pid, 'SIGKILL');
      }
    });

    const spec = { ...PRACTICE_SPEC, prefix: 'killed', installPlatform: false, openPorts: false };
    let cluster: ClusterSnapshot;
    try {
      cluster = await operator.clusters.create(spec, { ...context(), report });
    } catch {
      cluster = await operator.clusters.resume(operator.snapshots()[0]?.id ?? '', context());
    }

    assert.ok(isKilled);
    assert.equal(cluster.state, 'healthy');
    const [billed] = await operator.account.listBilled('practice');
    assert.equal(billed?.machines, 5);
    await operator.clusters.destroy(cluster.id, context());
  });
});
