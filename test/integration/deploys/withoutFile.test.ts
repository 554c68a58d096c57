/** What a running app without a deis.jsonc is told that it does not get, and how Write deis.jsonc ends that. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import * as v from 'valibot';
import { settingsOf, updateApp } from '../../../src/agent/cluster/appRecord';
import { parseAppFile } from '../../../src/core/deploy/file/parse';
import { showPlan } from '../../../src/ui/deploy/forApiCaller';
import { writeAppFile } from '../../../src/ui/deploy/writeAppFile';
import { ObservedCluster } from '../promise/observedCluster';
import { answering, CONTEXT, textOf, type Files } from './computer';
import { Dockerfile } from './declaredSite';
import type { MemoryCluster } from './memoryCluster';

const compose = (...services: string[]): Files => ({ 'compose.yaml': ['services:', ...services].join('\n  ') });
const WEB = 'web: { build: ., ports: [80], environment: { SIGNUPS: open } }';
const SITE = { Dockerfile, 'api/Dockerfile': Dockerfile, ...compose(WEB, 'api: { build: api, expose: [80] }') };
const WITH_SQL = {
  Dockerfile,
  'package.json': '{ "dependencies": { "pg": "8" } }',
  'migrations/001_users.sql': 'CREATE TABLE users (id int);',
};
const OF_COMPOSE = /shop has no deis\.jsonc.*Changes in its Compose file.*not applied.*Write deis\.jsonc/;
const OF_SQL = /shop has no deis\.jsonc that says where its SQL files are.*Write deis\.jsonc/;

async function deployed(t: TestContext, files: Files) {
  const observed = await ObservedCluster.start(t);
  const computer = observed.addComputer(files);
  assert.equal(textOf(await computer.deployAsApiCaller('shop'), 'error'), '');
  const read = (): string => readFileSync(path.join(computer.folder, 'deis.jsonc'), 'utf8');
  async function writeFile(): Promise<string> {
    await computer.call(writeAppFile, { app: 'shop', folder: computer.folder });
    return read();
  }
  /** All that a program, a program without the plan, a push and the window say. */
  const deployInEachWay = async (): Promise<string[]> => [
    textOf(await computer.deployAsApiCaller('shop')),
    textOf(await computer.deployAsApiCaller('shop', '', {})),
    textOf(await computer.push('shop')),
    textOf(await computer.deployFromRow('shop', answering('Deploy Only the Code'))),
  ];
  return { cluster: observed.memory, computer, read, writeFile, deployInEachWay };
}

interface Recorded {
  origin?: unknown;
  pulled?: unknown;
  record?: { fields: Record<string, string> };
}

function editReleases({ nodes }: MemoryCluster, edit: (build: Recorded) => void): void {
  for (const { Spec } of nodes.swarm.configs.rows) {
    const data = JSON.parse(Buffer.from(Spec['Data'] as string, 'base64').toString()) as { build?: Recorded };
    if (data.build === undefined) continue;
    edit(data.build);
    Object.assign(Spec, { Data: Buffer.from(JSON.stringify(data)).toString('base64') });
  }
}

