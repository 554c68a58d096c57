/** An app's data belongs to its name, which follows from its key in deis.jsonc. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { answering, textOf, type Files } from './computer';
import { API, APPLY, CODE, deployed, open, PAGES } from './declaredSite';
import { CRASHES } from './memoryCluster';

const fileOf = (apps: object): Files => ({ 'deis.jsonc': JSON.stringify({ apps }) });
const STAGES = 'FROM busybox AS api\nEXPOSE 80\nCMD ["a"]\nFROM busybox AS pages\nEXPOSE 80\nCMD ["b"]\n';
const pages = { ...PAGES, paths: { '/api': 'backend' } };

describe('The key of an app with data', () => {
  it('is not changed by a program, and the window says first that the app would start empty', async (t) => {
    const { cluster, computer } = await deployed(t);
    computer.write(fileOf({ pages, backend: API }));
    assert.match(
      textOf(await computer.deployAsApiCaller('shop'), 'error'),
      /shop-backend.*start empty.*shop-api.*"api"/,
    );
    assert.equal(cluster.records.length, 2);

    const shown = await computer.deploy('', APPLY());
    assert.match(textOf(shown, 'dialog').split('\n')[1] ?? '', /^shop-backend: It would start empty.*shop-api/);
    assert.match(textOf(shown), /no longer has shop-api/);
    assert.doesNotMatch(textOf(shown), /Destroy/);
    assert.equal(textOf(await computer.deployAsApiCaller('shop')), '');
  });

  it('is missed too if it was the first, and another app takes its place', async (t) => {
    const api = { folder: 'server', database: true, env: { KEY: { generate: true } } };
    const { computer } = await open(t, { ...CODE, ...fileOf({ site: api }) });
    await computer.deployAsApiCaller('shop');
    computer.write(fileOf({ web: { folder: 'client' }, api }));
    assert.match(textOf(await computer.deployAsApiCaller('shop'), 'error'), /shop-api.*start empty.*put it first/);

    const said = textOf(await computer.deployFromRow('shop', APPLY()));
    assert.match(said, /no longer has the database, but shop keeps it/);
    assert.doesNotMatch(said, /Destroy|To remove/);
  });

  it('is missed if both apps are stages of one Dockerfile', async (t) => {
    const api = { stage: 'api', database: true };
    const { computer } = await open(t, { Dockerfile: STAGES, ...fileOf({ site: api }) });
    await computer.deployAsApiCaller('shop');
    computer.write(fileOf({ web: { stage: 'pages' }, api }));
    assert.match(textOf(await computer.deployAsApiCaller('shop'), 'error'), /shop-api.*start empty.*put it first/);
  });

  const starting = (command: string) => ({ database: true, processes: { web: { command } } });
  for (const [sign, api, web] of [
    ['stage', { stage: 'api', database: true }, { stage: 'pages', database: true }],
    ['command', starting('api'), starting('pages')],
    ['kind of store', { database: true }, { uploads: '/data' }],
  ] as const)
    it(`is missed if both apps have a store and one Dockerfile, and differ by their ${sign}`, async (t) => {
      const { computer } = await open(t, { Dockerfile: STAGES, ...fileOf({ site: api }) });
      await computer.deployAsApiCaller('shop');
      computer.write(fileOf({ web, api }));
      assert.match(textOf(await computer.deployAsApiCaller('shop'), 'error'), /shop-api.*start empty.*put it first/);
      computer.write(fileOf({ site: api, web, twin: api }));
      assert.doesNotMatch(textOf(await computer.deployAsApiCaller('shop')), /empty/);
    });

  it('is named by a push to its app, which does not say that the file is missing', async (t) => {
    const { computer } = await deployed(t);
    computer.write(fileOf({ pages: { folder: 'client' } }));
    const before = await computer.push('shop-api');
    await computer.deployAsApiCaller('shop');
    computer.write({ 'server/code': '2' });
    for (const shown of [before, await computer.push('shop-api')]) {
      assert.equal(textOf(shown, 'error'), '');
      assert.match(textOf(shown), /deis\.jsonc no longer has shop-api.*key "api"/);
      assert.doesNotMatch(textOf(shown), /missing|Destroy/);
    }
    computer.remove('deis.jsonc');
    assert.match(textOf(await computer.push('shop')), /deis\.jsonc, which is missing here/);
  });

  it('brings no advice to destroy the data from a push if its code has moved to another key', async (t) => {
    const api = { folder: 'server', database: true };
    const { computer } = await open(t, { ...CODE, ...fileOf({ site: api, other: { folder: 'client' } }) });
    await computer.deployAsApiCaller('shop');
    computer.write(fileOf({ site: { folder: 'client' }, other: api }));
    const said = textOf(await computer.push('shop'));
    assert.match(said, /no longer has the database, but shop keeps it/);
    assert.doesNotMatch(said, /Destroy/);
  });

  it('is missed after a deploy without it, and if a running app takes over its code', async (t) => {
    const { computer } = await deployed(t);
    computer.write(fileOf({ pages: { folder: 'client' } }));
    assert.match(textOf(await computer.deployAsApiCaller('shop')), /no longer has shop-api.*Destroy App/);
    for (const apps of [{ pages, backend: API }, { pages: { folder: 'server', database: true } }]) {
      computer.write(fileOf(apps));
      assert.match(textOf(await computer.deployAsApiCaller('shop'), 'error'), /start empty/);
    }
  });

  it('is missed if the folder was renamed with it', async (t) => {
    const { cluster, computer } = await deployed(t);
    computer.write({
      ...fileOf({ pages, backend: { ...API, folder: 'back' } }),
      'back/Dockerfile': CODE['server/Dockerfile'],
    });
    assert.match(
      textOf(await computer.deployAsApiCaller('shop'), 'error'),
      /shop-backend.*start empty.*shop-api.*"api"/,
    );
    assert.equal(cluster.records.length, 2);

    const shown = await computer.deploy('', APPLY());
    assert.match(textOf(shown, 'dialog'), /shop-backend: It would start empty, because the database of shop-api stays/);
    assert.match(textOf(shown), /shop-api, but that app keeps running with its data/);
    assert.doesNotMatch(textOf(shown), /Destroy/);
  });

  for (const [before, files] of Object.entries({
    'a file': fileOf({ site: { database: true, redis: true } }),
    'no file': { 'package.json': '{ "dependencies": { "pg": "8", "bullmq": "5" } }' },
  }))
    it(`is missed if one app with ${before} is split into two folders`, async (t) => {
      const { cluster, computer } = await open(t, { Dockerfile: STAGES, ...files });
      await computer.deployAsApiCaller('shop');
      computer.checkOut({ ...CODE, ...fileOf({ site: PAGES, api: { folder: 'server', database: true } }) });

      const refusal = textOf(await computer.deployAsApiCaller('shop'), 'error');

      assert.match(refusal, /shop-api.*start empty, because the database and the Redis of shop stay/);
      assert.equal(cluster.records.length, 1);
    });

  it('is not missed if another app gets a store beside it', async (t) => {
    const { cluster, computer } = await deployed(t);
    computer.write(fileOf({ pages: { ...PAGES, redis: true }, api: API, jobs: { folder: 'server', database: true } }));
    assert.equal(textOf(await computer.deployAsApiCaller('shop')), '');
    assert.equal(cluster.records.length, 3);
  });

  for (const by of ['push', 'deployAsApiCaller'] as const)
    it(`brings no such advice from ${by} if the first app has another key and other code`, async (t) => {
      const { computer } = await open(t, { ...CODE, ...fileOf({ site: { folder: 'server', database: true } }) });
      await computer.deployAsApiCaller('shop');
      computer.write(fileOf({ web: { folder: 'client' } }));
      const said = textOf(await computer[by]('shop'));
      assert.match(said, /no longer has the database, but shop keeps it/);
      assert.doesNotMatch(said, /Destroy/);
    });

  it('may change for the first app, and for an app without data', async (t) => {
    const first = { folder: 'server', database: true };
    const { cluster, computer } = await open(t, { ...CODE, ...fileOf({ site: first, docs: { folder: 'client' } }) });
    await computer.deployAsApiCaller('shop');
    computer.write(fileOf({ main: first, jobs: { folder: 'server' }, manual: { folder: 'client' } }));
    assert.doesNotMatch(textOf(await computer.deployAsApiCaller('shop')), /empty/);
    assert.equal(cluster.records.length, 4);
  });
});

describe('A first deis.jsonc that is released halfway', () => {
  it('is the reason that a push gives, until the window has completed it', async (t) => {
    const { cluster, computer } = await open(t, { ...CODE, Dockerfile: CODE['client/Dockerfile'] });
    computer.writesAppFile = false;
    await computer.deploy('', answering('Deploy'));
    computer.write({ ...fileOf({ site: {}, api: { folder: 'server' } }), [CRASHES]: '' });
    await computer.deploy('', APPLY());
    assert.notEqual(cluster.running('shop-api'), undefined);
    computer.remove(CRASHES);

    assert.match(textOf(await computer.push('shop'), 'error'), /existing app shop-api.*no deploy has completed/);
    assert.match(textOf(await computer.push('shop-api'), 'error'), /ended halfway.*once as shop\./);
    await computer.deploy('', APPLY());
    for (const app of ['shop', 'shop-api']) assert.equal(textOf(await computer.push(app), 'error'), '');
  });
});
