import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { createRepository } from '../../git/userGit';
import { context } from '../../rig/window';
import { visit } from '../apps';
import type { AppsCluster } from '../cluster';

const APP = 'described';
const Dockerfile =
  'FROM busybox\nCOPY index.html /www/\nEXPOSE 8080\nCMD ["httpd", "-f", "-p", "8080", "-h", "/www"]\n';

/** The process adds the value to its page. */
const GREETING = {
  env: { GREETING: 'hello' },
  health: '/index.html',
  processes: { web: { count: 2, command: 'printf " $GREETING" >> /www/index.html; exec httpd -f -p 8080 -h /www' } },
};

export async function testPushedFile(cluster: AppsCluster, t: TestContext): Promise<void> {
  const { id, apps } = cluster;
  const { git, commitFiles, addRemote } = await createRepository(cluster, APP);
  await addRemote();
  const address = (await apps.addresses.findLocal(id, APP, context.signal)) ?? '';
  const readDetails = () => apps.readDetails(id, APP, context.signal);

  async function push(page: string, site: object): Promise<string> {
    await commitFiles({ Dockerfile, 'index.html': page, 'deis.jsonc': JSON.stringify({ apps: { site } }) });
    return await git('push', 'deis', 'main');
  }

  assert.match(await push('one', { processes: { web: { count: 1 } } }), /exit 0$/);
  const [first = assert.fail()] = (await readDetails()).releases;

  await t.test('applies values, commands, processes and the health path together with the code', async () => {
    assert.match(await push('two', { ...GREETING, release: 'echo migrated for $GREETING' }), /migrated for[^]*exit 0$/);
    assert.equal(await visit(address), '200 two hello');
    const { processes, releases, settings } = await readDetails();
    // The old process gets no more requests, but Swarm may not have begun to stop it yet.
    const current = processes.filter(({ release }) => release === `v${releases[0]?.version}`);
    assert.deepEqual(
      current.map(({ state }) => state),
      ['up', 'up'],
    );
    assert.equal(settings?.healthCheck, '/index.html');
  });

  await t.test('applies none of them if the release fails', async () => {
    assert.match(await push('three', { ...GREETING, env: { GREETING: 'bye' }, release: 'exit 3' }), /exit 1$/);
    assert.equal(await visit(address), '200 two hello');
    assert.deepEqual((await apps.compareConfig(id, APP, GREETING.env, context.signal)).kept, ['GREETING']);
  });

  await t.test('stops before its build if the file needs a new store', async () => {
    const output = await push('four', { ...GREETING, redis: true });
    assert.match(output, /Nothing was built[^]*Add a Redis[^]*exit 1$/);
    assert.doesNotMatch(output, /COPY index\.html/);
  });

  await t.test('applies the edit again after a rollback has restored the command', async () => {
    await apps.rollBack(id, APP, first.version, context);
    assert.equal(await visit(address), '200 one');
    assert.match(await push('five', GREETING), /exit 0$/);
    assert.equal(await visit(address), '200 five hello');
  });

  await t.test('keeps the sandbox address of staging through an edit, an older branch and their pushes', async () => {
    const sandbox = 'https://sandbox.example';
    await apps.setConfig(id, APP, { GREETING: sandbox }, context);
    const edited = { ...GREETING, env: { GREETING: 'https://pay.example/v2' } };
    assert.match(await push('six', edited), /not applied.*GREETING.*deis config:set[^]*exit 0$/);
    assert.equal(await visit(address), `200 six ${sandbox}`);
    const listed = await apps.list(id, context.signal);
    assert.deepEqual(listed.find((app) => app.id === APP)?.differsFromFile, ['GREETING']);

    assert.match(await push('seven', {}), /exit 0$/);
    assert.match(await push('eight', edited), /exit 0$/);
    assert.equal(await visit(address), `200 eight ${sandbox}`);
  });
}
