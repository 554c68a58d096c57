/** A password, paused work and maintenance, from the window, programs and the terminal. `cluster/router/gates` has the routers' part. */
import assert from 'node:assert/strict';
import { PassThrough, Readable } from 'node:stream';
import { describe, it, type TestContext } from 'node:test';
import * as vscode from 'vscode';
import { changeApp } from '../../../src/agent/apps/changes/change';
import { parseContents } from '../../../src/agent/backups/contents';
import { describeCluster, describeWithoutImage } from '../../../src/agent/backups/saveApps';
import { removeAppRecord, updateApp } from '../../../src/agent/cluster/appRecord';
import { CLUSTER_NAME } from '../../../src/agent/cluster/clusterRecord';
import { createRecord } from '../../../src/agent/cluster/recordStore';
import { readState } from '../../../src/agent/cluster/state';
import { createGitHandler } from '../../../src/agent/daemon/gitSocket';
import { Reconciler } from '../../../src/agent/daemon/reconcile';
import { splitRequest } from '../../../src/agent/daemon/socketServer';
import { errorEvent } from '../../../src/agent/errors';
import { GIT_HANDLERS } from '../../../src/agent/git/keys';
import { jobsOf } from '../../../src/agent/jobs/definitions/describeJobs';
import { claimWithPaths, savedAppOf } from '../../../src/agent/restore/cluster/beginApp';
import { endPause } from '../../../src/agent/restore/cluster/endPause';
import { withConfiguration, withImage } from '../../../src/agent/restore/cluster/finishApp';
import { DAY } from '../../../src/agent/system/timing';
import { runLine } from '../../../src/agent/terminal/session';
import { healthsOf } from '../../../src/ui/apps/appProcesses';
import { appSettings } from '../../../src/ui/apps/appSettings';
import { Target } from '../../../src/ui/target';
import { UNREAD_STREAM } from '../../unit/agent/fakes/fakeCluster';
import { answering, CLUSTER, Computer, CONTEXT, textOf, type Shown } from './computer';
import { API, CODE, fileOf, open, PAGES } from './declaredSite';
import { DOMAIN, GIT_KEY } from './memoryCluster';

const CRON = { 'server/app.json': JSON.stringify({ cron: [{ command: 'mail', schedule: '@daily' }] }) };
const FILES = { ...CODE, ...CRON, ...fileOf() };
const SITE = ['shop', 'shop-api'];
const PASSWORD = /[a-z\d]{5}(?:-[a-z\d]{5}){3}/;

const firstButton = ({ kind, choices }: Shown) => (kind === 'dialog' ? choices[0] : undefined);

async function start(t: TestContext, { isDeployed = true } = {}) {
  const { cluster, computer } = await open(t, FILES);
  await cluster.onAgent(async (agent) => {
    await createRecord(CLUSTER_NAME, { kind: 'cluster', secret: 'secret', domain: DOMAIN });
    await GIT_HANDLERS.setGitKeyRight(agent, UNREAD_STREAM, { fingerprint: GIT_KEY, mayOperate: true });
  });
  if (isDeployed) assert.equal(textOf(await computer.deployAsApiCaller('shop'), 'error'), '');
  else await computer.core.apps.create(CLUSTER, 'shop', CONTEXT);

  async function deis(line: string, input: string | Buffer = '') {
    const printed = { stdout: '', stderr: '' };
    function ask(request: AsyncIterable<Buffer>) {
      const events = new PassThrough({ objectMode: true });
      const send = (event: unknown): void => void events.write(event);
      void cluster
        .onAgent(async (agent) => {
          const { line: first, body } = await splitRequest(request);
          send({ event: 'done', result: await createGitHandler(agent)({ ...UNREAD_STREAM, body, send }, first) });
        })
        .catch((error: unknown) => send(errorEvent(error)));
      return events;
    }
    const code = await runLine(line, GIT_KEY, {
      stdin: () => Readable.from([Buffer.from(input)]),
      write: async (to, data) => void (printed[to] += Buffer.from(data).toString()),
      ask,
    });
    return { ...printed, code };
  }

  return {
    cluster,
    computer,
    deis,
    modesOf: (app: string) => cluster.record(app).modes,
    set: (changes: object, app = 'shop') =>
      computer.call(appSettings, { app, ...changes }) as Promise<{ modes?: Record<string, unknown> }>,
    /** Whether the worker runs and the job is scheduled, once the leader has done its work. */
    async works(app = 'shop-api') {
      await cluster.onAgent((agent) => new Reconciler(agent).run());
      return [cluster.running(app, 'worker') !== undefined, jobsOf(cluster.record(app))[0]?.schedules.length === 1];
    },
    setAgents(agentVersion: number) {
      cluster.nodes.nodes[2].report.agentVersion = agentVersion;
      return cluster.nodes.pass(5);
    },
  };
}

