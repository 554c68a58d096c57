import assert from 'node:assert/strict';
import { existsSync, readdirSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import { describe, it } from 'node:test';
import { folderReader } from '../../../src/adapters/folder/folderReader';
import { writeAppFile } from '../../../src/ui/deploy/writeAppFile';
import { Target } from '../../../src/ui/target';
import { answering, askedIn, CLUSTER, Computer, CONTEXT, textOf } from './computer';
import { CODE, deployed, Dockerfile, fileOf, open, withEnv } from './declaredSite';

describe('A folder with a deis.jsonc', () => {
  it('gets what the file declares after one confirmation, and nothing from its other files', async (t) => {
    const { cluster, computer, settings } = await open(t, {
      ...CODE,
      ...fileOf(),
      'compose.yaml': 'services: { cache: { image: redis }, [',
      'server/package.json': '{ "dependencies": { "ioredis": "5" } }',
    });
    const asked = askedIn(await computer.deploy('', answering('Deploy')));

    assert.equal(asked.length, 1, textOf(asked));
    assert.match(textOf(asked), /shop: Send \/api to shop-api\. This makes shop-api public/);
    assert.match(textOf(asked), /shop-api: Start the worker processes with "work"/);
    const { JWT_SECRET = '', ...values } = await computer.readConfig('shop-api');
    assert.match(JWT_SECRET, /^[\da-f]{64}$/);
    assert.deepEqual(values, { ORIGIN: 'http://shop.example.test', PGHOST: '${{database.host}}', MODE: 'one' });
    const api = cluster.record('shop-api');
    assert.deepEqual([api.scale, api.redis, api.database !== undefined], [{ web: 2, worker: 1 }, undefined, true]);
    assert.deepEqual([settings('shop-api').isPrivate, settings('shop-api').healthCheck], [true, '/up']);
    assert.deepEqual(settings('shop').paths, [{ prefix: '/api', app: 'shop-api' }]);
    assert.deepEqual(askedIn(await computer.deploy()), []);
  });

  it('gives the same apps under a second name, and from a second clone asks nothing', async (t) => {
    const { cluster, computer, settings } = await deployed(t);
    const clone = new Computer(t, cluster, { ...CODE, ...fileOf() });
    assert.equal(textOf(await clone.deployAsApiCaller('shop', '', {})), '');
    assert.equal(textOf(await clone.deployAsApiCaller('stage', '', {})), '');

    const live = await computer.readConfig('shop-api');
    const stage = await computer.readConfig('stage-api');
    assert.equal(stage['ORIGIN'], 'http://stage.example.test');
    assert.notEqual(stage['JWT_SECRET'], live['JWT_SECRET']);
    assert.deepEqual(settings('stage').paths, [{ prefix: '/api', app: 'stage-api' }]);
    assert.deepEqual(cluster.record('stage-api').scale, cluster.record('shop-api').scale);
  });

  it('is refused with the line of its mistake before anything is created', async (t) => {
    const { cluster, computer } = await open(t, CODE);
    symlinkSync(computer.home, path.join(computer.folder, 'outside'));
    for (const [api, expected] of [
      [{ databse: true }, /line \d+\. "databse" is not a key here\. The nearest one is "database"/],
      [{ folder: 'backend' }, /line 10\. There is no folder backend/],
      [{ folder: 'outside' }, /line 10\. There is no folder outside/],
      [{ stage: 'live' }, /has no stage "live"/],
      [{ init: { sql: ['schema.sql'] } }, /There is no file or folder schema\.sql/],
      [{ database: false }, /line \d+\. PGHOST refers to a database that the app does not have/],
      [withEnv({ CACHE: '${{database.cache.url}}' }), /line \d+\. CACHE refers to a database/],
      [withEnv({ QUEUE: '${{redis.url}}' }), /line \d+\. QUEUE refers to a Redis/],
      [withEnv({ PORT: 'http' }), /line \d+\. PORT must be a number/],
    ] as const) {
      computer.write(fileOf(api));
      assert.match(textOf(await computer.deploy('', answering('Deploy')), 'error'), expected);
    }
    assert.deepEqual(cluster.records, []);
  });

  it('asks only for its secrets, and offers .env', async (t) => {
    const env = withEnv({ TOKEN: { ask: true }, MAIL: { ask: true } });
    const { cluster, computer } = await open(t, {
      ...CODE,
      ...fileOf(env),
      '.env': 'TOKEN=own-1\nMODE=own-2\nURL=http://localhost',
    });
    assert.match(
      textOf(await computer.deployAsApiCaller('shop'), 'error'),
      /not set: TOKEN of shop-api, MAIL of shop-api/,
    );
    assert.deepEqual(cluster.records, []);

    const shown = await computer.deploy('', answering('Deploy with .env', 'typed'));
    assert.doesNotMatch(textOf(shown), /own-\d/);
    const { TOKEN, MAIL, MODE, URL } = await computer.readConfig('shop-api');
    assert.deepEqual([TOKEN, MAIL, MODE, URL], ['own-1', 'typed', 'one', undefined]);
  });

  it("is found above an app's subfolder, and can leave a value that the user has set beforehand", async (t) => {
    const { cluster, computer } = await open(t, { ...CODE, ...fileOf() });
    await computer.core.apps.create(CLUSTER, 'shop-api', CONTEXT);
    await computer.setConfig('shop-api', { MODE: 'own' });
    await computer.deploy('', answering('Keep What the App Has'));
    assert.equal(cluster.running('shop-api')?.env['MODE'], 'own');

    computer.write({ ...fileOf(withEnv({ MODE: 'two' })), 'client/code': '2' });
    await computer.deploy('server', (shown) => shown.choices.find((choice) => /shop-api|Apply and/.test(choice)));
    assert.deepEqual([cluster.running('shop-api')?.env['MODE'], cluster.running('shop')?.code], ['two', '1']);
  });

  it('gives its apps the same generated value, also if it is typed, or if they are deployed one by one', async (t) => {
    const KEY = { generate: true };
    const { computer } = await open(t, { ...CODE, ...fileOf({ env: { KEY } }, { env: { KEY, SALT: KEY } }) });
    await computer.core.apps.create(CLUSTER, 'shop-api', CONTEXT);
    await computer.core.databases.add(CLUSTER, 'shop-api');
    await computer.deploy('', answering('Deploy', 'earlier'));
    computer.write(fileOf({ env: { KEY, SALT: KEY } }, { env: { KEY, SALT: KEY } }));
    await computer.deployAsApiCaller('shop-api');

    const values = await computer.readConfig('shop');
    assert.equal(values['KEY'], 'earlier');
    assert.deepEqual(await computer.readConfig('shop-api'), values);
  });

  it('never sends the file to a build', async (t) => {
    const { computer } = await open(t, { Dockerfile, 'index.html': '', ...fileOf() });
    assert.deepEqual((await folderReader.pack(computer.folder, CONTEXT.signal)).names, ['Dockerfile', 'index.html']);
  });
});

describe('Writing deis.jsonc', () => {
  const PROJECT = {
    Dockerfile,
    'api/Dockerfile': Dockerfile,
    '.gitignore': '.env\n',
    '.git/info/exclude': 'compose.production.yaml\n',
    '.env': 'TOKEN=hidden-1\nCOLOUR=hidden-2',
    'compose.production.yaml': 'services: { web: { environment: { BUCKET: hidden-3 } } }',
    'compose.yaml': `services:
  web:
    build: .
    ports: ['8000:80']
    environment: { DB_URL: 'postgres://db/shop', SECRET_KEY: dev, MODE: open, API_URL: 'http://api:80/v1', TOKEN: '\${TOKEN:?}', SITE_URL: 'http://localhost:8000' }
  jobs: { build: ., command: work hard }
  api: { build: api, expose: [80] }
  db: { image: postgres }
`,
  };

  it('is part of the first deploy, and leaves out every value that git does not have', async (t) => {
    const { computer, read } = await open(t, PROJECT);
    const asked = askedIn(await computer.deploy('', answering('Deploy with .env')));
    assert.equal(asked.length, 1, textOf(asked));

    assert.doesNotMatch(read(), /hidden-|shop/);
    for (const line of [
      '"MODE": "open"',
      '"API_URL": "${{api.internalUrl}}:80/v1"',
      '"BUCKET": { "ask": true }',
      '"TOKEN": { "ask": true }',
    ])
      assert.ok(read().includes(line), `${line} in ${read()}`);
    const { TOKEN, COLOUR, BUCKET, API_URL } = await computer.readConfig('shop');
    assert.deepEqual(
      [TOKEN, COLOUR, BUCKET, API_URL],
      ['hidden-1', 'hidden-2', 'hidden-3', 'http://shop-api.internal:80/v1'],
    );
    assert.deepEqual(askedIn(await computer.deploy()), []);
  });

  it('deploys nothing after Edit as File, and does not happen for a program', async (t) => {
    const { cluster, computer } = await open(t, { 'index.html': 'Hello' });
    await computer.deploy('', answering('Edit as File'));
    assert.deepEqual(readdirSync(computer.folder).sort(), [
      '.dockerignore',
      '.git',
      'Dockerfile',
      'deis.jsonc',
      'index.html',
    ]);
    assert.deepEqual(cluster.records, []);

    computer.remove('deis.jsonc');
    await computer.deployAsApiCaller('shop');
    await computer.deploy();
    assert.equal(existsSync(path.join(computer.folder, 'deis.jsonc')), false);
  });

  it('for a running site gives a file whose deploy changes nothing, and never overwrites one', async (t) => {
    const { computer, read } = await open(t, PROJECT);
    computer.writesAppFile = false;
    await computer.deploy('', answering('Deploy with .env'));
    await computer.setConfig('shop', { MODE: 'hidden-4', DATABASE_URL: '${{database.url}}?password=hidden-5' });
    await computer.core.apps.setSettings(
      CLUSTER,
      'shop',
      { commands: ['jobs: work hard', 'release: sync -u admin:hidden-6'], healthCheck: '/up?key=hidden-7' },
      CONTEXT,
    );
    await computer.core.apps.scale(CLUSTER, 'shop', { web: 1, jobs: 2 }, CONTEXT);
    const write = () =>
      computer.call(writeAppFile, { app: 'shop-api', folder: computer.folder }) as Promise<{ isWritten: boolean }>;

    assert.equal((await write()).isWritten, true);
    assert.doesNotMatch(read(), /hidden-|[\da-f]{64}|shop/);
    assert.match(read(), /"jobs": \{ "count": 2, "command": "work hard" \}/);
    assert.deepEqual(askedIn(await computer.deploy()), []);

    computer.write({ 'deis.jsonc': 'mine' });
    assert.deepEqual([(await write()).isWritten, read()], [false, 'mine']);
  });
});

it('Write deis.jsonc gives its message a button, without which VS Code cuts it off', async (t) => {
  const { computer } = await deployed(t);
  computer.remove('deis.jsonc');
  const shown = await computer.run(
    writeAppFile,
    new Target(CLUSTER, undefined, undefined, { name: 'shop' }),
    answering(),
  );
  assert.deepEqual(shown.find(({ text }) => text.includes('now says what'))?.choices, ['OK']);
});
