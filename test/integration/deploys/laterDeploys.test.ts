/** Single cases of later deploys without deis.jsonc that `histories.test.ts` does not make up. */
import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { answering, askedIn, Computer, CONTEXT, textOf, type Files } from './computer';
import { CRASHES, MemoryCluster } from './memoryCluster';

const dockerfileOf = (name: string, stages = ['live']): string =>
  [`# ${name}`, ...stages.map((stage) => `FROM base AS ${stage}\nCOPY . .\nEXPOSE 80\nCMD ["serve"]`)].join('\n');
const Dockerfile = dockerfileOf('Dockerfile');

const compose = (values: string, ...others: string[]): Files => ({
  'compose.yaml': ['services:', `web: { build: ., ports: [80], environment: { ${values} } }`, ...others].join('\n  '),
});
const API = 'api: { build: api, expose: [80] }';
const code = (revision: number): Files => ({ code: `site ${revision}`, 'api/code': `api ${revision}` });
const WITH_API = { Dockerfile, 'api/Dockerfile': Dockerfile, ...code(1), ...compose('PRICES: euros', API) };

/** After a program's first deploy of the repository, which writes no deis.jsonc. */
async function deployed(t: TestContext, files: Files) {
  const cluster = await MemoryCluster.start(t);
  const computer = new Computer(t, cluster, files);
  assert.equal(textOf(await computer.deployAsApiCaller('shop'), 'error'), '');
  const clone = (more: Files = {}) => new Computer(t, cluster, { ...files, ...more });
  const codes = () => ['shop', 'shop-api'].map((app) => cluster.running(app)?.code);
  return { cluster, computer, clone, codes, env: (app = 'shop') => cluster.running(app)?.env ?? {} };
}

const onlyCode = () => answering('Deploy Only the Code');

describe('A deploy of several apps', () => {
  it('says which run the new code if a later one does not start', async (t) => {
    const { computer, codes } = await deployed(t, WITH_API);
    computer.write({ ...code(2), [CRASHES]: '' });

    const shown = await computer.deployFromRow('shop', onlyCode());

    assert.match(textOf(shown, 'error'), /shop-api runs the new code, and shop runs what ran before\.$/);
    assert.deepEqual(codes(), ['site 1', 'api 2']);
    computer.remove(CRASHES);
    await computer.deployFromRow('shop', onlyCode());
    assert.deepEqual(codes(), ['site 2', 'api 2']);
  });

  it('releases each app once, although Swarm elects a new leader between them', async (t) => {
    const { cluster, computer, codes } = await deployed(t, WITH_API);
    computer.write(code(2));
    cluster.losesLeaderAt = 'shop';

    const shown = await computer.deployFromRow('shop', onlyCode());

    assert.equal(textOf(shown, 'error'), '');
    assert.equal(cluster.losesLeaderAt, undefined);
    assert.deepEqual(codes(), ['site 2', 'api 2']);
    assert.equal(cluster.record('shop-api').releases[0]?.version, 2);
    assert.match(textOf(shown, 'notification'), /^shop v2 is running/);
  });

  it('says that it may have gone on if the connection is lost during the release, but not during a build', async (t) => {
    const { cluster, computer, codes } = await deployed(t, WITH_API);
    computer.write(code(2));
    cluster.losesConnectionIn = 'prepareArchive';
    assert.match(textOf(await computer.deployAsApiCaller('shop'), 'error'), /No app of the folder runs the new code/);
    cluster.losesConnectionIn = 'releasePrepared';

    const said = textOf(await computer.deployAsApiCaller('shop'), 'error');

    assert.deepEqual(codes(), ['site 2', 'api 2']);
    assert.doesNotMatch(said, /No app of the folder/);
    assert.match(said, /may have gone on, so check the releases of shop-api, shop\.$/);
  });

  it("does not interleave with another computer's, whenever that comes between", async (t) => {
    const { cluster, computer, clone, codes } = await deployed(t, WITH_API);
    const moments = [['prepareArchive', 'shop'], ['releasePrepared']] as const;
    for (const [index, [request, app]] of moments.entries()) {
      computer.write(code(10 + index));
      cluster.before(request, () => clone(code(20 + index)).deployAsApiCaller('shop'), app);

      const shown = await computer.deployAsApiCaller('shop');

      assert.match(textOf(shown, 'error'), /has had another deploy or a rollback since this one began/);
      assert.deepEqual(codes(), [`site ${20 + index}`, `api ${20 + index}`]);
      assert.ok(cluster.records.every(({ prepared, change }) => (prepared ?? change) === undefined));
    }
  });
});

