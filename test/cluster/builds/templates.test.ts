/** The Dockerfiles that Deploy App writes. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { Agent, request, type IncomingMessage, type OutgoingHttpHeaders } from 'node:http';
import { createRequire } from 'node:module';
import { text } from 'node:stream/consumers';
import { after, before, describe, it } from 'node:test';
import { runInNewContext } from 'node:vm';
import { eventually } from '../rig/eventually';
import { NPM_PACKAGES, serveNpmPackages } from '../rig/npmPackages';
import { context, type OpenCluster } from '../rig/window';
import { deploy, destroyApps, folderOf, visit } from '../apps/apps';
import { deployPlan, runPlan } from '../deploy/firstDeploy';
import { deployWritten, fixturePath } from '../deploy/written';
import { openBuildCluster } from './cluster';
import { watchFiles } from './ordinaryUse';

const SECRETS = {
  '.env': 'TOKEN=secret',
  '.git/config': 'secret',
  '.gitignore': '*.pem\n',
  'public/key.pem': 'secret',
};

const FLASK = {
  'requirements.txt': 'flask\n',
  'app.py': `import os, flask
app = flask.Flask(__name__)
app.route("/")(lambda: "flask %d %s" % (6 * 7, os.path.exists(".env")))
`,
};

const TYPES = { 'a.woff2': 'font/woff2', 'a.mp4': 'video/mp4', 'a.mjs': 'text/javascript', 'a.vtt': 'text/vtt' };

const PAGES = {
  // Its own list lets everything in.
  '.dockerignore': '',
  'a/prod.env': 'secret',
  '.well-known/a.txt': 'known',
  'index.html': 'static 42',
  'about.html': 'about',
  'guide/index.html': 'guide',
  '404.html': 'lost',
  ...TYPES,
};

interface ChatClient {
  readonly io: { readonly engine: { readonly transport: { readonly name: string } } };
  on(event: string, listener: (reason: unknown) => void): void;
  timeout(ms: number): { emitWithAck(event: string, text: string): Promise<string> };
  close(): void;
}

/** Resolves when the headers have arrived. */
async function open(address: string, headers: OutgoingHttpHeaders = {}, method = 'GET'): Promise<IncomingMessage> {
  const { host, port, pathname: path } = new URL(address);
  const options = { host: '127.0.0.1', port, path, method, headers: { host, ...headers }, agent: false };
  const sent = request({ ...options, signal: AbortSignal.timeout(600_000) }).end();
  return ((await once(sent, 'response')) as [IncomingMessage])[0];
}

