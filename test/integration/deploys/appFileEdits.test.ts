import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import path from 'node:path';
import { describe, it } from 'node:test';
import { updateApp } from '../../../src/agent/cluster/appRecord';
import { showPlan } from '../../../src/ui/deploy/forApiCaller';
import { answering, askedIn, CLUSTER, CONTEXT, textOf } from './computer';
import { BROKEN, CRASHES } from './memoryCluster';
import { API, APPLY, CODE, deployed, Dockerfile, fileOf, open, PAGES, withEnv } from './declaredSite';

describe('An edit of deis.jsonc', () => {
  const EDIT = {
    redis: true,
    health: '/ready',
    processes: { web: { count: 4 }, worker: { command: 'work hard' } },
    ...withEnv({ MODE: 'two' }),
  };

  it('takes effect after one confirmation, also over a Procfile', async (t) => {
    const { cluster, computer, settings } = await deployed(t);
    computer.write({
      ...fileOf(EDIT, { paths: { '/v2': { app: 'api', strip: true } } }),
      'server/Procfile': 'worker: other',
    });
    const asked = askedIn(await computer.deploy('', APPLY()));

    assert.equal(asked.length, 1, textOf(asked));
    assert.match(textOf(asked), /Set MODE to "two", in place of "one"/);
    assert.equal(cluster.running('shop-api')?.env['MODE'], 'two');
    assert.deepEqual(cluster.record('shop-api').scale, { web: 4, worker: 1 });
    assert.match(JSON.stringify(cluster.nodes.swarm.services.rows), /work hard/);
    assert.notEqual(cluster.record('shop-api').redis, undefined);
    assert.equal(settings('shop-api').healthCheck, '/ready');
    assert.deepEqual(settings('shop').paths, [{ prefix: '/v2', app: 'shop-api', strip: true }]);
  });

  it('changes nothing if a build fails, or if the user deploys without it', async (t) => {
    const { cluster, computer, settings } = await deployed(t);
    computer.write({ ...fileOf(EDIT), [`client/${BROKEN}`]: '' });
    await computer.deploy('', APPLY());
    computer.remove(`client/${BROKEN}`);
    computer.write({ 'server/code': '2' });
    await computer.deploy('', answering('Deploy Without Them'));

    const { code, env } = cluster.running('shop-api') ?? assert.fail();
    assert.deepEqual(
      [code, env['MODE'], env['REDIS_URL'], settings('shop-api').healthCheck],
      ['2', 'one', undefined, '/up'],
    );
    assert.match(textOf(await computer.deploy()), /Set MODE to "two"/);
  });

  it("keeps the user's own change until the file changes the same thing", async (t) => {
    const { cluster, computer } = await deployed(t);
    await computer.setConfig('shop-api', { MODE: 'private-text' });
    await computer.core.apps.scale(CLUSTER, 'shop-api', { web: 5 }, CONTEXT);
    assert.deepEqual(askedIn(await computer.deploy()), []);

    computer.write(fileOf(withEnv({ MODE: 'two' })));
    assert.doesNotMatch(textOf(await computer.deploy('', APPLY())), /private-text/);
    assert.deepEqual([cluster.running('shop-api')?.env['MODE'], cluster.record('shop-api').scale['web']], ['two', 5]);
  });

  it('is undone by a rollback, except for stores and paths, and the next deploy applies it again', async (t) => {
    const { cluster, computer, settings } = await deployed(t);
    const [{ version } = assert.fail()] = cluster.record('shop-api').releases;
    computer.write({ ...fileOf({ ...EDIT, public: true }), 'server/code': '2' });
    await computer.deploy('', APPLY());
    await computer.rollBack('shop-api', version);

    const { healthCheck, commands, isPrivate } = settings('shop-api');
    assert.deepEqual([healthCheck, commands, isPrivate], ['/up', ['worker: work'], false]);
    assert.notEqual(cluster.record('shop-api').redis, undefined);
    await computer.deploy('', APPLY());
    assert.deepEqual([settings('shop-api').healthCheck, cluster.running('shop-api')?.env['MODE']], ['/ready', 'two']);
  });

  it('loses only plain values by a removed line, exposes nothing, and names what is left', async (t) => {
    const { cluster, computer, settings } = await deployed(t);
    const { JWT_SECRET, PGHOST } = await computer.readConfig('shop-api');
    computer.write(fileOf({ public: undefined, database: undefined, env: {} }));
    const text = textOf(await computer.deployAsApiCaller('shop'));

    for (const expected of [
      /shop-api stays private/,
      /the database, but shop-api keeps it.*Destroy Database/,
      /JWT_SECRET/,
    ])
      assert.match(text, expected);
    assert.deepEqual(await computer.readConfig('shop-api'), { JWT_SECRET, PGHOST });
    assert.equal(settings('shop-api').isPrivate, true);

    computer.write({ 'deis.jsonc': '{ "apps": { "pages": { "folder": "client" } } }' });
    assert.match(
      textOf(await computer.deployAsApiCaller('shop')),
      /no longer has shop-api, but that app keeps running/,
    );
    assert.notEqual(cluster.running('shop-api'), undefined);
    assert.equal(textOf(await computer.deployAsApiCaller('shop')), '');
  });

  it('is applied by a program, which can neither expose a running app nor move it away from its data', async (t) => {
    const { cluster, computer, settings } = await deployed(t);
    computer.write(fileOf({ ...EDIT, public: true }, { paths: { '/api': 'api', '/admin': 'api' } }));
    const plan = JSON.stringify(await computer.call(showPlan, { app: 'shop', folder: computer.folder }));
    assert.match(plan, /Run 4 web processes, instead of 2/);

    assert.match(textOf(await computer.deployAsApiCaller('shop')), /not applied to shop-api.*Make it public/);
    assert.deepEqual([settings('shop-api').isPrivate, settings('shop').paths.length], [true, 1]);
    assert.equal(cluster.record('shop-api').scale['web'], 4);
    await computer.deploy('', APPLY());
    assert.deepEqual([settings('shop-api').isPrivate, settings('shop').paths.length], [false, 2]);

    computer.write(fileOf(withEnv({ PGHOST: 'db.example.test' })));
    assert.match(textOf(await computer.deployAsApiCaller('shop'), 'error'), /PGHOST.*"replaceAddress": true/);
  });

  it("can't give one app the place and the data of another", async (t) => {
    const { cluster, computer } = await deployed(t);
    computer.write({ 'deis.jsonc': JSON.stringify({ apps: { api: API, pages: PAGES } }) });
    assert.match(textOf(await computer.deployAsApiCaller('shop'), 'error'), /Put "pages" first again/);

    computer.write({ ...fileOf(), 'other/Dockerfile': Dockerfile, 'other/code': 'other' });
    await computer.deployAsApiCaller('blog-api', 'other', {});
    assert.match(textOf(await computer.deployAsApiCaller('blog'), 'error'), /Take over this app/);
    assert.equal(cluster.running('blog-api')?.code, 'other');
  });

  it('names the way back for an app that the kept plan has lost', async (t) => {
    const { cluster, computer } = await deployed(t);
    await cluster.onAgent(() => updateApp('shop', (record) => ({ ...record, plan: undefined })));
    assert.match(textOf(await computer.push('shop-api'), 'error'), /Deploy This Folder once as shop\./);
    await computer.deployFromRow('shop', APPLY());
    assert.equal(textOf(await computer.push('shop-api'), 'error'), '');
  });

  it('says that an app keeps a value of the file that is now to be generated', async (t) => {
    const { computer } = await deployed(t);
    computer.write(fileOf(withEnv({ MODE: { generate: true } })));
    assert.match(
      textOf(await computer.deployAsApiCaller('shop')),
      /shop-api keeps the value of MODE that deis\.jsonc had/,
    );
    assert.equal((await computer.readConfig('shop-api'))['MODE'], 'one');
  });

  it('deploys only the code if the file is gone, and says so', async (t) => {
    const { cluster, computer, settings } = await deployed(t);
    computer.remove('deis.jsonc');
    computer.write({
      'server/code': '2',
      'client/code': '2',
      'server/package.json': '{ "dependencies": { "ioredis": "5" } }',
    });
    for (const shown of [await computer.deploy(), await computer.push('shop-api')])
      assert.match(textOf(shown), /only the code is deployed/);
    assert.deepEqual(
      [cluster.running('shop')?.code, cluster.running('shop-api')?.code, settings('shop-api').healthCheck],
      ['2', '2', '/up'],
    );
    assert.equal(existsSync(path.join(computer.folder, 'deis.jsonc')), false);
    computer.write(fileOf());
    assert.deepEqual(askedIn(await computer.deploy()), []);
  });

  it('loses against an app that has no record, until the window has asked', async (t) => {
    const { cluster, computer } = await open(t, { Dockerfile });
    await computer.deployAsApiCaller('shop', '', {});
    await computer.setConfig('shop', { MODE: 'own' });
    computer.write({
      'deis.jsonc': '{ "apps": { "site": { "env": { "MODE": "file" }, "processes": { "web": { "count": 1 } } } } }',
    });
    for (const shown of [await computer.push('shop'), await computer.deployAsApiCaller('shop')])
      assert.match(textOf(shown), /not applied.*MODE/);
    assert.deepEqual([cluster.running('shop')?.env['MODE'], cluster.record('shop').scale], ['own', { web: 3 }]);

    assert.match(textOf(await computer.deployFromRow('shop', answering('Deploy Without Them'))), /Set MODE to "file"/);
    assert.equal(textOf(await computer.deployAsApiCaller('shop')), '');
    assert.equal(cluster.running('shop')?.env['MODE'], 'own');
  });
});