describe('A password', () => {
  it('covers the site, makes no release, survives a rollback, and is shown only once', async (t) => {
    const { cluster, computer, deis, modesOf } = await start(t);
    computer.write({ 'client/code': '2' });
    await computer.deployAsApiCaller('shop');
    const releases = cluster.record('shop').releases;

    const password = (await deis('password:on -a shop-api --open /hooks --open /up')).stdout.trim();

    assert.match(password, PASSWORD);
    assert.deepEqual(cluster.record('shop').releases, releases);
    assert.equal((await deis(`rollback -a shop v${releases[1]?.version}`)).code, 0);
    for (const app of SITE) assert.deepEqual(modesOf(app)?.password, { text: password, open: ['/hooks', '/up'] });
    assert.match((await deis('apps')).stdout, /^shop .* password$/m);
    assert.match((await deis('info -a shop')).stdout, /^Password: on, except below \/hooks, \/up$/m);
    const listed = await computer.core.apps.list(CLUSTER, CONTEXT.signal);
    const shown = JSON.stringify([listed, await deis('info -a shop --json'), cluster.nodes.nodes[0].keptLines]);
    assert.ok(!shown.includes(password));

    await deis('password:off -a shop');
    for (const app of SITE) assert.equal(modesOf(app)?.password, undefined);
  });

  it('that a program sets before the first deploy also covers the apps that come later', async (t) => {
    const { computer, set, modesOf, works } = await start(t, { isDeployed: false });
    const result = await set({ password: true, jobs: false });
    assert.equal((await set({ password: true })).modes?.['newPassword'], undefined);
    await set({ ...result, modes: { password: false } });

    await computer.deployAsApiCaller('shop');
    const apps = { pages: PAGES, api: API, admin: { folder: 'client' } };
    computer.write({ 'deis.jsonc': JSON.stringify({ apps }) });
    assert.equal(textOf(await computer.deployAsApiCaller('shop'), 'error'), '');

    for (const app of [...SITE, 'shop-admin'])
      assert.equal(modesOf(app)?.password?.text, result.modes?.['newPassword'] ?? assert.fail(), app);
    assert.deepEqual(await works(), [false, false]);
  });

  it('covers the first app again if that alone is destroyed and deployed anew', async (t) => {
    const { computer, set, modesOf } = await start(t);
    const { modes } = await set({ password: true });
    await computer.core.apps.destroy(CLUSTER, 'shop', CONTEXT);
    assert.equal(textOf(await computer.deployAsApiCaller('shop'), 'error'), '');
    assert.equal(modesOf('shop')?.password?.text, modes?.['newPassword'] ?? assert.fail());
  });

  it('is set, given open paths and removed by a user', async (t) => {
    const { computer, modesOf } = await start(t, { isDeployed: false });
    const click = (...answers: string[]) =>
      computer.run(appSettings, new Target(CLUSTER, undefined, undefined, { name: 'shop' }), answering(...answers));
    const [password = assert.fail()] = PASSWORD.exec(textOf(await click('Password', 'Generate'), 'dialog')) ?? [];
    await click('Password', 'Open paths', '/a, /b');
    assert.deepEqual(modesOf('shop')?.password, { text: password, open: ['/a', '/b'] });
    await click('Password', 'Remove');
    assert.equal(modesOf('shop')?.password, undefined);
  });
});

