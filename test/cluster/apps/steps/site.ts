import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { ClusterError } from '../../../../src/core/model/errors';
import { toPublicSnapshot } from '../../../../src/core/model/cluster/publicSnapshot';
import type { ShellChannel } from '../../../../src/core/ports/nodeConnection';
import { eventually } from '../../rig/eventually';
import { context, openOperator } from '../../rig/window';
import { deploy, siteOf, visit } from '../apps';
import { CLUSTER, type AppsCluster } from '../cluster';

export async function testSite(cluster: AppsCluster, t: TestContext): Promise<void> {
  const { id, apps } = cluster;
  const deployed = await deploy(cluster, 'site', siteOf('first'));
  const site = deployed.address;

  await t.test('A static app answers at its lasting address from three processes on three nodes', async () => {
    assert.match(site, /^http:\/\/site\.localhost:\d+$/);
    assert.deepEqual([deployed.release, deployed.isAnswering, await visit(site)], [1, true, '200 first']);
    await eventually(async () => {
      const units = toPublicSnapshot(await cluster.look()).units.filter(({ name }) => name.startsWith('site_v1.web.'));
      assert.equal(new Set(units.map(({ node }) => node)).size, 3);
    }, 30_000);
    await apps.scale(id, 'site', { web: 1 }, context);
  });

  await t.test('A command in a terminal can ask, and closing the terminal removes its container', async () => {
    let shown = '';
    const terminalThat = (onQuestion: (shell: ShellChannel) => void) => ({
      size: { columns: 80, rows: 24 },
      attach: (shell: ShellChannel) =>
        shell.onData((text) => {
          shown += text;
          if (text.includes('?')) onQuestion(shell);
        }),
    });
    const command = 'printf "name?"; read name; echo "hello $name"; exit 4';
    const answered = await apps.run(
      id,
      'site',
      command,
      context,
      terminalThat((shell) => shell.write('Ada\r')),
    );
    assert.deepEqual([answered.exitCode, shown.includes('hello Ada')], [4, true]);

    const stop = new AbortController();
    const closed = apps.run(
      id,
      'site',
      command,
      { ...context, signal: stop.signal },
      terminalThat(() => stop.abort()),
    );
    await assert.rejects(closed, { name: 'AbortError' });
    await eventually(async () => {
      for (const { name } of cluster.nodes)
        assert.doesNotMatch(await cluster.onNode(name, 'docker', 'ps', '--all', '--no-trunc'), /name\?/);
    }, 60_000);
  });

  await t.test('A domain belongs to one app', async () => {
    await apps.create(id, 'rival', context);
    await apps.addDomain(id, 'site', 'https://WWW.example.com/', context);
    assert.equal(await visit(site, 'www.example.com'), '200 first');
    await assert.rejects(apps.addDomain(id, 'rival', 'www.example.com', context), /belongs to the app site/);
    await assert.rejects(apps.removeDomain(id, 'rival', 'www.example.com', context), /rival has no domain/);
    await apps.removeDomain(id, 'site', 'www.example.com', context);
    assert.match(await visit(site, 'www.example.com'), /^404 /);
  });

  await t.test(
    'A failed build names its line, and a release that does not get healthy is rolled back with its last lines',
    async () => {
      await assert.rejects(deploy(cluster, 'site', siteOf('never', { build: 'exit 7' })), {
        code: 'buildFailed',
        line: 3,
      });
      await assert.rejects(
        deploy(cluster, 'site', siteOf('never', { first: 'echo no database >&2; exit 9' })),
        /exited with code 9\. v1 remains the current release\. The output shows no known error\. Last lines: "no database"/,
      );
      assert.equal(await visit(site), '200 first');
      assert.equal((await apps.readDetails(id, 'site', context.signal)).releases.length, 1);
    },
  );

  await t.test('Of two deploys at once, one wins and the other is told', async (test) => {
    const other = await openOperator(CLUSTER);
    test.after(() => other.dispose());
    const pages = ['left', 'right'];
    const results = await Promise.allSettled(
      [cluster.operator, other].map((operator, i) =>
        deploy({ operator, id }, 'site', siteOf(pages[i] ?? '', { build: 'sleep 5' })),
      ),
    );
    const [winner = -1, ...more] = results.flatMap(({ status }, i) => (status === 'fulfilled' ? [i] : []));
    const loser = results[1 - winner];
    assert.ok(more.length === 0 && loser?.status === 'rejected' && ClusterError.is(loser.reason, 'locked'));
    assert.match(loser.reason.message, /Another change to site is in progress/);
    assert.equal(await visit(site), `200 ${pages[winner]}`);
  });
}