describe('A folder without a Dockerfile', { concurrency: true }, () => {
  let cluster: OpenCluster;
  let npm: Awaited<ReturnType<typeof serveNpmPackages>>;
  before(async () => {
    npm = await serveNpmPackages();
    cluster = await openBuildCluster();
  });
  after(() => {
    npm.close();
    return destroyApps(cluster, 'flask', 'bot', 'pages', 'vite', 'chat');
  });

  const withPackages = (fixture: string, files: Readonly<Record<string, string>>) => ({
    fixture,
    files: { ...SECRETS, ...files, 'package-lock.json': npm.lockOf(fixturePath(fixture)) },
  });

  it('a Socket.IO chat and a slow request go on through a deploy, under npm start', async (t) => {
    const release = (name: string) => deployWritten(cluster, 'chat', withPackages('chat', { 'release.txt': name }));
    const address = await release('first');
    await cluster.operator.apps.setSettings(cluster.id, 'chat', { stickySessions: true }, context);
    const assertNoRefusal = await watchFiles(cluster, 'chat');
    await eventually(async () => {
      for (let turn = 0; turn < 10; turn++) assert.ok((await open(address)).resume().headers['set-cookie']);
    });
    const { io } = createRequire(`${NPM_PACKAGES}/chat/`)('socket.io-client') as {
      io: (address: string, options: object) => ChatClient;
    };
    // As a browser does, it takes every name below localhost for this computer, and keeps cookies.
    const agent = new Agent({ host: '127.0.0.1' });
    const clients = Array.from({ length: 10 }, () => io(address, { agent, forceNew: true, withCredentials: true }));
    t.after(() => clients.forEach((client) => client.close()));
    const errors: unknown[] = [];
    for (const client of clients) client.on('connect_error', (error) => errors.push(error));
    const say = async (words: string) => [
      ...new Set(await Promise.all(clients.map((client) => client.timeout(30_000).emitWithAck('say', words)))),
    ];
    assert.deepEqual([await say('hello').catch(String), errors], [['first heard hello'], []]);
    await assertNoRefusal();

    const slow = await open(`${address}/slow`, {}, 'POST');
    const [answer] = await Promise.all([text(slow).catch(String), release('second')]);
    await eventually(async () => {
      assert.deepEqual(await say('again'), ['second heard again']);
      for (const client of clients) assert.equal(client.io.engine.transport.name, 'websocket');
    });
    assert.equal(answer, 'begun, finished by first');
  });

  it('a Vite page has its build values and its routes, and a missing script gets 404', async () => {
    const project = withPackages('vite', {
      '.env.production': 'VITE_API=overruled\nVITE_NAME=shop\n',
      'public/assets/team-Lynn-Fry.jpg': '',
    });
    const address = await deployWritten(cluster, 'vite', { ...project, values: { VITE_API: 'https://api.test' } });
    const assertNoRefusal = await watchFiles(cluster, 'vite');
    const page = await visit(address);
    assert.equal(await visit(`${address}/users/7`), page);
    assert.equal(`200 ${await text(await open(`${address}/users/ada.king`, { accept: 'text/html' }))}`, page);
    for (const name of ['assets/index-old.js', 'key.pem'])
      assert.match(await visit(`${address}/${name}`), /^404 /, name);

    const document = { title: '', createElement: () => ({ relList: { supports: () => true } }) };
    const script = await open(`${address}${/src="(.+?)"/.exec(page)?.[1]}`);
    assert.equal(script.headers['cache-control'], 'max-age=31536000, immutable');
    const copied = await open(`${address}/assets/team-Lynn-Fry.jpg`);
    assert.equal(copied.resume().headers['cache-control'], 'no-cache');
    runInNewContext(await text(script), { document });
    assert.equal(document.title, 'https://api.test shop');
    await assertNoRefusal();
  });

  it('Flask answers, and has no .env', async () => {
    const address = await deployWritten(cluster, 'flask', { files: { ...FLASK, ...SECRETS } });
    const assertNoRefusal = await watchFiles(cluster, 'flask');
    assert.equal(await visit(address), '200 flask 42 False');
    await assertNoRefusal();
  });

  it('a program without a port is offered to run as a worker', async () => {
    const { operator, id } = cluster;
    const { folder } = folderOf({
      'package.json': '{"scripts":{"start":"node bot.js"}}',
      'bot.js': 'setInterval(() => {}, 1000)',
      'app.json': '{"env":{"START_SECONDS":"10"}}',
    });
    const fix = { kind: 'runAsWorker', command: '$ENTRYPOINT $CMD' };
    await assert.rejects(deployPlan(cluster, 'bot', folder), { fix });
    await operator.apps.setSettings(id, 'bot', { commands: [`worker: ${fix.command}`] }, context);
    assert.ok((await deploy(cluster, 'bot', { kind: 'docker', folder, counts: { web: 0, worker: 1 } })).hasOnlyWorkers);
    const assertNoRefusal = await watchFiles(cluster, 'bot');
    await assertNoRefusal();
    const [again] = await runPlan(
      cluster,
      'bot',
      folder,
      (_deployment, work) => work({ ...context, write: () => undefined }),
      {},
    );
    assert.ok(again?.hasOnlyWorkers);
  });

  it('static files are served with their types on any PORT, but not the Dockerfile, .env or .git', async () => {
    const address = await deployWritten(cluster, 'pages', {
      files: { ...PAGES, ...SECRETS, 'assets/index-Bq3xT9aK.js': 'go();'.repeat(99) },
      values: { PORT: '5000' },
    });
    const assertNoRefusal = await watchFiles(cluster, 'pages');
    const served = { '': 'static 42', '.well-known/a.txt': 'known', about: 'about', 'guide/': 'guide' };
    for (const [name, page] of Object.entries(served)) assert.equal(await visit(`${address}/${name}`), `200 ${page}`);
    for (const name of ['Dockerfile', '.dockerignore', '.env', 'a/prod.env', '.git/config', 'a/', 'missing'])
      assert.equal(await visit(`${address}/${name}`), '404 lost', name);
    const headersOf = async (name: string) => (await open(`${address}/${name}`)).resume().headers;
    for (const [name, type] of Object.entries(TYPES)) assert.equal((await headersOf(name))['content-type'], type);
    assert.equal((await headersOf('guide')).location, '/guide/');
    for (const [name, caching] of Object.entries({
      '': 'no-cache',
      '.well-known/a.txt': 'no-cache',
      'assets/index-Bq3xT9aK.js': 'no-cache',
      'assets/gone-Bq3xT9aK.js': 'no-store',
    }))
      assert.equal((await headersOf(name))['cache-control'], caching, name);
    const script = await open(`${address}/assets/index-Bq3xT9aK.js`, { 'accept-encoding': 'gzip', via: '1.1 cdn' });
    assert.equal(script.resume().headers['content-encoding'], 'gzip');
    assert.equal(await text(await open(address, { cookie: `a=${'b'.repeat(32_000)}` })), 'static 42');
    await assertNoRefusal();
  });
});