describe('What is built', () => {
  const STAGED = {
    Dockerfile: dockerfileOf('Dockerfile', ['live', 'debugging']),
    'compose.yaml': 'services:\n  web: { build: { context: ., target: "${STAGE:-}" }, ports: [80] }',
  };

  it("stays the same in a clone that lacks the first one's .env", async (t) => {
    const { cluster, clone } = await deployed(t, { ...STAGED, '.dockerignore': '.env', '.env': 'STAGE=live' });

    await clone({ '.env': '', code: 'second' }).deployAsApiCaller('shop');

    assert.deepEqual([cluster.running('shop')?.code, cluster.running('shop')?.stage], ['second', 'live']);
  });

  it('is the recorded Dockerfile also if the cluster has no plan of the app', async (t) => {
    const cluster = await MemoryCluster.start(t);
    const computer = new Computer(t, cluster, { Dockerfile, 'Dockerfile.docs': dockerfileOf('docs') });
    await computer.deployAsApiCaller('docs', '', { dockerfile: 'Dockerfile.docs' });
    computer.write({ code: 'second' });

    assert.equal(textOf(await computer.deployFromRow('docs', answering()), 'dialog'), '');

    assert.deepEqual([cluster.running('docs')?.code, cluster.running('docs')?.dockerfile], ['second', 'docs']);
  });

  it("is the root's Dockerfile if no build is recorded", async (t) => {
    const cluster = await MemoryCluster.start(t);
    const computer = new Computer(t, cluster, { Dockerfile, code: 'own' });
    await computer.core.deploys.deploy(
      'one',
      'shop',
      { kind: 'image', image: 'nginx' },
      { ...CONTEXT, write: () => undefined },
    );

    assert.deepEqual(await computer.deployAsApiCaller('shop'), []);

    assert.equal(cluster.running('shop')?.code, 'own');
  });

  it('has the Dockerfile that the user has chosen for the site, and its own for each other app', async (t) => {
    const { cluster, computer, codes } = await deployed(t, { ...WITH_API, 'Dockerfile.new': dockerfileOf('new') });
    await computer.deploy('Dockerfile.new', answering('shop', 'Deploy Only the Code', 'Apply and Deploy'));
    computer.write(code(2));

    await computer.deployAsApiCaller('shop');

    assert.deepEqual([cluster.running('shop')?.dockerfile, ...codes()], ['new', 'site 2', 'api 2']);
  });

  for (const [gone, files, removed] of [
    ['folder', {}, ['api']],
    ['Dockerfile', { 'api/index.html': '' }, ['api/Dockerfile']],
    ['stage', { 'api/Dockerfile': dockerfileOf('api', ['debugging']) }, []],
  ] as const)
    for (const place of ['a repository', 'a plain folder'])
      it(`is nothing else if the ${gone} of an app is gone from ${place}`, async (t) => {
        const cluster = await MemoryCluster.start(t);
        const api = 'api: { build: { context: api, target: live }, expose: [80] }';
        const computer = new Computer(t, cluster, { ...WITH_API, ...compose('', api) });
        if (place === 'a plain folder') computer.remove('.git');
        await computer.deployAsApiCaller('shop');
        computer.write(files);
        computer.remove(...removed);

        for (const shown of [
          await computer.deployAsApiCaller('shop'),
          await computer.deployFromRow('shop', onlyCode()),
          await computer.deployFromRow('shop-api', onlyCode()),
        ])
          assert.match(textOf(shown, 'error'), /shop-api is built from api\/Dockerfile, stage live.*Write deis/);
        assert.equal(cluster.builds, 2);
      });

  it('goes to a running app whose name the user chooses in the plan', async (t) => {
    const cluster = await MemoryCluster.start(t);
    const computer = new Computer(t, cluster, { Dockerfile, code: 'first' });
    await computer.deployAsApiCaller('store');
    computer.write({ code: 'second' });

    await computer.deploy('', answering('Change Name', 'store'));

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
      await computer.deployAsApiCaller('shop'),
      await computer.deployAsApiCaller('shop', '', { way: 'docker' }),
      await computer.push('shop'),
    ];
    const [question] = askedIn(await computer.deploy('Dockerfile.staging', answering('shop'))).slice(-1);

    assert.deepEqual(
      refused.map((shown) => /lacks|has no Dockerfile/.test(textOf(shown, 'error'))),
      [true, true, true],
    );
    assert.deepEqual([question?.choices, cluster.running('shop')?.dockerfile], [['Apply and Deploy'], 'Dockerfile']);
    await computer.deployAsApiCaller('shop', '', { dockerfile: 'Dockerfile.staging' });
    await computer.push('shop');
    assert.deepEqual([cluster.running('shop')?.dockerfile, cluster.record('shop').releases.length], ['staging', 3]);
  });

  it("is the app's own folder if one app of a plan is deployed from its row", async (t) => {
    const { computer, codes } = await deployed(t, WITH_API);
    computer.write(code(2));

    const shown = await computer.deployFromRow('shop-api', onlyCode());

    assert.deepEqual([textOf(shown, 'error'), codes()], ['', ['site 1', 'api 2']]);
  });

  it('is written again only if a deploy had written it, and a user is asked first', async (t) => {
    const { cluster, computer, clone } = await deployed(t, { 'index.html': '' });
    assert.equal(textOf(await clone().deployAsApiCaller('shop'), 'error'), '');
    assert.match(textOf(await clone().deployFromRow('shop', answering()), 'dialog'), /Write Dockerfile for/);
    assert.equal(cluster.builds, 2);
    computer.write({ Dockerfile });
    await computer.deployAsApiCaller('shop');

    for (const shown of [await clone().deployAsApiCaller('shop'), await clone().deployFromRow('shop', onlyCode())])
      assert.match(textOf(shown, 'error'), /built from Dockerfile, last stage, which this folder lacks/);
  });

  it('is the subfolder in a push of the repository or of only that folder, but never the root in its place', async (t) => {
    const cluster = await MemoryCluster.start(t);
    const files = { Dockerfile, code: 'site', 'admin/Dockerfile': dockerfileOf('admin'), 'admin/code': 'admin 1' };
    const computer = new Computer(t, cluster, files);
    await computer.deployAsApiCaller('admin', 'admin', {});
    // These pushes share no history.
    await computer.core.apps.setSettings('one', 'admin', { refuseStalePushes: false }, CONTEXT);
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
    await computer.deployAsApiCaller('shop', 'out/a');

    assert.deepEqual(await computer.deployAsApiCaller('shop', 'out/b'), []);
  });

  it("keeps the port of its Compose file, and says so if the Dockerfile's has changed", async (t) => {
    const { computer, env } = await deployed(t, {
      Dockerfile: Dockerfile.replace('EXPOSE 80', ''),
      'compose.yaml': 'services:\n  web: { build: ., ports: [3000] }',
    });
    await computer.deployAsApiCaller('shop');
    assert.equal(env()['PORT'], '3000');
    computer.write({ Dockerfile: Dockerfile.replace('80', '9000') });

    for (const shown of [await computer.deployAsApiCaller('shop'), await computer.push('shop')])
      assert.match(textOf(shown), /keeps its port 3000, but its Dockerfile has 9000.*Write deis/);
    assert.equal(env()['PORT'], '3000');
  });
});