describe('A running app without deis.jsonc', () => {
  it('is told by every deploy and push that its Compose file is not applied, until that file is written', async (t) => {
    const { writeFile, deployInEachWay } = await deployed(t, SITE);
    for (const said of await deployInEachWay()) assert.match(said, OF_COMPOSE);

    await writeFile();

    for (const said of await deployInEachWay()) assert.doesNotMatch(said, /Compose/);
  });

  it('is told the same of its SQL files if no release has recorded where they are', async (t) => {
    const { cluster, writeFile, deployInEachWay } = await deployed(t, WITH_SQL);
    for (const said of await deployInEachWay()) assert.doesNotMatch(said, /deis\.jsonc/);
    // Up to version 0.9.0, the release of a guessed plan recorded no file.
    editReleases(cluster, (build) => delete build.record);
    for (const said of await deployInEachWay()) assert.match(said, OF_SQL);

    assert.match(await writeFile(), /"sql": \["migrations/);

    for (const said of await deployInEachWay()) assert.doesNotMatch(said, OF_SQL);
  });

  it('is told so if its SQL folder has got another name, which the written file has', async (t) => {
    const { computer, writeFile, deployInEachWay } = await deployed(t, WITH_SQL);
    computer.remove('migrations');
    computer.write({ 'db/migrate/001_users.sql': WITH_SQL['migrations/001_users.sql'] });

    for (const said of await deployInEachWay()) assert.match(said, OF_SQL);
    assert.match(await writeFile(), /"sql": \["db\/migrate/);
  });

  it('is offered the file before the build, which has the edits as comments', async (t) => {
    const { cluster, computer, read } = await deployed(t, SITE);
    computer.write(compose(WEB.replace('open', 'closed, CURRENCY: EUR'), 'api: { build: api, expose: [80] }'));

    const shown = await computer.deployFromRow('shop', answering('Write deis.jsonc'));

    const offer = shown.find(({ kind }) => kind === 'dialog');
    assert.deepEqual([offer?.choices, cluster.builds], [['Write deis.jsonc', 'Deploy Only the Code'], 2]);
    assert.match(read(), /"SIGNUPS": .* have "closed", which was not applied/);
    assert.equal(textOf(await computer.deployFromRow('shop', answering()), 'dialog', 'error'), '');
    computer.write({ 'deis.jsonc': read().replace(/\/\/ (?="CURRENCY")/, '') });
    await computer.deployAsApiCaller('shop');
    assert.equal(cluster.running('shop')?.env['CURRENCY'], 'EUR');
  });

  it('is asked nothing if it loses nothing', async (t) => {
    const { computer } = await deployed(t, { Dockerfile });

    assert.doesNotMatch(textOf(await computer.deployFromRow('shop', answering())), /deis\.jsonc|only the code/);
  });

  it('has only its builds in the plan for a program', async (t) => {
    const { computer } = await deployed(t, SITE);
    computer.write({ 'package.json': '{"dependencies":{"pg":"8"}}' });
    computer.remove('api');

    const plan = (await computer.call(showPlan, { app: 'shop', folder: computer.folder })) as {
      lines: { kind: string; app: string }[];
      refusals: { text: string }[];
      warnings: string[];
    };

    assert.deepEqual(
      plan.lines.map(({ kind, app }) => `${kind} ${app}`),
      ['app shop', 'app shop-api'],
    );
    assert.match(plan.refusals[0]?.text ?? '', /shop-api is built from api\/Dockerfile/);
    assert.match(plan.warnings.join(), OF_COMPOSE);
  });

  it('does not differ from a file, and loses nothing that a first file lacks', async (t) => {
    const { cluster, computer } = await deployed(t, {
      Dockerfile,
      ...compose(WEB, 'jobs: { build: ., command: work }'),
    });
    await computer.setConfig('shop', { SIGNUPS: 'mine' });
    assert.equal((await computer.core.apps.list('one', CONTEXT.signal))[0]?.differsFromFile, undefined);
    computer.write({ 'deis.jsonc': '{ "apps": { "site": {} } }' });

    assert.doesNotMatch(textOf(await computer.deployAsApiCaller('shop')), /no longer has/);

    assert.deepEqual(settingsOf(cluster.record('shop')).commands, ['jobs: work']);
  });

  it('has a plan that an agent of protocol 10 can read', async (t) => {
    const { cluster } = await deployed(t, SITE);
    const flags = v.record(v.string(), v.boolean());
    const apps = v.record(v.string(), v.object({ hashes: v.record(v.string(), v.string()) }));

    v.parse(
      v.object({ isPlanned: v.boolean(), usesCompose: v.boolean(), choices: flags, parts: flags, apps }),
      cluster.record('shop').plan,
    );
  });
});

describe('Write deis.jsonc', () => {
  it('writes a build that is gone, for the user to correct', async (t) => {
    const { cluster, computer, writeFile } = await deployed(t, SITE);
    computer.remove('api');
    computer.write({
      'server/Dockerfile': Dockerfile,
      'server/code': 'moved',
      ...compose(WEB, 'api: { build: server, expose: [80] }'),
    });

    const text = await writeFile();

    assert.match(text, /Warning: .*api\/Dockerfile[^]*"folder": "api".*have "server", which was not applied/);
    computer.write({ 'deis.jsonc': text.replace('"folder": "api"', '"folder": "server"') });
    assert.deepEqual(await computer.deployAsApiCaller('shop'), []);
    assert.equal(cluster.running('shop-api')?.code, 'moved');
  });

  it('writes the image and the port that run, and names those of the Compose file', async (t) => {
    const { computer, writeFile } = await deployed(t, compose('web: { image: "team/blog:1", ports: [80] }'));
    computer.write(compose('web: { image: "team/blog:2", ports: [8080] }'));

    assert.match(await writeFile(), /"image": "team\/blog:1".*"team\/blog:2".*\n.*"port": 80\b.*8080/);
  });

  it('leaves an image for the user to fill in if no committed file names it', async (t) => {
    const { computer, writeFile } = await deployed(t, compose('web: { image: "team/hidden:1", ports: [80] }'));
    computer.write({ '.env': 'IMAGE=team/hidden:1', ...compose('web: { image: "${IMAGE}", ports: [80] }') });

    assert.doesNotMatch(await writeFile(), /hidden/);

    assert.match(textOf(await computer.deployAsApiCaller('shop'), 'error'), /deis\.jsonc has a mistake in line/);
  });

  it('copies no command that only a draft has had', async (t) => {
    const { cluster, computer, writeFile } = await deployed(t, {
      Dockerfile,
      ...compose(WEB, 'jobs: { build: ., command: work }'),
    });
    const command = 'work --token Summer2026';
    const commands = [`jobs: ${command}`];
    await computer.core.apps.setSettings('one', 'shop', { commands }, CONTEXT);
    editReleases(cluster, ({ record }) => Object.assign(record?.fields ?? {}, { 'command/jobs': command }));

    assert.doesNotMatch(await writeFile(), /Summer2026/);

    await computer.deployAsApiCaller('shop');
    assert.deepEqual(settingsOf(cluster.record('shop')).commands, commands);
  });

  it('leaves out an app whose name no key can give, and says how that one is deployed', async (t) => {
    const { cluster, computer, writeFile } = await deployed(t, SITE);
    await computer.deployAsApiCaller('shop-database', 'api', {});
    // Earlier releases could plan such a name, and the apps of their plans are one site.
    const { site } = cluster.record('shop');
    await cluster.onAgent(() => updateApp('shop-database', (app) => ({ ...app, site })));
    const kept = (await computer.core.plans.recall('one', 'shop', CONTEXT)) ?? assert.fail();
    const apps = { ...kept.apps, 'shop-database': kept.apps['shop-api'] ?? assert.fail() };
    await computer.core.plans.keep('one', { ...kept, apps }, CONTEXT);

    const text = await writeFile();

    assert.match(text, /Warning: .*"database"/);
    assert.equal(parseAppFile(text).apps.length, 2);
    assert.equal(textOf(await computer.deployAsApiCaller('shop'), 'error'), '');
    computer.write({ 'api/code': 'second' });
    await computer.push('shop-database');
    assert.equal(cluster.running('shop-database')?.code, 'second');
  });
});

describe('A site of an early version', () => {
  /** Version 0.4.0 recorded neither a plan nor a build in the cluster. */
  async function unrecorded(t: TestContext, files: Files) {
    const site = await deployed(t, files);
    editReleases(site.cluster, (build) => Object.assign(build, { record: undefined, origin: undefined }));
    await site.cluster.onAgent(() => updateApp('shop', (app) => ({ ...app, plan: undefined })));
    return site;
  }

  it('never gets the last stage in place of the one that its Compose file builds', async (t) => {
    const { cluster, computer, writeFile } = await unrecorded(t, {
      Dockerfile: `${Dockerfile.replace('\n', ' AS live\n')}FROM live AS debugging\n`,
      ...compose('web: { build: { context: ., target: live }, ports: [80] }'),
    });

    assert.match(textOf(await computer.deployAsApiCaller('shop'), 'error'), /stage live.*Write deis\.jsonc/);

    assert.equal(cluster.builds, 1);
    assert.equal(parseAppFile(await writeFile()).apps[0]?.stage, 'live');
  });

  it('is still told of its Compose file after a deploy has recorded its build', async (t) => {
    const { deployInEachWay } = await unrecorded(t, { Dockerfile, ...compose(WEB) });

    for (const said of await deployInEachWay()) assert.match(said, OF_COMPOSE);
  });

  it('gets its new code although the name of another image is not recorded', async (t) => {
    const file = '{ "apps": { "site": {}, "search": { "image": "team/search:1", "port": 80 } } }';
    const { cluster, computer } = await deployed(t, { Dockerfile, 'deis.jsonc': file });
    // Agents up to version 0.7.0 recorded no such name.
    editReleases(cluster, (build) => Object.assign(build, { record: undefined, pulled: undefined }));
    computer.checkOut({ Dockerfile, code: 'second' });

    assert.equal(textOf(await computer.deployAsApiCaller('shop'), 'error'), '');

    assert.equal(cluster.running('shop')?.code, 'second');
  });
});
