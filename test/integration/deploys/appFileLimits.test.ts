/** What a deis.jsonc must never cost: a key, a private value, or the knowledge of what was applied. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { rollBack } from '../../../src/ui/apps/rollBack';
import { folderReader } from '../../../src/adapters/folder/folderReader';
import { answering, Computer, CONTEXT, textOf, type Files } from './computer';
import { CRASHES, MemoryCluster } from './memoryCluster';

const Dockerfile = 'FROM busybox\nEXPOSE 80\nCMD ["serve"]\n';
const KEY = { generate: true };

const fileOf = (site: object): Files => ({ 'deis.jsonc': JSON.stringify({ apps: { site } }, null, 2) });

const read = ({ folder }: Computer): string => readFileSync(path.join(folder, 'deis.jsonc'), 'utf8');

async function open(t: TestContext, files: Files) {
  const cluster = await MemoryCluster.start(t);
  return { cluster, computer: new Computer(t, cluster, { Dockerfile, ...files }) };
}

describe('A generated key', () => {
  it('survives every rollback to the time before the file, even one that restores all variables', async (t) => {
    const { cluster, computer } = await open(t, {});
    await computer.deployAsApiCaller('shop');
    const [{ version } = assert.fail()] = cluster.record('shop').releases;
    computer.write(fileOf({ env: { KEY } }));
    await computer.deployAsApiCaller('shop');
    const values = await computer.readConfig('shop');
    assert.deepEqual(Object.keys(values), ['KEY']);

    for (const between of [
      () => undefined,
      () => computer.setConfig('shop', { OWN: 'one' }),
      () => computer.deployAsApiCaller('shop', '', { port: 80 }),
    ]) {
      await between();
      await computer.call(rollBack, { app: 'shop', release: version, restoreVariables: true });
      assert.deepEqual(await computer.readConfig('shop'), values);
    }
  });

  it('is asked for if a new app asks for the address of its database', async (t) => {
    const { computer } = await open(t, fileOf({ env: { MONGODB_URI: { ask: true }, KEY } }));
    await computer.deploy('', answering('Deploy', 'mongodb://db.example.test', 'earlier'));
    assert.equal((await computer.readConfig('shop'))['KEY'], 'earlier');
  });
});

describe('A removed count of 0 web processes', () => {
  const worker = { command: 'work' };
  async function withoutWeb(t: TestContext, site: object = {}) {
    const opened = await open(t, fileOf({ ...site, processes: { web: { count: 0 }, worker } }));
    await opened.computer.deployAsApiCaller('shop');
    opened.computer.write(fileOf({ ...site, processes: { worker } }));
    return { ...opened, count: () => opened.cluster.record('shop').scale['web'] };
  }

  it('starts them at a public address only after a confirmation', async (t) => {
    const { computer, count } = await withoutWeb(t);
    for (const deploy of [() => computer.push('shop'), () => computer.deployAsApiCaller('shop')]) {
      assert.match(textOf(await deploy()), /not applied to shop.*Run 3 web processes/);
      assert.equal(count(), 0);
    }
    assert.match(textOf(await computer.deployFromRow('shop', answering('Apply and Deploy'))), /public address/);
    assert.equal(count(), 3);
  });

  it('starts them behind a path only after a confirmation', async (t) => {
    const site = (processes: object): Files => ({
      'deis.jsonc': JSON.stringify({ apps: { site: { paths: { '/api': 'api' } }, api: { public: false, processes } } }),
    });
    const { cluster, computer } = await open(t, site({ web: { count: 0 }, worker }));
    const count = () => cluster.record('shop-api').scale['web'];
    await computer.deployAsApiCaller('shop');
    computer.write(site({ worker }));
    for (const deploy of [() => computer.push('shop-api'), () => computer.deployAsApiCaller('shop')]) {
      assert.match(textOf(await deploy()), /not applied to shop-api.*Run 3 web processes/);
      assert.equal(count(), 0);
    }
    assert.match(textOf(await computer.deployFromRow('shop', answering('Apply and Deploy'))), /public address/);
    assert.equal(count(), 3);
  });

  it('needs no confirmation in a private app', async (t) => {
    const { computer, count } = await withoutWeb(t, { public: false });
    await computer.push('shop');
    assert.equal(count(), 3);
  });

  it('needs no confirmation if another count takes its place', async (t) => {
    const { computer, count } = await withoutWeb(t);
    computer.write(fileOf({ processes: { web: { count: 3 }, worker } }));
    await computer.push('shop');
    assert.equal(count(), 3);
  });
});

describe('A deis.jsonc', () => {
  it('is refused if an entry of "skip" names no file', async (t) => {
    const { cluster, computer } = await open(t, { 'db/1.sql': 'CREATE TABLE a ();', 'db/seeds/2.sql': 'SELECT 1;' });
    for (const entry of ['db/seed/2.sql', 'db/seeds']) {
      computer.write(fileOf({ database: true, init: { sql: ['db'], skip: ['./db/1.sql', entry] } }));
      assert.match(textOf(await computer.deployAsApiCaller('shop'), 'error'), /line 11\. There is no file db\/seed/);
    }
    assert.deepEqual(cluster.records, []);
  });

  it('is also applied in a clone that lacks a skipped file, because git ignores it', async (t) => {
    const committed = {
      'package.json': '{ "dependencies": { "pg": "8" } }',
      'migrations/001_a.sql': "CREATE TABLE users (password text); INSERT INTO users VALUES ('admin');",
      '.gitignore': '*_local.sql\n',
    };
    const { cluster, computer } = await open(t, {
      ...committed,
      'migrations/002_local.sql': 'CREATE TABLE b (id serial);',
    });
    computer.writesAppFile = true;
    await computer.deploy('', answering("Don't Run It", 'Edit as File'));
    assert.match(read(computer), /^ *"skip"/m);
    const clone = new Computer(t, cluster, { Dockerfile, ...committed, 'deis.jsonc': read(computer) });
    assert.equal(textOf(await clone.deployAsApiCaller('shop'), 'error'), '');
  });

  it('leaves the guessed plan in force if its first release fails', async (t) => {
    const compose = (mode: string): Files => ({
      'compose.yaml': `services: { web: { build: ., ports: [80], environment: { MODE: ${mode} } } }`,
    });
    const { cluster, computer } = await open(t, compose('one'));
    computer.writesAppFile = false;
    await computer.deploy('', answering('Deploy'));
    computer.write({ ...fileOf({}), [CRASHES]: '' });
    assert.notEqual(textOf(await computer.deployAsApiCaller('shop'), 'error'), '');

    computer.remove('deis.jsonc', CRASHES);
    computer.write(compose('two'));
    assert.match(
      textOf(await computer.deployAsApiCaller('shop')),
      /^shop has no deis.jsonc.*Compose file.*not applied/,
    );
    assert.equal(cluster.running('shop')?.env['MODE'], 'one');
  });

  it('is not written with an image that only .env names', async (t) => {
    const { computer } = await open(t, {
      '.env': 'IMG=example/hidden:1',
      'compose.yaml': `services:
  web: { build: ., ports: [80] }
  search: { image: '\${IMG}', expose: [80] }`,
    });
    computer.writesAppFile = true;
    await computer.deploy('', answering('Edit as File'));
    assert.doesNotMatch(read(computer), /hidden/);
  });

  it('is not sent to a build in another spelling, which Windows and macOS read too', async (t) => {
    const { computer } = await open(t, { 'Deis.jsonc': '{}' });
    assert.deepEqual((await folderReader.pack(computer.folder, CONTEXT.signal)).names, ['Dockerfile']);
  });

  it('is named to a program whose deploy does not apply it', async (t) => {
    const { computer } = await open(t, {
      'api/Dockerfile': Dockerfile,
      'docs/Dockerfile': Dockerfile,
      'deis.jsonc': '{ "apps": { "site": {}, "api": { "folder": "api" } } }',
    });
    assert.equal(textOf(await computer.deployAsApiCaller('shop', '', {})), '');
    assert.equal(textOf(await computer.deployAsApiCaller('docs', 'docs', {})), '');
    for (const [app, folder, args] of [
      ['shop', '', { port: 80 }],
      ['shop', '', { dockerfile: 'Dockerfile' }],
      ['shop', '', { context: computer.folder }],
      ['shop-api', 'api', {}],
      ['other', 'api', { plan: true }],
    ] as const)
      assert.match(
        textOf(await computer.deployAsApiCaller(app, folder, args), 'output'),
        /deis\.jsonc was not applied/,
      );

    computer.write({ 'deis.jsonc': 'wrong' });
    assert.equal(textOf(await computer.deployAsApiCaller('shop-api', 'api', {}), 'error'), '');
  });
});