describe('Maintenance', () => {
  it("gives the owner's link the port of a cluster on this computer, which its nodes don't know", async (t) => {
    const { computer, set } = await start(t, { isDeployed: false });
    t.mock.method(computer.core.apps.addresses, 'findLocal', async () => 'http://shop.localhost:20000');
    const { modes } = await set({ maintenance: true });
    assert.match(JSON.stringify(modes?.['ownerLinks']), /:20000\/\.well-known\/deis-open\?key=\w{32}"/);
  });

  it("gives a user the link at the app's usual name first, because an added domain may lead elsewhere", async (t) => {
    const { computer, deis, set } = await start(t, { isDeployed: false });
    await deis('domains:add cafe.example');
    t.mock.method(computer.core.apps.addresses, 'findLocal', async () => undefined);
    const { mock } = t.mock.method(vscode.env.clipboard, 'writeText');
    const row = new Target(CLUSTER, undefined, undefined, { name: 'shop', setting: 'maintenance' });
    await computer.run(appSettings, row, answering('Close the site', 'Copy Link'));
    await set({ primaryDomain: 'cafe.example' });
    await computer.run(appSettings, row, answering("owner's link", 'Copy Link'));
    assert.deepEqual(
      mock.calls.map(({ arguments: [text] }) => text.replaceAll(/\/\.well-known\S+/g, '')),
      [`http://shop.${DOMAIN}\nhttp://cafe.example`, 'http://cafe.example'],
    );
  });

  it('pauses the work of the site through a deploy, and ends with what was before', async (t) => {
    const { cluster, computer, deis, works } = await start(t);
    assert.deepEqual(await works(), [true, true]);
    const { stdout: link } = await deis('maintenance:on -a shop');
    assert.match(link, /^http:\/\/shop\.example\.test\/\.well-known\/deis-open\?key=\w{32}\n$/);
    assert.deepEqual(await works(), [false, false]);
    const [, api = assert.fail()] = await computer.core.apps.list(CLUSTER, CONTEXT.signal);
    assert.deepEqual(healthsOf(api, [], 'worker'), []);
    computer.write({ 'server/code': '2' });
    assert.deepEqual(await computer.deployAsApiCaller('shop'), []);
    assert.deepEqual([cluster.running('shop-api')?.code, cluster.running('shop-api', 'worker')], ['2', undefined]);
    assert.equal((await deis('maintenance:on -a shop-api')).stdout, link);
    await deis('maintenance:off -a shop');
    assert.deepEqual(await works(), [true, true]);

    for (const line of ['jobs:off -a shop-api', 'maintenance:on -a shop', 'maintenance:off -a shop']) await deis(line);
    assert.deepEqual(await works(), [false, false]);
    await deis('jobs:on -a shop-api');
    assert.deepEqual(await works(), [true, true]);
  });

  it('ends with an error if the worker that was released meanwhile crashes, and the site is open', async (t) => {
    const { cluster, computer, deis, modesOf, set } = await start(t);
    await deis('maintenance:on -a shop');
    await cluster.onAgent((agent) => new Reconciler(agent).run());
    await computer.setConfig('shop-api', { QUEUE: 'wrong' });
    const crash = { State: 'failed', ContainerStatus: { ContainerID: '', ExitCode: 3 } };
    cluster.nodes.swarm.onTask = (task) => (task.Status = crash);

    const { code, stderr } = await deis('maintenance:off -a shop');

    assert.match(stderr, /The pause has ended, but the workers of shop-api don't run.* exited with code 3/);
    assert.deepEqual([code, ...SITE.map((app) => modesOf(app)?.maintenance)], [1, undefined, undefined]);
    await deis('jobs:off -a shop-api');
    await assert.rejects(set({ jobs: true }, 'shop-api'), /exited with code 3/);
  });

  it('is not the only pause: a deploy, a push and jobs:on name the apps that keep theirs', async (t) => {
    const { cluster, computer, deis } = await start(t);
    const PAUSED = /workers of shop-api stay paused.* deis jobs:on -a shop-api/;
    await deis('jobs:off -a shop-api');
    assert.match((await deis('jobs:on -a shop')).stderr, PAUSED);
    computer.write({ 'client/code': '2' });
    assert.match(textOf(await computer.deployAsApiCaller('shop'), 'output'), PAUSED);
    await cluster.nodes.pass(5);
    computer.write({ 'client/code': '3' });
    assert.match(textOf(await computer.push('shop'), 'output'), PAUSED);
    assert.doesNotMatch((await deis('jobs:on -a shop-api')).stderr, /paused/);
  });

  it('that begins while new processes start is not undone by that change', async (t) => {
    const { cluster, computer, modesOf } = await start(t);
    const maintenance = { since: 1, key: 'A'.repeat(32) };
    cluster.nodes.interceptOnce(/^POST \/services\/.*update/, async (send) => {
      await updateApp('shop', (app) => ({ ...app, modes: { maintenance } }));
      return send();
    });
    await computer.setConfig('shop', { A: 'b' });
    assert.deepEqual(modesOf('shop'), { maintenance });
  });

  it('reads a page only with --page, and refuses one that is too large or odd', async (t) => {
    const { deis, modesOf } = await start(t, { isDeployed: false });
    const refusals = [
      ['x'.repeat(32_001), /larger than 32000 bytes/],
      ['x'.repeat(100_000), /larger than 32000 bytes/],
      [' \n', /is empty/],
      ['a\0b', /is not text/],
      [Buffer.from([0x89, 0x50, 0x4e, 0x47]), /is not text/],
    ] as const;
    for (const [page, message] of refusals) assert.match((await deis('maintenance:on --page', page)).stderr, message);
    assert.match((await deis('password:on --open /a/../b')).stderr, /name after each slash/);
    assert.equal(modesOf('shop'), undefined);
    await deis('maintenance:on', 'the next line of a script');
    assert.deepEqual(Object.keys(modesOf('shop')?.maintenance ?? {}), ['since', 'key']);
    await deis('maintenance:on --page', Buffer.from('\uFEFF<p>Bientôt', 'utf16le'));
    assert.equal(modesOf('shop')?.maintenance?.page, '<p>Bientôt');
  });

  it('gets a warning after a day', async (t) => {
    const { cluster, deis } = await start(t, { isDeployed: false });
    await deis('maintenance:on');
    assert.match((await deis('info')).stdout, /Maintenance: on since.*\nWarnings: none/);
    const maintenance = { since: Date.now() - DAY, key: 'A'.repeat(32) };
    await cluster.onAgent(() => updateApp('shop', (app) => ({ ...app, modes: { maintenance } })));
    assert.match((await deis('info')).stdout, /Warnings:\n {2}The site has been closed for maintenance since/);
  });
});

describe('The modes', () => {
  it('open a path below /.well-known that the routers do not use, once every agent can read that', async (t) => {
    const { deis, modesOf, setAgents } = await start(t, { isDeployed: false });
    const open = '/.well-known/apple-app-site-association';
    for (const path of ['/.well-known', '/.well-known/acme-challenge/a', '/.well-known/deis-open', '/health-check'])
      assert.match((await deis(`password:on --open ${path}`)).stderr, /routers need/);
    await setAgents(10);
    assert.match((await deis(`password:on --open ${open}`)).stderr, /needs a newer agent on node-3/);
    await setAgents(11);
    await deis(`password:on --open ${open}`);
    assert.deepEqual(modesOf('shop')?.password?.open, [open]);
  });

  it('are refused until every node has the new agent', async (t) => {
    const { deis, modesOf, set, setAgents } = await start(t, { isDeployed: false });
    await setAgents(9);
    for (const line of ['password:on', 'jobs:off', 'maintenance:on'])
      assert.match((await deis(line)).stderr, /needs a newer agent on node-3/);
    await assert.rejects(set({ maintenance: true }), /needs a newer agent/);
    assert.equal(modesOf('shop'), undefined);
  });

  it('come back with a restore, and neither pause ends the other', async (t) => {
    const { cluster, deis, modesOf, set, setAgents } = await start(t, { isDeployed: false });
    await set({ password: true, jobs: false, maintenance: true, maintenancePage: 'Soon' });
    const before = { ...modesOf('shop'), gateChangedAt: 0 };
    const json = JSON.stringify(await cluster.onAgent(async () => describeCluster(await readState())));
    assert.match(json, /"format":2/, 'An agent of version 0.9.0 would restore format 1 without its modes.');
    const contents = parseContents(json);
    await cluster.onAgent(() => removeAppRecord('shop'));
    const restore = () =>
      cluster.onAgent(async (agent) => {
        const backup = { id: 'aaaaaaaa', cluster: 'old', takenAt: 1 };
        const saved = { state: await readState(), contents, app: savedAppOf(contents, 'shop'), backup };
        await claimWithPaths(agent, saved, CONTEXT.signal);
      });

    await setAgents(10);
    await restore();
    assert.deepEqual({ ...modesOf('shop'), gateChangedAt: 0 }, before);

    await deis('jobs:on');
    assert.notEqual(cluster.record('shop').pause, undefined);
    await deis('jobs:off');
    await cluster.onAgent((agent) => endPause(agent, UNREAD_STREAM, { cluster: 'new' }));
    assert.deepEqual([cluster.record('shop').pause, modesOf('shop')?.areJobsOff], [undefined, true]);
  });

  for (const [name, other] of [
    ['shop-api', 'shop'],
    ['shop', 'shop-api'],
  ] as const)
    it(`of today's site cover ${name} when it is restored from an earlier backup`, async (t) => {
      const { cluster, computer, deis, modesOf } = await start(t, { isDeployed: false });
      computer.write(fileOf({ database: false, env: {} }));
      await computer.deployAsApiCaller('shop');
      await deis('password:on -a shop');
      const saved = await cluster.onAgent(async () => describeWithoutImage(await readState(), cluster.record(name)));
      const contents = parseContents(
        JSON.stringify({ format: 2, trustedProxies: [], gitKeys: [], certificates: [], apps: [saved] }),
      );
      for (const line of ['password:on -a shop', 'maintenance:on -a shop', `jobs:off -a ${other}`]) await deis(line);
      await computer.core.apps.destroy(CLUSTER, name, CONTEXT);

      await cluster.onAgent(async (agent) => {
        const app = savedAppOf(contents, name);
        const backup = { id: 'aaaaaaaa', cluster: 'old', takenAt: 1 };
        const request = { app: name, what: 'restore' } as const;
        await claimWithPaths(agent, { state: await readState(), contents, app, backup }, CONTEXT.signal);
        await changeApp(agent, UNREAD_STREAM, request, async (each) => withConfiguration(await readState(), each, app));
        await changeApp(agent, UNREAD_STREAM, request, async (each) => withImage(each, app));
      });

      const { password, maintenance = assert.fail() } = modesOf(other) ?? {};
      assert.deepEqual({ ...modesOf(name), gateChangedAt: 0 }, { password, maintenance, gateChangedAt: 0 });
    });
});

describe('A folder that runs, and is deployed under a second name', () => {
  async function withSecondName(t: TestContext) {
    const started = await start(t);
    await started.computer.core.apps.create(CLUSTER, 'staging', CONTEXT);
    return started;
  }

  it('is a staging copy by the first buttons, whose worker never starts', async (t) => {
    const { cluster, computer, modesOf, works } = await withSecondName(t);
    const types = new Set<unknown>();
    cluster.nodes.intercept(/^POST \/services\/create/, (send) => {
      const created = send();
      types.add(cluster.running('staging-api', 'worker') && 'worker');
      return created;
    });

    const shown = await computer.deployFromRow('staging', firstButton);

    assert.match(
      textOf(shown, 'dialog'),
      /already runs as shop\. Protect staging as a staging copy[^]*can still send mail/,
    );
    const [password = assert.fail()] = PASSWORD.exec(textOf(shown, 'dialog')) ?? [];
    for (const app of ['staging', 'staging-api']) {
      assert.deepEqual([modesOf(app)?.password?.text, modesOf(app)?.areJobsOff], [password, true]);
      assert.notEqual(cluster.running(app), undefined);
    }
    assert.deepEqual([...types], [undefined]);
    assert.deepEqual(
      [await works('staging-api'), await works()],
      [
        [false, false],
        [true, true],
      ],
    );
    assert.equal(modesOf('shop'), undefined);
  });

  it('says what its pages need if they call an API at an address of its own', async (t) => {
    const { computer } = await withSecondName(t);
    computer.write(fileOf({ public: true }));
    assert.match(textOf(await computer.deployFromRow('staging', firstButton), 'dialog'), /must send cookies/);
  });

  it('keeps the password that it has already, and is still offered the pause', async (t) => {
    const { computer, set, modesOf, works } = await withSecondName(t);
    const { modes } = await set({ password: true }, 'staging');
    await computer.deployFromRow('staging', firstButton);
    assert.equal(modesOf('staging-api')?.password?.text, modes?.['newPassword'] ?? assert.fail());
    assert.deepEqual(await works('staging-api'), [false, false]);
  });

  it('is not deployed if it cannot be protected', async (t) => {
    const { cluster, computer, setAgents } = await withSecondName(t);
    await setAgents(9);
    const { builds } = cluster;
    assert.match(textOf(await computer.deployFromRow('staging', firstButton), 'error'), /needs a newer agent/);
    assert.deepEqual([cluster.builds, cluster.running('staging')], [builds, undefined]);
  });

  it('is public by the second button', async (t) => {
    const { computer, modesOf, works } = await withSecondName(t);
    await computer.deployFromRow('staging', answering('Deploy', 'Public Site'));
    assert.deepEqual([modesOf('staging'), await works('staging-api')], [undefined, [true, true]]);
  });

  it('is known by its history under any name, and another project is not taken for it', async (t) => {
    const { cluster, computer } = await open(t, FILES);
    computer.commit();
    await computer.deployAsApiCaller('live');
    for (const app of ['blog', 'staging']) await computer.core.apps.create(CLUSTER, app, CONTEXT);
    const other = new Computer(t, cluster, { ...FILES, 'client/code': 'blog' });
    other.commit();
    const shown = await other.deployFromRow('blog', answering('Deploy', 'another project'));
    assert.doesNotMatch(textOf(shown), /staging copy/);
    assert.ok(cluster.running('blog'));
    assert.match(textOf(await computer.deployFromRow('staging', firstButton)), /already runs as live/);
  });
});
