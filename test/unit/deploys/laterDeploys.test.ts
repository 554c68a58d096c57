/** Single cases of later deploys without deis.jsonc that `histories.test.ts` does not make up. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, it, type TestContext } from 'node:test';
import { updateApp } from '../../../src/agent/cluster/appRecord';
import { hashOf } from '../../../src/core/model/hash';
import { LEFT_TO_CI } from '../../form';
import { answering, askedIn, Computer, CONTEXT, textOf, type Files, type Shown } from './computer';
import { BROKEN, CRASHES, MemoryCluster } from './memoryCluster';

const dockerfileOf = (name: string, stages = ['live']): string =>
  [`# ${name}`, ...stages.map((stage) => `FROM base AS ${stage}\nCOPY . .\nEXPOSE 80\nCMD ["serve"]`)].join('\n');
const Dockerfile = dockerfileOf('Dockerfile');

const compose = (values: string, ...others: string[]): Files => ({
  'compose.yaml': ['services:', `web: { build: ., ports: [80], environment: { ${values} } }`, ...others].join('\n  '),
});
const API = 'api: { build: api, expose: [80] }';
const code = (revision: number): Files => ({ code: `site ${revision}`, 'api/code': `api ${revision}` });
const WITH_API = { Dockerfile, 'api/Dockerfile': Dockerfile, ...code(1), ...compose('PRICES: euros', API) };

const withoutFile = (t: TestContext, cluster: MemoryCluster, files: Files): Computer =>
  Object.assign(new Computer(t, cluster, files), { writesAppFile: false });

/** After the first deploy of the repository. */
async function deployed(t: TestContext, files: Files, ...answers: string[]) {
  const cluster = await MemoryCluster.start(t);
  const computer = withoutFile(t, cluster, files);
  assert.match(textOf(await computer.deploy('', answering(...answers, 'Deploy'))), /is running/);
  const clone = (more: Files = {}) => withoutFile(t, cluster, { ...files, ...more });
  const codes = () => ['shop', 'shop-api'].map((app) => cluster.running(app)?.code);
  return { cluster, computer, clone, codes, env: (app = 'shop') => cluster.running(app)?.env ?? {} };
}

const apply = () => answering('Apply and Deploy');

const NOT_APPLIED = /These changes in its files were not applied: (.*?)\. To apply them/;
const unappliedIn = (shown: readonly Shown[]) => NOT_APPLIED.exec(textOf(shown))?.[1];