describe('A removed or reverted part of deis.jsonc', () => {
  it('does not put a private app in the place of the first one', async (t) => {
    const { cluster, computer } = await deployed(t);
    computer.write({
      'deis.jsonc': JSON.stringify({ apps: { api: { folder: 'server', public: false } } }),
      'server/code': 'api',
    });
    for (const shown of [await computer.push('shop'), await computer.deployAsApiCaller('shop')])
      assert.match(textOf(shown, 'error'), /Put "pages" first again/);
    assert.equal(cluster.running('shop')?.code, '1');
  });

  it('leaves a dropped app with its own processes when it is pushed', async (t) => {
    const jobs = { public: false, processes: { web: { count: 0 }, worker: { command: 'work' } } };
    const { cluster, computer } = await open(t, {
      Dockerfile,
      'deis.jsonc': JSON.stringify({ apps: { site: {}, jobs } }),
    });
    await computer.deployAsApiCaller('shop');
    computer.write({ 'deis.jsonc': '{ "apps": { "site": {} } }' });
    assert.equal(textOf(await computer.push('shop-jobs'), 'error'), '');
    assert.deepEqual(cluster.record('shop-jobs').scale, { web: 0, worker: 1 });
  });

  it('takes effect after a rollback, which keeps a generated key', async (t) => {
    const { cluster, computer, settings } = await deployed(t);
    const [{ version } = assert.fail()] = cluster.record('shop-api').releases;
    computer.write({ ...fileOf({ public: true, ...withEnv({ KEY: { generate: true } }) }), 'server/code': '2' });
    await computer.deploy('', APPLY());
    const { KEY = assert.fail() } = await computer.readConfig('shop-api');
    await computer.rollBack('shop-api', version);

    computer.write(fileOf());
    await computer.deploy('', APPLY());
    assert.deepEqual([settings('shop-api').isPrivate, (await computer.readConfig('shop-api'))['KEY']], [true, KEY]);
  });
});

