import assert from 'node:assert/strict';
import { existsSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import type { Plan } from '../../../src/ui/tools/folderPlan';
import { deployApp } from '../../../src/ui/deploy/deploy';
import { showPlan } from '../../../src/ui/deploy/forProgram';
import { answering, askedIn, Computer, CONTEXT, textOf, type Files, type Shown } from './computer';
import { BROKEN, MemoryCluster } from './memoryCluster';

const Dockerfile = 'FROM busybox\nEXPOSE 80\nCMD ["serve"]\n';
const PROJECT = {
  Dockerfile,
  'api/Dockerfile': 'FROM busybox\nCMD ["api"]\n',
  'compose.yaml': `services:
  web:
    build: .
    ports: ['8000:80']
    environment: { DB_URL: 'postgres://db/shop', SECRET_KEY: dev, API_URL: 'http://api:3000/v1', TOKEN: '\${TOKEN:?}', SITE_URL: 'http://localhost:8000' }
  jobs: { build: ., command: work hard }
  api: { build: api, expose: [3000], environment: [SECRET_KEY] }
  db: { image: postgres }
`,
  '.env': 'TOKEN=secret-1\nCOLOUR=secret-2\nCACHE=localhost:11211',
};

async function open(t: TestContext, files: Files) {
  const cluster = await MemoryCluster.start(t);
  const computer = new Computer(t, cluster, files);
  const program = (args: object = { plan: true }) =>
    computer.call(deployApp, { app: 'shop', folder: computer.folder, ...args });
  return { cluster, computer, program };
}

const choicesIn = (shown: readonly Shown[]): string => shown.flatMap(({ choices }) => choices).join();

describe("The plan before an app's first release", () => {
  it('sets up a Compose project with one confirmation, and the next deploy asks nothing', async (t) => {
    const { cluster, computer } = await open(t, PROJECT);
    await computer.deploy('', answering('Cancel'));
    assert.deepEqual(cluster.records, []);

    const first = await computer.deploy('', answering('Deploy with .env'));

    assert.equal(askedIn(first).length, 1);
    assert.doesNotMatch(textOf(first) + choicesIn(first), /secret-/);
    const { SECRET_KEY = '', ...others } = await computer.readConfig('shop');
    assert.match(SECRET_KEY, /^[\da-f]{64}$/);
    assert.deepEqual(others, {
      DB_URL: '${{database.url}}',
      API_URL: 'http://shop-api.internal:3000/v1',
      SITE_URL: 'http://shop.example.test',
      TOKEN: 'secret-1',
      COLOUR: 'secret-2',
    });
    const shop = cluster.record('shop');
    const api = cluster.record('shop-api');
    assert.deepEqual([shop.settings?.commands, shop.scale], [['jobs: work hard'], { web: 3, jobs: 1 }]);
    assert.deepEqual(
      [api.settings, api.database],
      [{ isPrivate: true, internalName: 'api', stickyOnCookie: true }, undefined],
    );
    assert.deepEqual(cluster.running('shop-api')?.env, { SECRET_KEY, PORT: '3000' });
    assert.match(cluster.running('shop')?.env['DB_URL'] ?? '', /^postgres:\/\/own/);
    assert.deepEqual(askedIn(await computer.deploy()), []);
  });

  it('lets the user change lines, and asks for a required value instead of sending .env', async (t) => {
    const { cluster, computer } = await open(t, PROJECT);
    const changes = ['1 jobs', 'number', '4', 'PostgreSQL', 'Leave Out', 'Private app', 'Leave Out'];

    const shown = await computer.deploy('', answering(...changes, 'App shop', 'store', 'Deploy Without', 'typed'));

    assert.match(textOf(shown, 'input'), /TOKEN for store/);
    assert.deepEqual(
      cluster.records.map(({ name, database, scale, configNames }) => [name, database, scale, configNames]),
      [['store', undefined, { web: 3, jobs: 4 }, ['SECRET_KEY', 'SITE_URL', 'TOKEN']]],
    );
    assert.equal(cluster.running('store')?.env['TOKEN'], 'typed');
    assert.deepEqual(askedIn(await computer.deploy()), []);
  });

  it('deploys a folder with only a Compose file, and remembers it', async (t) => {
    const compose = 'services:\n  feeds: { image: team/feeds, ports: ["80:8080"] }';
    const { cluster, computer } = await open(t, { 'docker-compose.yml': compose });
    await computer.deploy('', answering('Deploy'));

    assert.deepEqual(askedIn(await computer.deploy()), []);

    assert.deepEqual([cluster.running('shop')?.code, cluster.running('shop')?.env['PORT']], ['team/feeds', '8080']);
    assert.deepEqual(readdirSync(computer.folder), ['.git', 'deis.jsonc', 'docker-compose.yml']);
    computer.write({ Dockerfile });
    assert.match(textOf(await computer.push('shop'), 'error'), /names an image for shop, so a push has nothing/);
  });

  it('shows the Dockerfile, and writes it only after the confirmation, or for editing', async (t) => {
    const { cluster, computer } = await open(t, { 'index.html': '' });
    assert.match(textOf(await computer.deploy(), 'document'), /FROM nginx/);
    assert.deepEqual(readdirSync(computer.folder), ['.git', 'index.html']);

    await computer.deploy('', answering('Write a Dockerfile', 'Write and Edit'));

    assert.deepEqual([existsSync(path.join(computer.folder, 'Dockerfile')), cluster.records], [true, []]);
  });

  it('adds no database if a build fails, and Deploy Again asks nothing twice', async (t) => {
    const { cluster, computer } = await open(t, { ...PROJECT, [BROKEN]: '' });
    const first = answering('Deploy Without', 'typed');
    function mendThenRetry(shown: Shown): string | undefined {
      if (shown.kind !== 'error') return first(shown);
      assert.deepEqual([cluster.record('shop').database, cluster.running('shop-api')], [undefined, undefined]);
      computer.remove(BROKEN);
      return 'Deploy Again';
    }

    const shown = await computer.deploy('', mendThenRetry, /is running/);

    assert.deepEqual(
      askedIn(shown).map(({ kind }) => kind),
      ['list', 'input', 'error'],
    );
    assert.deepEqual(
      [cluster.running('shop')?.env['TOKEN'], cluster.record('shop').scale],
      ['typed', { web: 3, jobs: 1 }],
    );
    assert.notEqual(cluster.record('shop').database, undefined);
  });

  it("names what can't work first, and gives a program nothing of it", async (t) => {
    const compose = 'services:\n  web: { build: ., depends_on: [db] }\n  db: { image: mysql }';
    const { cluster, computer, program } = await open(t, { Dockerfile, 'compose.yaml': compose });

    assert.match(choicesIn(await computer.deploy()), /Deploy Anyway.*db \(mysql\) can't run here/);
    await assert.rejects(program(), /Nothing was created\. The service db/);
    assert.deepEqual(cluster.records, []);
  });

  it('is given to a program without values, which can apply it again after a failure', async (t) => {
    const { cluster, computer, program } = await open(t, PROJECT);
    const plan = (await computer.call(showPlan, { folder: computer.folder })) as Plan;
    assert.deepEqual([plan.app, plan.missing, plan.refusals], ['shop', ['TOKEN'], []]);
    assert.doesNotMatch(JSON.stringify(plan), /secret-|localhost:|\/v1/);
    await assert.rejects(program(), /required values are missing: TOKEN\./);
    await assert.rejects(program({ plan: true, port: 80 }), /"plan" can only/);
    assert.deepEqual(cluster.records, []);

    await computer.core.apps.create('one', 'shop', CONTEXT);
    await computer.setConfig('shop', { TOKEN: 'mine', SITE_URL: 'mine' });
    cluster.refuseOnce('setConfig', 'shop-api');
    await assert.rejects(program());
    const { SECRET_KEY } = await computer.readConfig('shop');
    assert.deepEqual(
      [cluster.record('shop-api').settings?.isPrivate, cluster.record('shop').database],
      [true, undefined],
    );
    cluster.refuseOnce('prepareArchive', 'shop');
    await assert.rejects(program());
    await program();

    const { TOKEN, SITE_URL, COLOUR, ...shop } = await computer.readConfig('shop');
    assert.deepEqual([TOKEN, SITE_URL, COLOUR], ['mine', 'mine', undefined]);
    assert.deepEqual([shop['SECRET_KEY'], cluster.running('shop-api')?.env['SECRET_KEY']], [SECRET_KEY, SECRET_KEY]);
  });

  it('does not deploy a private app until its plan is finished', async (t) => {
    const { cluster, computer, program } = await open(t, { Dockerfile });
    await computer.deploy('', answering('Deploy'));
    computer.write(PROJECT);
    await computer.core.apps.create('one', 'shop-api', CONTEXT);

    await program();

    assert.deepEqual([cluster.record('shop').releases.length, cluster.running('shop-api')], [2, undefined]);
  });

  it('asks for the key of a database that was kept, and does not offer to deploy without a .env that the build gets', async (t) => {
    const { computer, program } = await open(t, {
      Dockerfile: `${Dockerfile}COPY . .`,
      'package.json': '{"dependencies":{"pg":"8"}}',
      '.env': 'SECRET_KEY=old',
    });
    computer.core.keptData.push('shop');

    const choices = choicesIn(await computer.deploy());

    assert.match(choices, /Deploy with \.env.*Ask for SECRET_KEY, because existing data/);
    assert.doesNotMatch(choices, /Without \.env/);
    await assert.rejects(program(), /required values are missing: SECRET_KEY/);
  });

  it('is left out for a program that does not pass "plan"', async (t) => {
    const { cluster, program } = await open(t, PROJECT);

    await program({});

    assert.deepEqual(
      cluster.records.map(({ name, configNames, database }) => [name, configNames, database]),
      [['shop', [], undefined]],
    );
  });
});

describe('A first deploy over HTTP', () => {
  const withCookie = (secure: string) => ({ Dockerfile, 'app.js': `session({ cookie: { secure: ${secure} } });` });

  for (const writesAppFile of [true, false])
    it(`names a cookie that is secure in production, and offers HTTPS, ${writesAppFile ? 'with' : 'without'} deis.jsonc`, async (t) => {
      const { computer } = await open(t, withCookie("process.env.NODE_ENV === 'production'"));
      computer.writesAppFile = writesAppFile;
      const shown = await computer.deploy('', answering('Deploy'));
      assert.match(textOf(shown), /app\.js:1 asks for a secure cookie|deis\.jsonc has "https"/);
      assert.match(textOf(shown), /is running at .* logins may work only over HTTPS/);
      assert.match(choicesIn(shown), /Enable HTTPS…/);
    });

  it('says nothing about a cookie that is not secure', async (t) => {
    const { computer } = await open(t, withCookie('false'));
    const shown = await computer.deploy('', answering('Deploy'));
    assert.match(textOf(shown), /is running at/);
    assert.doesNotMatch(textOf(shown), /HTTPS/);
  });
});
