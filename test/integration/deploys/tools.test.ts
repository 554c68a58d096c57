import assert from 'node:assert/strict';
import { readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { describe, it } from 'node:test';
import { AgentError } from '../../../src/agent/errors';
import { appSettings } from '../../../src/ui/apps/appSettings';
import { draftIn, openEditor, openEditorOn } from './codingAgent';
import { answering, CLUSTER, CONTEXT, textOf } from './computer';
import { BROKEN } from './memoryCluster';
import { deployWithSql, PHONE, USERS, WAYS } from './sqlSite';

const Dockerfile = 'FROM base\nEXPOSE 80\nCMD ["serve"]';
const NODE_APP = {
  'package.json': JSON.stringify({ scripts: { start: 'node server.js' }, dependencies: { express: '5', pg: '8' } }),
  'server.js': 'new Pool({ connectionString: process.env.DATABASE_URL }); app.listen(process.env.PORT);',
};
const fileWith = (site: object): Record<string, string> => ({ 'deis.jsonc': JSON.stringify({ apps: { site } }) });

it('The tools for coding agents deploy, configure, roll back and scale an app', async (t) => {
  const { cluster, computer, useTool } = await openEditor(t, { Dockerfile, code: 'old' });
  await computer.deploy('', answering('Deploy'));

  computer.write({ code: 'new', [BROKEN]: '' });
  assert.match((await useTool('deis_deploy')).text, /^Error: It failed[^]*The build has failed/);
  computer.remove(BROKEN);
  assert.match((await useTool('deis_deploy')).text, /^shop v2 is running at/);
  await useTool('deis_setValues', { values: { TOKEN: 'two\nlines' } });
  assert.equal(cluster.running('shop')?.env['TOKEN'], 'two\nlines');
  await useTool('deis_rollBack', { release: 1 });
  assert.equal(cluster.running('shop')?.code, 'old');
  await useTool('deis_scale', { processes: { web: 1 } });
  assert.deepEqual(cluster.record('shop').scale, { web: 1 });
});

it('A deploy that adds a shared folder names the image whose files it gets', async (t) => {
  const { cluster, computer, useTool } = await openEditor(t, { Dockerfile, ...fileWith({}) });
  await useTool('deis_deploy');
  const isNewImage: boolean[] = [];
  t.mock.method(computer.core.apps.folders, 'add', async (_: string, { prepared = '' }) => {
    isNewImage.push(prepared === cluster.record('shop').prepared?.id);
    return { warnings: [] };
  });
  computer.write({ code: 'new', ...fileWith({ uploads: '/data' }) });
  await useTool('deis_deploy');
  assert.deepEqual(isNewImage, [true]);
});

it('A log keeps the plain values of deis.jsonc, and hides the others', async (t) => {
  const { computer, useTool } = await openEditor(t, { Dockerfile, ...fileWith({ env: { SHOP: 'bakery' } }) });
  await useTool('deis_deploy');
  await computer.setConfig('shop', { COLOUR: 'teal' });
  t.mock.method(computer.core.apps, 'readLogs', async () => '2026-01-02T03:04:05Z web.1 v1: bakery in teal\n');
  assert.match((await useTool('deis_logs')).text, /v1: bakery in \[hidden\]/);
});

it('deis_status says why visitors are turned away and workers stand still, without the password', async (t) => {
  const { cluster, computer, useTool } = await openEditor(t, { Dockerfile });
  await computer.deploy('', answering('Deploy'));
  await computer.call(appSettings, { app: 'shop', password: true, jobs: false });
  const password = cluster.record('shop').modes?.password?.text ?? assert.fail();
  for (const input of [{}, { app: undefined }]) {
    const { text } = await useTool('deis_status', input);
    assert.match(text, /password, jobs off/);
    assert.ok(!text.includes(password));
  }
});

describe('deis_plan', () => {
  for (const [writesAppFile, way] of WAYS)
    it(`says that new SQL files need an order, and deis_deploy builds nothing without one, ${way}`, async (t) => {
      const { cluster, computer, applied } = await deployWithSql(t, USERS, writesAppFile);
      const { useTool } = await openEditorOn(t, computer);
      computer.write(PHONE);
      assert.match((await useTool('deis_plan')).text, /"sql": "apply"[^]*has not got migrations\/002_phone\.sql/);
      const { builds } = cluster;
      assert.match((await useTool('deis_deploy')).text, /^Error: Nothing was changed[^]*"sql": "apply"/);
      assert.equal(cluster.builds, builds);
      assert.match((await useTool('deis_deploy', { sql: 'apply' })).confirmation, /002.{1,2}phone/);
      assert.deepEqual(applied, ['002_phone.sql']);
      assert.match((await useTool('deis_plan')).text, /Call deisDeploy to carry it out/);
    });

  it('gives drafts and writes nothing, and checks a file without a cluster', async (t) => {
    const files = { ...NODE_APP, '.env': 'NODE_ENV=production\nDB_NAME=site\nDB_PASSWORD=database' };
    const { computer, useTool } = await openEditor(t, files, { hasCluster: false });
    const { text } = await useTool('deis_plan');
    assert.deepEqual(readdirSync(computer.folder).sort(), ['.env', '.git', 'package.json', 'server.js']);
    assert.match(draftIn(text, 'Dockerfile'), /^FROM node[^]*NODE_ENV=production/m);
    assert.match(draftIn(text, '.dockerignore'), /\.env/);
    assert.match(draftIn(text, 'deis.jsonc'), /"site": \{[^]*"database": true/);

    computer.write({ 'deis.jsonc': draftIn(text, 'deis.jsonc') });
    const checked = (await useTool('deis_plan')).text;
    assert.match(checked, /deis\.jsonc is valid/);
    assert.equal(draftIn(checked, 'Dockerfile'), draftIn(text, 'Dockerfile'));
    computer.write(fileWith({ port: '3000' }));
    assert.match((await useTool('deis_plan')).text, /whole number.*without quotes/);
    computer.write(fileWith({ databse: true }));
    assert.match((await useTool('deis_plan')).text, /^Error: No plan[^]*mistake in line 1.*"databse"/);
  });

  it('says so if the app gets another version of Node than it asks for', async (t) => {
    const manifest = { scripts: { start: 'node server.js' }, engines: { node: '11.x' } };
    const { useTool } = await openEditor(t, { 'package.json': JSON.stringify(manifest), 'server.js': '' });
    assert.match((await useTool('deis_plan')).text, /No version of Node .* so the app gets 24/);
  });

  it('drafts what runs without a file, and a deploy of that draft makes no new app', async (t) => {
    const compose = 'services:\n  web:\n    build: .\n    ports: ["80:80"]\n  jobs:\n    build: jobs\n';
    const files = { Dockerfile, 'jobs/Dockerfile': Dockerfile, 'compose.yaml': compose };
    const { cluster, computer, useTool } = await openEditor(t, files);
    const { confirmation } = await useTool('deis_deploy');
    assert.match(confirmation, /shop: Deploy it .* It is public[^]*shop-jobs: Give it no address of its own/);
    const { text } = await useTool('deis_plan');
    assert.match(text, /shop runs without a deis\.jsonc.*Keep the keys/);

    computer.write({ 'deis.jsonc': draftIn(text, 'deis.jsonc') });
    assert.match((await useTool('deis_deploy')).text, /is running at/);
    assert.deepEqual(cluster.records.map(({ name }) => name).sort(), ['shop', 'shop-jobs']);
  });
});

it('deis_deploy hides the values of the .env files, and deis_plan shows no plan if it cannot read one', async (t) => {
  const files = {
    Dockerfile,
    '.dockerignore': '*.env',
    '.env': 'KEY=first-secret',
    '.envs/.production/.django': 'KEY=other-token',
  };
  const { cluster, computer, useTool } = await openEditor(t, files);
  cluster.before('prepareArchive', () =>
    Promise.reject(new AgentError('buildFailed', 'It ended.', ['got first-secret, other-token'])),
  );
  assert.match((await useTool('deis_deploy')).text, /got \[hidden\], \[hidden\]/);
  writeFileSync(path.join(computer.home, 'outside'), '');
  symlinkSync(path.join(computer.home, 'outside'), path.join(computer.folder, 'unreadable.env'));
  assert.match((await useTool('deis_plan')).text, /^Error: [^<]*All output is withheld[^<]*$/);
});

it('deis_deploy names the address for logins, even if a value has it', async (t) => {
  const site = { https: true, env: { ORIGIN: '${{site.url}}' } };
  const { computer, useTool } = await openEditor(t, { Dockerfile, ...fileWith(site) });
  const { runner } = computer.core;
  const open = runner.open.bind(runner);
  const local = { appPort: () => 20_000, front: { isCurrent: async () => true } };
  t.mock.method(runner, 'open', async (...given: Parameters<typeof open>) => {
    const run = await open(...given);
    return { ...run, provider: { ...run.provider, computer: local } };
  });
  assert.match((await useTool('deis_deploy')).text, /^shop v1 is running at https:\/\/shop\.localhost:20000/);
});

it('A draft hides short and ordinary passwords of the app, and keeps the same word elsewhere', async (t) => {
  const values = '{ ADMIN_PW: Hunter-22, DOOR_PIN: "482", MAIL_PASSPHRASE: site, THEME: dark }';
  const compose = `services:\n  web:\n    build: .\n    ports: ["80:80"]\n    environment: ${values}\n`;
  const { useTool } = await openEditor(t, { Dockerfile, 'compose.yaml': compose });
  await useTool('deis_deploy');
  const draft = draftIn((await useTool('deis_plan')).text, 'deis.jsonc');
  assert.doesNotMatch(draft, /Hunter|482|: "site"/);
  assert.match(draft, /"site": \{[^]*"THEME": "dark"/);
});

it('The plan and the confirmation of a file name its likely mistakes, and the lines of a Procfile that run', async (t) => {
  const { useTool } = await openEditor(t, {
    Dockerfile,
    Procfile: 'web: replaced\nrelease: reset-all\nworker: work\nclock: unlisted\n',
    ...fileWith({ env: { ORIGIN: '${site.url}' }, processes: { web: { command: 'serve' }, worker: {} } }),
  });
  for (const text of [(await useTool('deis_plan')).text, (await useTool('deis_deploy')).confirmation]) {
    assert.match(text, /ORIGIN has a text that is almost a reference[^]*"reset-all"[^]*"work"/);
    assert.doesNotMatch(text, /replaced|unlisted/);
  }
});

it('The plan says that a secret of an app with data is asked for, and an empty answer generates it', async (t) => {
  const { cluster, computer, useTool } = await openEditor(t, { Dockerfile, ...fileWith({ database: true }) });
  await computer.core.apps.create(CLUSTER, 'shop', CONTEXT);
  await computer.core.databases.add(CLUSTER, 'shop');
  computer.write(fileWith({ database: true, env: { SECRET_KEY: { generate: true } } }));

  assert.match((await useTool('deis_plan', {}, answering())).text, /Ask for SECRET_KEY.*An empty answer generates/);
  assert.match((await useTool('deis_deploy', {}, answering())).text, /entered no value for SECRET_KEY/);
  assert.match((await useTool('deis_deploy', {}, answering(''))).text, /is running/);
  assert.match(cluster.running('shop')?.env['SECRET_KEY'] ?? '', /^[\da-f]{64}$/);
});

it('The plan says that the new init of a running app may not run', async (t) => {
  const { computer, useTool } = await openEditor(t, { Dockerfile, ...fileWith({ database: true }) });
  await useTool('deis_deploy');
  computer.write({ 'init.sql': 'CREATE TABLE a ();', ...fileWith({ database: true, init: { sql: ['init.sql'] } }) });
  assert.match((await useTool('deis_plan')).text, /Apply "init\.sql" if its database is empty\. .*any table/);
});

it('deis_logs and a failed deploy show the exception of a Java app, and not only its frames', async (t) => {
  const { cluster, computer, useTool } = await openEditor(t, { Dockerfile });
  await useTool('deis_deploy');
  const trace = readFileSync('test/fixtures/failures/processes/spring-refused.txt', 'utf8').split('\n');
  const log = trace.map((text) => `2026-01-02T03:04:05Z web.1 v1: ${text}`);
  t.mock.method(computer.core.apps, 'readLogs', async (_id: string, _app: string, count: number) =>
    log.slice(-count).join('\n'),
  );
  cluster.before('prepareArchive', () => Promise.reject(new AgentError('buildFailed', 'It ended.', trace)));
  for (const tool of ['deis_logs', 'deis_deploy'])
    assert.match((await useTool(tool)).text, /Application run failed[^]*frames are left out[^]*ConnectException/);
});

it('The skill, the descriptions and the results name the tools as the chat shows them to a model', () => {
  const { contributes } = JSON.parse(readFileSync('package.json', 'utf8')) as {
    contributes: { languageModelTools: { name: string; toolReferenceName: string }[] };
  };
  const tools = contributes.languageModelTools;
  const texts = [
    readFileSync('media/skills/deis-deploy/SKILL.md', 'utf8').replace(/^If you lack [^.]*\./m, ''),
    JSON.stringify(tools.map((tool) => ({ ...tool, name: '' }))),
    ...readdirSync('src/ui/tools').map((file) =>
      readFileSync(`src/ui/tools/${file}`, 'utf8').replaceAll(/^(?:\/\*\*| {2}deis_\w+:).*/gm, ''),
    ),
  ];
  const named = new Set(texts.join('\n').match(/\bdeis(?:_\w+|[A-Z]\w+)/g));
  assert.deepEqual(named, new Set(tools.map(({ toolReferenceName }) => toolReferenceName)));
});

describe('deis_deploy with a value that the file asks for', () => {
  const SECRET = 'typed-into-the-box';
  const env = { STRIPE_KEY: { ask: true }, SENTRY_DSN: { ask: true, optional: true } };
  const files = { Dockerfile, ...fileWith({ env, release: 'migrate --all' }) };

  it('asks the user of a chat, after a confirmation that shows what becomes public and what runs', async (t) => {
    const { cluster, useTool } = await openEditor(t, files);
    const { text, confirmation, shown } = await useTool('deis_deploy', {}, answering(SECRET));
    assert.match(confirmation, /It is public[^]*Run "migrate --all" before each release/);
    assert.match(textOf(shown, 'input'), /^STRIPE_KEY for shop on one [^\n]*$/);
    assert.match(text, /^shop v\d is running/);
    assert.equal(cluster.running('shop')?.env['STRIPE_KEY'], SECRET);
  });

  it('asks for each app, although two of them have the same name', async (t) => {
    const app = { env: { MONGO_URI: { ask: true } } };
    const file = JSON.stringify({ apps: { site: app, blog: { ...app, folder: 'blog' } } });
    const { computer, useTool } = await openEditor(t, {
      Dockerfile,
      'blog/Dockerfile': Dockerfile,
      'deis.jsonc': file,
    });
    await useTool('deis_deploy', {}, ({ text }) => (text.includes('shop-blog') ? 'of-blog' : 'of-shop'));
    assert.deepEqual(await computer.readConfig('shop'), { MONGO_URI: 'of-shop' });
    assert.deepEqual(await computer.readConfig('shop-blog'), { MONGO_URI: 'of-blog' });
  });

  for (const [which, file, filler, expected] of [
    ['deep in the folder', 'a/b/c/d/e/f/.env', '', /got \[hidden\]/],
    ['too large to read', '.env', '#'.repeat(1_100_000), /All output is withheld/],
  ] as const)
    it(`shows no value of a .env file that is ${which}`, async (t) => {
      const { cluster, useTool } = await openEditor(t, {
        Dockerfile,
        ...fileWith({}),
        [file]: `A=${SECRET}\n${filler}`,
      });
      cluster.before('prepareArchive', () =>
        Promise.reject(new AgentError('buildFailed', 'It ended.', [`got ${SECRET}`])),
      );
      const { text } = await useTool('deis_deploy');
      assert.match(text, expected);
      assert.ok(!text.includes(SECRET));
    });

  it('stops without an answer, and opens no box outside a chat', async (t) => {
    const { cluster, useTool } = await openEditor(t, files);
    for (const user of [answering(), answering('')])
      assert.match(
        (await useTool('deis_deploy', {}, user)).text,
        /^Error: [^]*entered no value for STRIPE_KEY.*Never ask for it in the chat/,
      );
    const { text, shown } = await useTool('deis_deploy');
    assert.match(text, /^Error: Nothing was changed\. It needs STRIPE_KEY first/);
    assert.deepEqual([shown, cluster.records], [[], []]);
  });

  it('hides the value in the error of a deploy that has not stored it', async (t) => {
    const { cluster, computer, useTool } = await openEditor(t, { Dockerfile });
    await computer.deploy('', answering('Deploy'));
    computer.write(fileWith({ env }));
    cluster.before('prepareArchive', () =>
      Promise.reject(new AgentError('buildFailed', 'It ended.', [`bad key ${SECRET}`])),
    );
    const { text } = await useTool('deis_deploy', {}, answering(SECRET));
    assert.match(text, /^Error: [^]*bad key \[hidden\]/);
    assert.deepEqual(await computer.readConfig('shop'), {});
  });

  it('asks for nothing if the deploy is refused anyway', async (t) => {
    const { computer, useTool } = await openEditor(t, { Dockerfile, ...fileWith({ env, database: true }) });
    computer.core.keptData.push('shop');
    computer.core.databases.plan = async (_, app) => ({ app, additional: [], existing: 'kept' });
    const { text, shown } = await useTool('deis_deploy', {}, answering(SECRET));
    assert.match(text, /^Error: Nothing was changed/);
    assert.match((await useTool('deis_plan')).text, /^(?!.*carry it out)[^]*has kept the data of an earlier app/);
    assert.equal(textOf(shown, 'input'), '');
  });
});