describe('A push with a deis.jsonc', () => {
  const EDIT = {
    health: '/ready',
    processes: { web: { count: 4 }, mail: { command: 'send' } },
    ...withEnv({ MODE: 'two', HOST: '${{pages.host}}' }),
  };

  it('applies values, commands, processes and the health path together with the code, or not at all', async (t) => {
    const { cluster, computer, settings } = await deployed(t);
    const state = () => [
      cluster.running('shop-api')?.env['MODE'],
      cluster.record('shop-api').scale,
      settings('shop-api').healthCheck,
    ];
    computer.write({ ...fileOf(EDIT), [`server/${CRASHES}`]: '' });
    assert.notEqual(textOf(await computer.push('shop-api'), 'error'), '');
    assert.deepEqual(state(), ['one', { web: 2, worker: 1 }, '/up']);

    computer.remove(`server/${CRASHES}`);
    assert.equal(textOf(await computer.push('shop-api'), 'error'), '');
    assert.deepEqual(state(), ['two', { web: 4, mail: 1 }, '/ready']);
    assert.match(cluster.running('shop-api')?.env['HOST'] ?? '', /^shop\b/);
    assert.deepEqual(askedIn(await computer.deploy()), []);
  });

  it('does not ask for an internal name that another copy of the site has', async (t) => {
    const { computer } = await open(t, { ...CODE, ...fileOf({ internalName: 'api' }) });
    for (const site of ['shop', 'stage']) await computer.deployAsApiCaller(site);
    assert.doesNotMatch(textOf(await computer.push('stage-api')), /not applied/);
  });

  it('stops before its build if the file needs a store, an app or a secret, makes something public, or is wrong', async (t) => {
    const { cluster, computer } = await deployed(t);
    const { builds } = cluster;
    const third = { 'deis.jsonc': JSON.stringify({ apps: { pages: PAGES, api: API, docs: { folder: 'client' } } }) };
    for (const [app, files, expected] of [
      ['shop-api', fileOf({ redis: true }), /Add a Redis/],
      ['shop-api', fileOf(withEnv({ TOKEN: { ask: true } })), /Ask for TOKEN/],
      [
        'shop-api',
        fileOf(withEnv({ DATABASE_URL: 'postgres://${{database.user}}@db.example.test/other' })),
        /DATABASE_URL.*-o replace-address/,
      ],
      ['shop-api', fileOf({ public: true }), /Make it public/],
      ['shop', fileOf({}, { paths: { '/admin': 'api' } }), /Send \/admin to shop-api/],
      ['shop', third, /Create the app shop-docs/],
      ['shop', fileOf({ helth: '/' }), /line \d+\. "helth" is not a key/],
    ] as const) {
      computer.write(files);
      assert.match(textOf(await computer.push(app), 'error'), expected);
    }
    assert.equal(cluster.builds, builds);
  });
});