describe('A schema without migrations', () => {
  const schema = (text: string): Files => ({
    'prisma/schema.prisma': `datasource db { provider = "postgresql" }\n${text}`,
  });

  /** The release command of the fake nodes can't run, so the command comes after the first release. */
  async function withPush(t: TestContext, command: string) {
    const all = await deployed(t, { Dockerfile, ...code(1) });
    await all.computer.core.apps.setSettings('one', 'shop', { commands: [`release: ${command}`] }, CONTEXT);
    await all.computer.deployAsApiCaller('shop');
    return all;
  }

  it('is offered from the new image when it has changed, and Cancel releases nothing', async (t) => {
    const { computer, codes } = await withPush(t, 'npx prisma db push && npm run seed');
    computer.write({ ...code(2), ...schema('model A {}') });

    const cancelled = textOf(await computer.deployFromRow('shop', answering()), 'dialog');

    assert.match(cancelled, /schema of shop has changed.*\nThis runs "npx prisma db push" from the new image/);
    assert.equal(codes()[0], 'site 1');
    assert.match(
      textOf(await computer.deployFromRow('shop', answering('Deploy Without It'))),
      /tables were left alone/,
    );
    assert.deepEqual([codes()[0], textOf(await computer.deployFromRow('shop', answering()), 'dialog')], ['site 2', '']);
  });
});
