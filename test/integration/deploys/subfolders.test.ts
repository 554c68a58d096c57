/** The life of a site whose pages and API are in subfolders. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { compose, Dockerfile } from '../planner/plans';
import { express, inside, manifest, site, vite } from '../planner/sites';
import { answering, askedIn, Computer, textOf, type Files } from './computer';
import { MemoryCluster } from './memoryCluster';

const code = (revision: number): Files => ({ 'client/code': `pages ${revision}`, 'server/code': `api ${revision}` });
const SITE = { ...site(), ...code(1) };
const ADMIN = inside('admin', { ...vite(), code: 'admin' });
const PATHS = [{ prefix: '/api', app: 'shop-api' }];

async function open(t: TestContext, files: Files) {
  const cluster = await MemoryCluster.start(t);
  return {
    cluster,
    computer: new Computer(t, cluster, files),
    running: () => ['shop', 'shop-api'].map((app) => cluster.running(app)?.code),
    paths: () => cluster.record('shop').settings?.paths,
  };
}

async function deployed(t: TestContext, files: Files = SITE, ...answers: string[]) {
  const opened = await open(t, files);
  assert.match(textOf(await opened.computer.deploy('', answering(...answers, 'Deploy'))), /is running/);
  return opened;
}

async function deployedAfterEdit(t: TestContext, from: string, to: string) {
  const opened = await open(t, SITE);
  const { computer } = opened;
  await computer.deploy('', answering('Edit as File'));
  computer.write({ 'deis.jsonc': readFileSync(path.join(computer.folder, 'deis.jsonc'), 'utf8').replace(from, to) });
  assert.match(textOf(await computer.deploy('', answering('Deploy'))), /is running/);
  return opened;
}

async function deployedWithoutFile(t: TestContext, files: Files = SITE, ...answers: string[]) {
  const opened = await open(t, files);
  opened.computer.writesAppFile = false;
  assert.match(textOf(await opened.computer.deploy('', answering(...answers, 'Deploy'))), /is running/);
  return opened;
}

describe('A site in subfolders', () => {
  it('gets public pages, and a private API with the database behind /api', async (t) => {
    const { cluster, running, paths } = await deployed(t);

    assert.deepEqual(running(), ['pages 1', 'api 1']);
    assert.deepEqual(paths(), PATHS);
    assert.equal(cluster.record('shop-api').settings?.isPrivate, true);
    assert.ok(cluster.running('shop-api')?.env['DATABASE_URL']);
  });

  it('keeps the paths that the user has entered, and asks nothing at the next deploy', async (t) => {
    const { computer, running, paths } = await deployedAfterEdit(t, '"/api"', '"/rest"');
    computer.write(code(2));

    assert.deepEqual(askedIn(await computer.deploy()), []);
    assert.deepEqual(running(), ['pages 2', 'api 2']);
    assert.deepEqual(paths(), [{ prefix: '/rest', app: 'shop-api' }]);
  });

  it('keeps its API closed if the user has left out the paths', async (t) => {
    const { computer, paths } = await deployedAfterEdit(t, '"paths"', '// "paths"');

    assert.deepEqual(askedIn(await computer.deploy()), []);
    assert.deepEqual(paths() ?? [], []);
  });

  it('is deployed with the same choice from a second clone, which lacks the Dockerfiles, if it has no deis.jsonc', async (t) => {
    const { cluster, running } = await deployedWithoutFile(t, { ...SITE, ...ADMIN }, 'admin with server');
    const second = new Computer(t, cluster, { ...SITE, ...ADMIN, ...code(2) });

    await second.deploy('', answering('shop', 'Deploy'));

    assert.deepEqual(running(), ['admin', 'api 2']);
  });

  it('gets each of its apps by a push, which names the other', async (t) => {
    const { computer, running } = await deployed(t);
    computer.write(code(2));

    assert.match(textOf(await computer.push('shop')), /has not deployed shop-api/);
    assert.doesNotMatch(textOf(await computer.push('shop-api')), /differ|no longer/);
    assert.deepEqual(running(), ['pages 2', 'api 2']);
  });

  it('keeps its API and its paths in a rollback of the pages', async (t) => {
    const { cluster, computer, running, paths } = await deployed(t);
    const first = cluster.record('shop').releases.at(-1)?.version ?? 0;
    computer.write(code(2));
    await computer.deploy();

    assert.match(textOf(await computer.rollBack('shop', first)), /shop-api/);
    assert.deepEqual(running(), ['pages 1', 'api 2']);
    assert.deepEqual(paths(), PATHS);
  });

  it('releases nothing after the folder of its API is renamed, if it has no deis.jsonc', async (t) => {
    const { computer, running } = await deployedWithoutFile(t);
    computer.write(code(2));
    computer.git('add', '--all');
    computer.git('mv', 'server', 'backend');

    assert.match(textOf(await computer.deploy('', answering('Deploy')), 'error'), /server\/[^]*Write deis\.jsonc/);

    assert.deepEqual(running(), ['pages 1', 'api 1']);
  });

  it('is a site again after a deploy of a branch with another layout', async (t) => {
    const { computer, running } = await deployed(t);
    computer.write({ Dockerfile });
    await computer.deployAsApiCaller('shop');
    computer.remove('Dockerfile');
    computer.write({ ...code(2), ...manifest({ start: 'concurrently a b' }) });

    await computer.deployAsApiCaller('shop');

    assert.deepEqual(running(), ['pages 2', 'api 2']);
  });

  const atTop = {
    server: { ...express(), ...inside('client', vite()) },
    pages: { ...vite(), ...inside('server', express()) },
  };
  for (const [half, files] of Object.entries(atTop))
    it(`stays the same once the Dockerfile for the ${half} at the top is written`, async (t) => {
      const { computer } = await deployed(t, files);

      assert.deepEqual(askedIn(await computer.deploy()), []);
    });

  it('does not take the place of a server that runs already', async (t) => {
    const { computer, running } = await deployed(t, { ...express(), code: 'server' });
    computer.write(inside('client', vite()));

    assert.deepEqual(askedIn(await computer.deploy()), []);
    assert.deepEqual(running(), ['server', undefined]);
  });
});

describe('Pages whose Dockerfile starts a development server', () => {
  const FILES = {
    ...SITE,
    'client/Dockerfile': 'FROM node\nCOPY . .\nEXPOSE 5173\nCMD npx vite',
    ...compose(
      'web: { build: client, ports: [5173], command: npx vite, environment: [PORT=5173] }',
      'api: { build: server }',
    ),
  };

  it('run on the port of a second Dockerfile, in later deploys and pushes too', async (t) => {
    const { cluster, computer, running } = await deployed(t, FILES);
    assert.equal(cluster.running('shop')?.env['PORT'], '80');
    const again = await computer.deploy();
    assert.deepEqual(askedIn(again), []);
    assert.doesNotMatch(textOf(again), /Left out|differ|seems to need/);
    computer.write(code(2));

    assert.doesNotMatch(textOf(await computer.push('shop')), /differ/);
    assert.deepEqual(running(), ['pages 2', 'api 1']);
    assert.equal(cluster.running('shop')?.env['PORT'], '80');
  });

  it('get that file again in a second clone, if the site has no deis.jsonc', async (t) => {
    const { cluster, running } = await deployedWithoutFile(t, FILES);

    await new Computer(t, cluster, { ...FILES, ...code(2) }).deployAsApiCaller('shop');

    assert.deepEqual(running(), ['pages 2', 'api 2']);
    assert.equal(cluster.running('shop')?.env['PORT'], '80');
  });

  it('send nothing that their .dockerignore excludes', async (t) => {
    const { running } = await deployed(t, { ...FILES, 'client/.dockerignore': 'code' });

    assert.notEqual(running()[0], 'pages 1');
  });
});

describe('A site whose pages a server renders', () => {
  const rendered = (page: string, api?: Files): Files => ({
    ...site({ ...manifest({ build: 'next build' }, 'next'), 'app/page.js': page }, api),
    ...code(1),
  });
  const BY_PATH = rendered("fetch('/api/notes')");
  const BY_VALUE = rendered('fetch(`${process.env.NEXT_PUBLIC_API_URL}/notes`)', express("app.use('/notes', notes)"));

  for (const [answer, wanted] of Object.entries({ 'Keep It Private': [], 'Make It Public': PATHS }))
    it(`follows the answer "${answer}", and does not ask again`, async (t) => {
      const { computer, paths } = await open(t, BY_PATH);

      assert.match(textOf(await computer.deploy('', answering(answer, 'Deploy'))), /May everyone on the internet call/);
      assert.deepEqual(askedIn(await computer.deploy()), []);
      assert.deepEqual(paths() ?? [], wanted);
    });

  it('gives an API without a prefix its own address after a yes', async (t) => {
    const { cluster, computer } = await open(t, BY_VALUE);
    await computer.deploy('', answering('Make It Public', 'Deploy'));

    assert.deepEqual(askedIn(await computer.deploy()), []);
    assert.notEqual(cluster.record('shop-api').settings?.isPrivate, true);
    assert.equal((await computer.readConfig('shop'))['NEXT_PUBLIC_API_URL'], 'http://shop-api.example.test');
  });

  it('keeps the API private for a program, which gets a warning', async (t) => {
    const { cluster, computer, running } = await open(t, BY_VALUE);

    assert.match(textOf(await computer.deployAsApiCaller('shop')), /The API stays private/);
    assert.deepEqual([running(), cluster.record('shop-api').settings?.isPrivate], [['pages 1', 'api 1'], true]);
    assert.equal((await computer.readConfig('shop'))['NEXT_PUBLIC_API_URL'], 'http://shop-api.internal');
  });
});

describe('A program that deploys subfolders', () => {
  it('is told its choices, and gets the one that it passes', async (t) => {
    const { computer, running } = await open(t, { ...SITE, ...ADMIN });

    assert.match(textOf(await computer.deployAsApiCaller('shop'), 'error'), /"subfolders".*\["admin","server"\]/);
    await computer.deployAsApiCaller('shop', '', { plan: true, subfolders: ['admin', 'server'] });

    assert.deepEqual(running(), ['admin', 'api 1']);
  });

  it("releases no pages whose API can't be built", async (t) => {
    const { cluster, computer } = await open(t, site(vite(), { 'pom.xml': '' }));

    assert.match(textOf(await computer.deployAsApiCaller('shop'), 'error'), /without its API/);
    assert.deepEqual(cluster.records, []);
  });
});
