import assert from 'node:assert/strict';
import { it } from 'node:test';
import { TRAFFIC_FOLDER } from '../../../src/agent/traffic/trafficStore';
import { MINUTE } from '../../../src/core/model/measures';
import { eventually } from '../rig/eventually';
import { recordChange } from '../rig/records';
import { context } from '../rig/window';
import { deploy, siteOf, visit } from './apps';
import { CLUSTER, containersOf, docker, emptyCluster, withOneProcess } from './cluster';

it('The agent copes with damage', { timeout: 600_000 }, async (t) => {
  const cluster = await emptyCluster(t);
  const { id, apps, onAll } = cluster;
  const asRoot = (...command: string[]) => cluster.onNode(`${CLUSTER}-1`, 'sudo', ...command);
  const [{ address }] = await Promise.all([
    deploy(cluster, 'odd', siteOf('page')),
    deploy(cluster, 'plain', withOneProcess(siteOf('page'))),
  ]);

  await t.test('a web process without a published port is ended', async () => {
    const labels = ['app=lost', 'type=web'].flatMap((label) => ['--label', `deis.${label}`]);
    const image = await docker(cluster, 'ps', '--filter=label=deis.app=odd', '--format={{.Image}}');
    const health = ['--health-cmd', 'true', '--health-interval', '500ms'];
    const container = await docker(cluster, 'run', '--detach', ...labels, ...health, image, 'sleep', '600');
    assert.equal(await docker(cluster, 'wait', container), '137');
    await docker(cluster, 'rm', container);
  });

  await t.test(
    'an app whose record is unreadable keeps serving with its domain and release, and the record is named',
    async () => {
      const storeScale = (scale: string) =>
        asRoot(
          'node',
          '-e',
          recordChange('deis.app.odd', `(text) => JSON.stringify({ ...JSON.parse(text), scale: ${scale} })`),
        );
      await apps.addDomain(id, 'odd', 'odd.example.com', context);
      const before = await containersOf(cluster, 'odd');
      await eventually(() => storeScale('"automatic"'), 10_000);
      try {
        await eventually(async () =>
          assert.match((await cluster.look()).trouble ?? '', /unreadable record: deis\.app\.odd/),
        );
        await assert.rejects(
          apps.scale(id, 'odd', { web: 1 }, context),
          /deis\.app\.odd is damaged, or a newer agent wrote it/,
        );
        // When the leader has undone this, its clean-up has seen the record too.
        await eventually(() => docker(cluster, 'service', 'scale', '--detach', 'plain_web=2'));
        await eventually(async () =>
          assert.equal(
            await docker(cluster, 'service', 'inspect', 'plain_web', '--format', '{{.Spec.Mode.Replicated.Replicas}}'),
            '1',
          ),
        );
        assert.equal(await visit(address, 'odd.example.com'), '200 page');
      } finally {
        await storeScale('{ web: 3 }');
      }
      assert.deepEqual(await containersOf(cluster, 'odd'), before);
      await apps.scale(id, 'odd', { web: 0 }, context);
    },
  );

  await t.test('the kept log says where an agent has stopped suddenly', async () => {
    const since = Date.now();
    const search = () =>
      apps.searchLogs(id, 'plain', { since, until: Date.now() + MINUTE, text: 'x', lines: 100 }, context);
    await asRoot('systemctl', 'restart', 'deis-agent');
    await eventually(async () => {
      await asRoot('test', '-e', `${TRAFFIC_FOLDER}/running`);
      const { gaps, missingNodes } = await search();
      assert.deepEqual([gaps, missingNodes], [[], []]);
    }, 60_000);
    await asRoot('systemctl', 'kill', '--signal=KILL', 'deis-agent');
    await eventually(async () => assert.equal((await search()).gaps[0]?.cause, 'stopped'), 60_000);
  });

  await t.test('no agent has met an unexpected error, here or in the earlier tests', async () => {
    assert.deepEqual(
      await onAll("journalctl --unit=deis-agent --output=cat | grep -A4 'unexpected error' || true"),
      [],
    );
  });
});
