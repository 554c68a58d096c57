import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { swarmApps } from '../../../src/platforms/swarm/apps/swarmApps';
import type { Plan } from '../../../src/ui/tools/folderPlan';
import { apiCallerQuestions } from '../../../src/core/deploy/flow/apiCallerQuestions';
import { deployApp } from '../../../src/ui/deploy/deploy';
import { showPlan } from '../../../src/ui/deploy/forApiCaller';
import { answering, askedIn, Computer, CONTEXT, textOf, type Files, type Shown, type User } from '../deploys/computer';
import { BROKEN, MemoryCluster } from '../deploys/memoryCluster';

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

/** This user never sees the button that sends .env, which would be the first. */
const withoutEnv =
  (user: User): User =>
  (shown) =>
    user({ ...shown, choices: shown.choices.filter((choice) => !choice.endsWith('.env')) });

const fileOf = ({ folder }: Computer): string => readFileSync(path.join(folder, 'deis.jsonc'), 'utf8');

const choicesIn = (shown: readonly Shown[]): string => shown.flatMap(({ choices }) => choices).join();

describe("The plan before an app's first release", () => {
  it('sets up a Compose project with one confirmation, and the next deploy asks nothing', async (t) => {
    const { cluster, computer } = await open(t, PROJECT);
    await computer.deploy();
    assert.deepEqual([cluster.records, readdirSync(computer.folder).includes('deis.jsonc')], [[], false]);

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

  it('lets the user change the name, and asks for a required value instead of sending .env', async (t) => {
    const { cluster, computer } = await open(t, PROJECT);

    const shown = await computer.deploy('', withoutEnv(answering('Change Name', 'store', 'Deploy', 'typed')));

    assert.match(textOf(shown, 'input'), /TOKEN for store The project has no usable value for it\./);
    assert.deepEqual(
      cluster.records.map(({ name }) => name),
      ['store', 'store-api'],
    );
    const { TOKEN, COLOUR } = await computer.readConfig('store');
    assert.deepEqual([TOKEN, COLOUR], ['typed', undefined]);
    assert.deepEqual(askedIn(await computer.deploy()), []);
  });

  it('deploys what the user has changed after Edit as File', async (t) => {
    const { cluster, computer } = await open(t, PROJECT);
    await computer.deploy('', answering('Edit as File'));
    assert.deepEqual(cluster.records, []);
    computer.write({ 'deis.jsonc': fileOf(computer).replace('"command": "work hard"', '"count": 4, $&') });

    await computer.deploy('', answering('Deploy with .env'));

    assert.deepEqual(cluster.record('shop').scale, { web: 3, jobs: 4 });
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

    await computer.deploy('', answering('Edit as File'));

    assert.deepEqual(readdirSync(computer.folder), ['.dockerignore', '.git', 'Dockerfile', 'deis.jsonc', 'index.html']);
    assert.deepEqual(cluster.records, []);
  });

  it('writes nothing if the user cancels the new cluster', async (t) => {
    const { computer } = await open(t, { 'index.html': '' });
    const display = { step: (_: string, work: (context: typeof CONTEXT) => unknown) => work(CONTEXT) };
    const questions = {
      confirmDraft: async () => ({ choice: 'accepted', values: new Map(), isSaved: true }),
      createCluster: () => Promise.reject(new Error('Cancelled')),
    };
    const request = {
      isWholeFolder: true,
      cluster: undefined,
      app: 'shop',
      source: { kind: 'docker', folder: computer.folder },
    } as const;

    await assert.rejects(computer.core.deploys.run(request, { display, questions } as never), /Cancelled/);

    assert.deepEqual(readdirSync(computer.folder), ['.git', 'index.html']);
  });

  it('asks which Dockerfile to write for a folder with two kinds of app', async (t) => {
    const { computer } = await open(t, {
      'package.json': '{ "scripts": { "start": "node a.js" } }',
      'a.js': '',
      'go.mod': 'module shop',
      'main.go': 'package main\nfunc main() {}',
    });
    for (const [kind, image] of Object.entries({ Go: /FROM golang/, Node: /FROM node/ }))
      assert.match(textOf(await computer.deploy('', answering(kind)), 'document'), image);
  });

  it('writes the port that the user has entered into the file', async (t) => {
    const { cluster, computer } = await open(t, { Dockerfile: 'FROM busybox\nCMD ["serve"]\n' });
    await computer.deploy('', answering('Deploy', '7000'));

    assert.match(fileOf(computer), /"port": 7000/);
    assert.equal(cluster.running('shop')?.env['PORT'], '7000');
  });

  it('adds no database if a build fails, and Deploy Again asks nothing twice', async (t) => {
    const { cluster, computer } = await open(t, { ...PROJECT, [BROKEN]: '' });
    const first = withoutEnv(answering('Deploy', 'typed'));
    function mendThenRetry(shown: Shown): string | undefined {
      if (shown.kind !== 'error') return first(shown);
      assert.deepEqual([cluster.record('shop').database, cluster.running('shop-api')], [undefined, undefined]);
      computer.remove(BROKEN);
      return 'Deploy Again';
    }

    const shown = await computer.deploy('', mendThenRetry, /is running/);

    assert.deepEqual(
      askedIn(shown).map(({ kind }) => kind),
      ['dialog', 'input', 'error'],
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

    const [{ text, choices } = assert.fail()] = askedIn(await computer.deploy());
    assert.match(text, /with this plan\?\nWon't work: The service db \(mysql\) can't run here/);
    assert.deepEqual(choices, ['Ask Coding Agent', 'Deploy Anyway', 'Edit as File', 'Change Name…']);
    assert.match(JSON.stringify(await computer.call(showPlan, { folder: computer.folder })), /"refusals":.*mysql/);
    await assert.rejects(program(), /Nothing was created\. The service db/);
    assert.deepEqual(cluster.records, []);
  });

  it("can only be edited if deis.jsonc can't say it", async (t) => {
    const compose = `services: { web: { build: ., ports: [80], environment: { TEXT: ${'a'.repeat(40_000)} } } }`;
    const { computer, program } = await open(t, { Dockerfile, 'compose.yaml': compose });

    const [{ text, choices } = assert.fail()] = askedIn(await computer.deploy());
    assert.match(text, /can't be deployed with this plan.*The drafted file has a mistake/s);
    assert.deepEqual(choices, ['Edit as File', 'Ask Coding Agent']);
    await assert.rejects(program(), /Nothing was created\. The drafted file has a mistake/);
  });

  it('refuses a program the loss of a volume where a shared folder needs a bucket', async (t) => {
    const compose = 'services: { web: { build: ., ports: [80], volumes: ["uploads:/app/uploads"] } }';
    const { cluster, computer } = await open(t, { Dockerfile, 'compose.yaml': compose });
    const display = { step: (_: string, work: (context: typeof CONTEXT) => unknown) => work(CONTEXT) } as never;
    const { core, folder } = computer;
    const source = { kind: 'docker', folder } as const;
    const request = {
      isWholeFolder: true,
      cluster: core.snapshot() as never,
      app: 'shop',
      source,
      lacksBucket: true,
    } as const;

    const deployed = core.deploys.run(request, {
      display,
      questions: apiCallerQuestions(core.databases as never, display),
    });

    await assert.rejects(deployed, /Nothing was created\. The files in \/app\/uploads would be lost/);
    assert.deepEqual(cluster.records, []);
  });

  it('is given to a program without the values of .env, which can apply it again after a failure', async (t) => {
    const { cluster, computer, program } = await open(t, PROJECT);
    const plan = (await computer.call(showPlan, { folder: computer.folder })) as Plan;
    assert.deepEqual([plan.app, plan.missing, plan.refusals], ['shop', ['TOKEN'], []]);
    assert.doesNotMatch(JSON.stringify(plan), /secret-|localhost:/);
    await assert.rejects(program(), /required variables are missing: TOKEN\./);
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

  it('asks for the key of a database that was kept, and offers the one of .env', async (t) => {
    const { computer, program } = await open(t, {
      Dockerfile: `${Dockerfile}COPY . .`,
      'package.json': '{"dependencies":{"pg":"8"}}',
      '.env': 'SECRET_KEY=old',
    });
    computer.core.keptData.push('shop');

    const shown = await computer.deploy('', withoutEnv(answering('Deploy')));

    assert.match(choicesIn(shown), /^Deploy with \.env,Deploy,/);
    assert.match(textOf(shown, 'input'), /SECRET_KEY for shop shop has a database already/);
    await assert.rejects(program(), /required variables are missing: SECRET_KEY/);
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

describe('A first deploy with .env', () => {
  const PG = { Dockerfile, 'package.json': '{"dependencies":{"pg":"8"}}' };
  const OUTSIDE = 'postgres://me:mine@db.example.net/shop';

  for (const [answer, isOwn] of Object.entries({ 'A New One': false, 'My Own Server': true }))
    it(`uses the database that the owner has chosen with "${answer}"`, async (t) => {
      const { cluster, computer } = await open(t, { ...PG, '.env': `DATABASE_URL=${OUTSIDE}\nCOLOUR=red` });

      await computer.deploy('', answering(answer, 'Deploy with .env'));

      assert.equal(cluster.running('shop')?.env['DATABASE_URL'] === OUTSIDE, isOwn);
      assert.equal(cluster.record('shop').database === undefined, isOwn);
      assert.doesNotMatch(fileOf(computer), /mine|example\.net|red/);
    });

  it('sends a value that beats the draft, and then asks before a script that would reach that server', async (t) => {
    const { cluster, computer } = await open(t, {
      ...PG,
      Dockerfile: `${Dockerfile}COPY . .`,
      '.dockerignore': '.env',
      '.env': 'DB_HOST=localhost\nOLD_DB_HOST=old.example.net',
      'db/init.js':
        'const pool = new Pool({ host: process.env.OLD_DB_HOST });\npool.query(`DROP TABLE IF EXISTS a; CREATE TABLE a (id int);\n`);\n',
    });

    const shown = await computer.deploy('', answering('Deploy with .env', "Don't Run It"));

    assert.match(textOf(shown, 'list'), /Run "node db\/init.js"/);
    assert.equal(cluster.running('shop')?.env['OLD_DB_HOST'], 'old.example.net');
    assert.match(fileOf(computer), /\/\/ "init"[^]*"OLD_DB_HOST": \{ "ask": true/);
  });

  it("sends what Compose takes from another file, with the cluster's addresses", async (t) => {
    const { computer } = await open(t, {
      ...PROJECT,
      'compose.yaml': PROJECT['compose.yaml'].replace('build: .\n', 'build: .\n    env_file: web.env\n'),
      'web.env': "HOOK=http://api:3000/hook\nTEXT='${{api.url}}'",
    });

    await computer.deploy('', answering('Deploy with .env'));

    const { HOOK, TEXT } = await computer.readConfig('shop');
    assert.deepEqual([HOOK, TEXT], ['http://shop-api.internal:3000/hook', '${{api.url}}']);
  });

  it('gives the app the values of a Compose file that git ignores, but keeps them out of the file', async (t) => {
    const compose = 'services: { web: { build: ., ports: [80], environment: { REGION: hidden-1 } } }';
    const { cluster, computer } = await open(t, { Dockerfile, 'compose.yaml': compose, '.gitignore': 'compose.yaml' });

    assert.equal(askedIn(await computer.deploy('', answering('Deploy'))).length, 1);

    assert.equal(cluster.running('shop')?.env['REGION'], 'hidden-1');
    assert.match(fileOf(computer), /"REGION": \{ "ask": true/);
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

  it('names the missing certificate if HTTPS is on', async (t) => {
    const { computer } = await open(t, withCookie('true'));
    const readDetails = swarmApps.readDetails.bind(swarmApps);
    t.mock.method(swarmApps, 'readDetails', async (...given: Parameters<typeof readDetails>) => ({
      ...(await readDetails(...given)),
      certificates: [{ domain: 'shop.example.com', state: 'failed', hasSharedQuota: false }],
    }));
    const shown = await computer.deploy('', answering('Deploy'));
    assert.match(textOf(shown), /logins may work only over HTTPS.* no certificate yet/);
    assert.doesNotMatch(textOf(shown) + choicesIn(shown), /Enable HTTPS/);
  });

  it('says nothing about a cookie that is not secure', async (t) => {
    const { computer } = await open(t, withCookie('false'));
    const shown = await computer.deploy('', answering('Deploy'));
    assert.match(textOf(shown), /is running at/);
    assert.doesNotMatch(textOf(shown), /HTTPS/);
  });
});