describe('The edits of a later deploy', () => {
  const WORKERS = ['jobs: { build: ., command: a }', 'cron: { build: ., command: b }'];
  const FIRST = { Dockerfile, ...code(1), ...compose('SIGNUPS: open, COLOUR: red, OLD: a', ...WORKERS) };
  const EDITED = compose('SIGNUPS: closed, COLOUR: red, CURRENCY: EUR', 'jobs: { build: ., command: c }');
  const ALL = 'the jobs command, SIGNUPS, CURRENCY, the cron command, OLD';

  it('are named once without their values, and the app gets only new code', async (t) => {
    const { computer, clone, codes, env } = await deployed(t, FIRST);
    await computer.setConfig('shop', { COLOUR: 'mine' });
    assert.deepEqual(askedIn(await computer.deploy()), []);
    const before = env();
    computer.write({ ...code(2), ...EDITED });

    const [notice, ...others] = askedIn(await computer.deploy());

    assert.deepEqual(
      [NOT_APPLIED.exec(notice?.text ?? '')?.[1], notice?.choices, others],
      [ALL, ['Write deis.jsonc', 'OK'], []],
    );
    assert.match(notice?.text ?? '', /the Compose file no longer counts/);
    assert.deepEqual([codes()[0], env()], ['site 2', before]);
    assert.deepEqual([askedIn(await computer.deploy()), await clone(EDITED).deployAsProgram('shop')], [[], []]);
  });

  it('are one warning for a program, and another edit of the same value is another', async (t) => {
    const { computer } = await deployed(t, FIRST);
    computer.write(EDITED);
    assert.equal(unappliedIn(await computer.deployAsProgram('shop')), ALL);
    assert.deepEqual(await computer.deployAsProgram('shop'), []);

    computer.write(compose('SIGNUPS: invited, COLOUR: red, CURRENCY: EUR', 'jobs: { build: ., command: c }'));

    assert.equal(unappliedIn(await computer.deployAsProgram('shop')), 'SIGNUPS');
  });

  it('are not named if the user has applied them with a command', async (t) => {
    const { computer } = await deployed(t, { Dockerfile, ...compose('SIGNUPS: open') });
    await computer.setConfig('shop', { SIGNUPS: 'closed' });
    computer.write(compose('SIGNUPS: closed'));

    assert.deepEqual(askedIn(await computer.deploy()), []);
  });

  it('are comments in the file that the button writes, and take effect once they are uncommented', async (t) => {
    const { cluster, computer, env } = await deployed(t, { Dockerfile, ...compose('SIGNUPS: open') });
    computer.write({
      'api/Dockerfile': Dockerfile,
      'package.json': '{"dependencies":{"bullmq":"5"}}',
      ...compose('SIGNUPS: closed, CURRENCY: EUR', API),
    });

    const shown = await computer.deploy('', answering('Write deis.jsonc'), /now says what shop has/);

    assert.match(unappliedIn(shown) ?? '', /Redis.*a new app \(shop-api\).*SIGNUPS, CURRENCY/);
    const text = readFileSync(`${computer.folder}/deis.jsonc`, 'utf8');
    assert.match(text, /"SIGNUPS": .* have "closed", which was not applied/);
    assert.match(text, /\/\/ "api": \{/);
    assert.equal(textOf(await computer.deploy(), 'dialog', 'error'), '');
    computer.write({ 'deis.jsonc': text.replaceAll(/\/\/ (?="(?:redis|CURRENCY)")/g, '') });
    await computer.deploy('', apply());
    assert.deepEqual([env()['CURRENCY'], cluster.record('shop').redis !== undefined], ['EUR', true]);
  });

  it('name their commands where no file can be written', async (t) => {
    const service = (values: string) => compose(values, 'database: { build: api, expose: [80] }');
    const { computer } = await deployed(t, { ...WITH_API, ...service('A: a') });
    computer.write({ 'package.json': '{"dependencies":{"bullmq":"5"}}', ...service('A: b') });

    const [notice] = askedIn(await computer.deploy());

    assert.match(notice?.text ?? '', /To apply them, run Add Redis, Set App Configuration\.$/);
    assert.deepEqual(notice?.choices, ['OK']);
  });

  it('leave nothing in the cluster of a value that was not sent', async (t) => {
    const cluster = await MemoryCluster.start(t);
    const keptFor = async (value: string): Promise<string> => {
      const computer = withoutFile(t, cluster, {
        Dockerfile,
        '.dockerignore': '.env',
        '.env': `PIN=${value}\nB=${value}`,
        ...compose('A: a, PIN: "${PIN}"'),
      });
      await computer.deploy('', answering('Deploy Without'));
      computer.write({ '.env': `PIN=${value}2`, ...compose(`A: ${value}, C: ${value}`) });
      await computer.deploy();
      const { plan } = cluster.record('shop');
      await computer.core.apps.destroy('one', 'shop', CONTEXT);
      return JSON.stringify(plan);
    };

    assert.equal(await keptFor('Summer2026'), await keptFor('Winter2027'));
  });

  it('remove the hashes of .env that version 0.5.0 kept', async (t) => {
    const { cluster, computer } = await deployed(
      t,
      { Dockerfile, '.dockerignore': '.env', '.env': 'PIN=1234' },
      'Deploy Without',
    );
    const hash = hashOf('PIN "1234"');
    await cluster.onAgent(() =>
      updateApp('shop', (app) => ({
        ...app,
        plan: app.plan && { ...app.plan, shown: [hash, ...app.plan.shown.slice(1)] },
      })),
    );

    assert.deepEqual([askedIn(await computer.deploy()), askedIn(await computer.deploy())], [[], []]);

    assert.ok(!JSON.stringify(cluster.record('shop')).includes(hash));
  });
});

describe('A deploy of several apps', LEFT_TO_CI, () => {
  it('says which run the new code if a later one does not start', async (t) => {
    const { computer, codes } = await deployed(t, WITH_API);
    computer.write({ ...code(2), [CRASHES]: '' });

    const shown = await computer.deploy();

    assert.match(textOf(shown, 'error'), /shop-api runs the new code, and shop runs what ran before\.$/);
    assert.deepEqual(codes(), ['site 1', 'api 2']);
    computer.remove(CRASHES);
    await computer.deploy();
    assert.deepEqual(codes(), ['site 2', 'api 2']);
  });

  it('says that it may have gone on if the connection is lost during the release, but not during a build', async (t) => {
    const { cluster, computer, codes } = await deployed(t, WITH_API);
    computer.write(code(2));
    cluster.losesConnectionIn = 'prepareArchive';
    assert.match(textOf(await computer.deployAsProgram('shop'), 'error'), /No app of the folder runs the new code/);
    cluster.losesConnectionIn = 'releasePrepared';

    const said = textOf(await computer.deployAsProgram('shop'), 'error');

    assert.deepEqual(codes(), ['site 2', 'api 2']);
    assert.doesNotMatch(said, /No app of the folder/);
    assert.match(said, /may have gone on, so check the releases of shop-api, shop\.$/);
  });

  it("does not interleave with another computer's, whenever that comes between", async (t) => {
    const { cluster, computer, clone, codes } = await deployed(t, WITH_API);
    const moments = [['prepareArchive', 'shop'], ['releasePrepared']] as const;
    for (const [index, [request, app]] of moments.entries()) {
      computer.write(code(10 + index));
      cluster.before(request, () => clone(code(20 + index)).deployAsProgram('shop'), app);

      const shown = await computer.deployAsProgram('shop');

      assert.match(textOf(shown, 'error'), /has had another deploy or a rollback since this one began/);
      assert.deepEqual(codes(), [`site ${20 + index}`, `api ${20 + index}`]);
      assert.ok(cluster.records.every(({ prepared, change }) => (prepared ?? change) === undefined));
    }
  });

  it('goes app by app on old agents, and says what is live after a failure', async (t) => {
    const { cluster, computer, codes } = await deployed(t, WITH_API);
    cluster.version = 5;
    computer.write({ ...code(2), [BROKEN]: '' });

    assert.match(
      textOf(await computer.deploy('', apply()), 'error'),
      /shop-api runs the new code, and shop runs what ran before/,
    );

    computer.remove(BROKEN);
    assert.deepEqual([askedIn(await computer.deploy()), codes()], [[], ['site 2', 'api 2']]);
  });

  it('names a new need once, but not one that the user has left out', async (t) => {
    const files = { Dockerfile, 'package.json': '{"dependencies":{"pg":"8"}}' };
    const { cluster, computer } = await deployed(t, files, 'PostgreSQL', 'Leave Out');
    computer.write({ 'package.json': '{"dependencies":{"pg":"8","bullmq":"5"}}' });

    assert.equal(unappliedIn(await computer.deploy()), 'Redis');

    assert.deepEqual([cluster.record('shop').redis, askedIn(await computer.deploy())], [undefined, []]);
  });
});

describe('A renamed service', LEFT_TO_CI, () => {
  const withService = (name: string, place: string): Files => ({
    Dockerfile,
    [`${place}/Dockerfile`]: dockerfileOf(`${place}/Dockerfile`),
    ...compose(
      `API_URL: "http://${name}"`,
      `${name}: { build: ${place}, expose: [80], environment: { DATABASE_URL: "postgres://db/a" } }`,
      'db: { image: postgres }',
    ),
  });

  it('keeps its app and its database, and gets its new name', async (t) => {
    const { cluster, computer, env } = await deployed(t, withService('api', 'api'));
    computer.write(withService('backend', 'api'));

    assert.equal(unappliedIn(await computer.deployAsProgram('shop')), 'the internal name (shop-api)');
    assert.deepEqual(askedIn(await computer.deploy()), []);

    assert.deepEqual(
      cluster.records.map(({ name, settings }) => [name, settings?.internalName]),
      [
        ['shop', 'web'],
        ['shop-api', 'backend'],
      ],
    );
    assert.deepEqual([env()['API_URL'], askedIn(await computer.deploy())], ['http://shop-api.internal', []]);
  });

  it('is asked about if its folder has moved too. As a new app, it does not get the database', async (t) => {
    const { computer } = await deployed(t, withService('api', 'api'));
    computer.checkOut(withService('backend', 'backend'));

    const shown = await computer.deploy('', answering('New App'));

    assert.match(textOf(shown), /no longer deploys shop-api\. Its database is not moved/);
    assert.match(unappliedIn(shown) ?? '', /a new app \(shop-backend\)/);
    assert.deepEqual(askedIn(await computer.deploy()), []);
    assert.match(
      textOf(await computer.push('shop-api'), 'error'),
      /built from api\/Dockerfile, last stage, which the commit lacks/,
    );
  });
});

describe('What is built', LEFT_TO_CI, () => {
  const STAGED = {
    Dockerfile: dockerfileOf('Dockerfile', ['live', 'debugging']),
    'compose.yaml': 'services:\n  web: { build: { context: ., target: "${STAGE:-}" }, ports: [80] }',
  };

  it("stays the same in a clone that lacks the first one's .env, and a program is told once", async (t) => {
    const { cluster, clone } = await deployed(t, { ...STAGED, '.dockerignore': '.env', '.env': 'STAGE=live' });
    const other = clone({ '.env': '' });

    assert.match(textOf(await other.deployAsProgram('shop')), /changed the build of shop/);

    assert.deepEqual([await other.deployAsProgram('shop'), cluster.running('shop')?.stage], [[], 'live']);
  });

  it('is not asked about again once the user has kept it', async (t) => {
    const { cluster, computer } = await deployed(t, { ...STAGED, '.dockerignore': '.env', '.env': 'STAGE=live' });
    computer.write({ '.env': '' });
    await computer.deploy('', answering('Deploy Without It'));

    assert.deepEqual([askedIn(await computer.deploy()), cluster.running('shop')?.stage], [[], 'live']);
  });

  it('is asked for once if the cluster has no plan of the app', async (t) => {
    const cluster = await MemoryCluster.start(t);
    const computer = new Computer(t, cluster, { ...STAGED, '.dockerignore': '.env', '.env': 'STAGE=live' });
    await computer.deployAsProgram('shop', '', {});

    const shown = await computer.deploy('', answering('shop', 'Follow the Compose File', 'Apply and Deploy'));

    assert.match(textOf(shown, 'dialog'), /no plan for shop yet[^]*last stage → Dockerfile, stage live/);
    assert.deepEqual([askedIn(await computer.deploy()), cluster.running('shop')?.stage], [[], 'live']);
  });

  it('stays the Dockerfile alone for users and programs, once a user has chosen that', async (t) => {
    const cluster = await MemoryCluster.start(t);
    const computer = new Computer(t, cluster, { ...STAGED, '.dockerignore': '.env', '.env': 'STAGE=live' });
    await computer.deployAsProgram('shop', '', {});
    await computer.deploy('', answering('shop', 'Use the Dockerfile Alone'));

    assert.deepEqual(askedIn(await computer.deploy()), []);
    assert.deepEqual(await computer.deployAsProgram('shop'), []);

    assert.equal(cluster.running('shop')?.stage, 'debugging');
  });

  it('goes to a running app whose name the user chooses in the plan', async (t) => {
    const cluster = await MemoryCluster.start(t);
    const computer = new Computer(t, cluster, { Dockerfile, code: 'first' });
    await computer.deployAsProgram('store');
    computer.write({ code: 'second' });

    await computer.deploy('', answering('App shop', 'store'));

    assert.equal(cluster.running('store')?.code, 'second');
    assert.deepEqual(askedIn(await computer.deploy()), []);
  });

  it('stops a program and a push once its Dockerfile is renamed, until the program names the new one', async (t) => {
    const { cluster, computer } = await deployed(t, {
      Dockerfile,
      'Dockerfile.production': dockerfileOf('production'),
      'index.html': '',
    });
    computer.remove('Dockerfile');
    computer.write({ 'Dockerfile.staging': dockerfileOf('staging') });

    const refused = [
      await computer.deployAsProgram('shop'),
      await computer.deployAsProgram('shop', '', { way: 'docker' }),
      await computer.push('shop'),
    ];
    const [question] = askedIn(await computer.deploy());

    assert.deepEqual(
      refused.map((shown) => /lacks|has no Dockerfile/.test(textOf(shown, 'error'))),
      [true, true, true],
    );
    assert.deepEqual([question?.choices, cluster.running('shop')?.dockerfile], [['Apply and Deploy'], 'Dockerfile']);
    await computer.deployAsProgram('shop', '', { dockerfile: 'Dockerfile.staging' });
    await computer.push('shop');
    assert.deepEqual([cluster.running('shop')?.dockerfile, cluster.record('shop').releases.length], ['staging', 3]);
  });

  it("is the app's own folder if one app of a plan is deployed from its row", async (t) => {
    const { computer, codes } = await deployed(t, WITH_API);
    computer.write(code(2));

    const shown = await computer.deployFromRow('shop-api', apply());

    assert.deepEqual([textOf(shown, 'dialog', 'error'), codes()], ['', ['site 1', 'api 2']]);
  });

  it('is written again for a program only if a plan had written it', async (t) => {
    const { computer, clone } = await deployed(t, { 'index.html': '' });
    assert.equal(textOf(await clone().deployAsProgram('shop'), 'error'), '');
    computer.write({ Dockerfile });
    await computer.deploy();

    assert.match(textOf(await clone().deployAsProgram('shop'), 'error'), /built from a Dockerfile that .* lacks/);
  });

  it('is the subfolder in a push of the repository or of only that folder, but never the root in its place', async (t) => {
    const cluster = await MemoryCluster.start(t);
    const files = { Dockerfile, code: 'site', 'admin/Dockerfile': dockerfileOf('admin'), 'admin/code': 'admin 1' };
    const computer = new Computer(t, cluster, files);
    await computer.deployAsProgram('admin', 'admin', {});
    const pushed = async (more: Files, subtree?: string) => {
      computer.write(more);
      await computer.push('admin', subtree);
      return cluster.running('admin')?.code;
    };

    assert.equal(await pushed({ '.gitignore': 'admin' }), 'admin 1');
    assert.equal(await pushed({ '.gitignore': '', 'admin/code': 'admin 2' }), 'admin 2');
    assert.equal(await pushed({ 'admin/code': 'admin 3' }, 'admin'), 'admin 3');
    computer.remove('admin');
    assert.equal(await pushed({ Dockerfile: files['admin/Dockerfile'] }), 'admin 3');
  });

  it('is the same in two copies of a folder that git ignores', async (t) => {
    const cluster = await MemoryCluster.start(t);
    const computer = new Computer(t, cluster, {
      '.gitignore': 'out',
      'out/a/Dockerfile': Dockerfile,
      'out/b/Dockerfile': Dockerfile,
    });
    await computer.deployAsProgram('shop', 'out/a');

    assert.deepEqual(await computer.deployAsProgram('shop', 'out/b'), []);
  });

  it('follows the port of the files in a push, unless their command has changed too', async (t) => {
    const at = (port: number, command: string): Files => ({
      Dockerfile: Dockerfile.replace('80', `${port}`),
      'compose.yaml': `services:\n  web: { build: ., command: ${command}, ports: [${port}] }`,
    });
    const { computer, env } = await deployed(t, at(3000, 'serve'));
    computer.write(at(8080, 'serve'));
    await computer.push('shop');
    assert.equal(env()['PORT'], '8080');
    computer.write(at(9000, 'serve 9000'));

    assert.match(textOf(await computer.push('shop')), /keeps the port 8080 of its plan, but the Dockerfile has 9000/);
  });

  it("follows that port in a push although the app has a command of the user's", async (t) => {
    const at = (port: number): Files => ({ 'compose.yaml': `services:\n  web: { build: ., ports: [${port}] }` });
    const { computer, env } = await deployed(t, { Dockerfile: Dockerfile.replace('EXPOSE 80', ''), ...at(3000) });
    await computer.core.apps.setSettings('one', 'shop', { commands: ['web: serve --quietly'] }, CONTEXT);
    computer.write(at(8080));

    await computer.push('shop');

    assert.equal(env()['PORT'], '8080');
  });
});

describe('A schema without migrations', () => {
  const schema = (text: string): Files => ({
    'prisma/schema.prisma': `datasource db { provider = "postgresql" }\n${text}`,
  });

  /** The release command of the fake nodes can't run, so the command comes after the first release. */
  async function withPush(t: TestContext, command: string, version?: number) {
    const all = await deployed(t, { Dockerfile, ...code(1) });
    await all.computer.core.apps.setSettings('one', 'shop', { commands: [`release: ${command}`] }, CONTEXT);
    await all.computer.deployAsProgram('shop');
    all.cluster.version = version ?? all.cluster.version;
    return all;
  }

  it('is offered from the new image when it has changed, and Cancel releases nothing', async (t) => {
    const { computer, codes } = await withPush(t, 'npx prisma db push && npm run seed');
    computer.write({ ...code(2), ...schema('model A {}') });

    const cancelled = textOf(await computer.deploy(), 'dialog');

    assert.match(cancelled, /schema of shop has changed.*\nThis runs "npx prisma db push" from the new image/);
    assert.equal(codes()[0], 'site 1');
    assert.match(textOf(await computer.deploy('', answering('Deploy Without It'))), /tables were left alone/);
    assert.deepEqual([codes()[0], textOf(await computer.deploy(), 'dialog')], ['site 2', '']);
  });

  for (const [version, command] of [
    [4, 'npx prisma db push'],
    [5, 'npx prisma db push && npm run seed'],
  ] as const)
    it(`is not left to an agent of version ${version}, even once the settings have lost the command`, async (t) => {
      const { cluster, computer } = await withPush(t, command, version);
      const old = /agents are old, and would push the schema/;
      const { version: release = 0 } = cluster.record('shop').releases[0] ?? {};
      assert.match(textOf(await computer.deployAsProgram('shop'), 'error'), old);
      await assert.rejects(computer.setConfig('shop', { A: 'a' }), old);
      await assert.rejects(computer.addRedisOnAgent('shop'), old);

      await computer.core.apps.setSettings('one', 'shop', { commands: [] }, CONTEXT);
      await computer.deployAsProgram('shop');

      assert.match(textOf(await computer.rollBack('shop', release), 'error'), old);
    });
});
