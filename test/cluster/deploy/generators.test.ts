/** Prisma is missing, because its engine is in no package: its program downloads it. */
import { writeFileSync, mkdtempSync } from 'node:fs';
import assert from 'node:assert/strict';
import path from 'node:path';
import { after, before, describe, it } from 'node:test';
import { chosenLines } from '../../../src/core/deploy/plan/plan';
import { run } from '../../base/program';
import { deploy, folderOf, visit } from '../apps/apps';
import { assertNoWarning } from '../checks/warnings';
import { databaseCluster } from '../rig/database';
import { stage } from '../rig/stage';
import { context, type OpenCluster } from '../rig/window';
import { addPage, deployPlan, edit, generated, planOf, assertSmallChange, printMemory } from './firstDeploy';
import { useLaptopDocker } from '../rig/laptopDocker';

describe('A first deploy', { timeout: 1_800_000 }, () => {
  let cluster: OpenCluster;
  after(useLaptopDocker());
  before(async () => (cluster = await databaseCluster('made')));
  after(() => cluster.operator.dispose());

  async function serves(app: string, folder: string): Promise<void> {
    const page = `${await deployPlan(cluster, app, folder)}/rows`;
    assert.match(await visit(page), /^200 [^]*\b0 rows/);
    await printMemory(cluster, app, page);
    await assertNoWarning(cluster, app);
    await assertSmallChange(cluster, app, folder);
    await cluster.operator.apps.destroy(cluster.id, app, context);
  }

  it('serves what django-admin makes, after the edits that the plan names', async () => {
    const folder = mkdtempSync(path.join(stage.folder, 'app-'));
    const generator = 'python -m django startproject shop /made && tar -C /made -c . | base64';
    const archive = await run('docker', 'run', '--rm', '--workdir=/made', 'python:3.13-slim', 'sh', '-c', generator);
    await run('sh', '-c', 'echo "$1" | base64 -d | tar -C "$0" -x', folder, archive);
    addPage(folder, 'django');
    const { refusals } = await planOf(cluster, 'django', folder);
    assert.deepEqual(
      refusals.map(({ text, source }) => /DEBUG|ALLOWED_HOSTS|SQLite/.exec(text)?.[0] + source.replace(/\d+/, '')),
      ['DEBUGshop/settings.py:', 'ALLOWED_HOSTSshop/settings.py:', 'SQLiteshop/settings.py:'],
    );
    const settings = `${folder}/shop/settings.py`;
    edit(settings, 'DEBUG = True', 'DEBUG = False');
    edit(settings, 'ALLOWED_HOSTS = []', 'import os\nALLOWED_HOSTS = os.environ["ALLOWED_HOSTS"].split(",")');
    edit(
      settings,
      /^DATABASES = [^]*?^\}/m,
      'import dj_database_url\nDATABASES = {"default": dj_database_url.config()}',
    );
    await serves('django', folder);
  });

  it('serves what nest new makes, with TypeORM', async (t) => {
    const folder = await generated(t, 'nest');
    edit(`${folder}/package.json`, '"build":', '"migrate": "typeorm migration:run -d dist/data-source.js", "build":');
    await serves('nest', folder);
  });

  it('serves what create-next-app makes, although its page would ask the database in the build, and rolls back past a migration', async (t) => {
    const { operator, id } = cluster;
    const folder = await generated(t, 'next');
    const address = `${await deployPlan(cluster, 'next', folder)}/rows`;
    assert.match(await visit(address), /^200 [^]*\b0 rows/);
    await printMemory(cluster, 'next', address);
    await assertNoWarning(cluster, 'next');
    const [{ version } = assert.fail()] = (await operator.apps.readDetails(id, 'next', context.signal)).releases;

    writeFileSync(
      `${folder}/migrations/2_row.js`,
      "exports.up = (knex) => knex.raw('INSERT INTO notes DEFAULT VALUES');\nexports.down = async () => {};\n",
    );
    // The build now passes, and must not publish the page without its rows.
    edit(`${folder}/app/rows/page.js`, "notes')", '$&.catch((error) => (console.error(error), { rowCount: 0 }))');
    await assertSmallChange(cluster, 'next', folder);
    assert.match(await visit(address), /^200 [^]*\b1 rows/);

    await operator.apps.rollBack(id, 'next', version, context);
    await operator.apps.setConfig(id, 'next', { COLOUR: 'red' }, context);
    assert.match(await visit(address), /^200 [^]*\b1 rows/);
    assert.equal((await operator.apps.run(id, 'next', 'mkdir /app/a .next/cache', context)).exitCode, 0);
    await operator.apps.destroy(id, 'next', context);
  });

  it('serves what create-t3-app makes', async (t) => await serves('t3', await generated(t, 't3')));

  it('says that a failed build needs the database', async () => {
    const script = 'throw new Error("DATABASE_URL is not set")';
    const source = folderOf({ 'check.js': script, Dockerfile: 'FROM node:20\nCOPY check.js .\nRUN node check.js\n' });
    await assert.rejects(
      deploy(cluster, 'broken', source),
      /line 3 of the Dockerfile\. The step needs the database or its address/,
    );
  });

  it('builds the stage that Compose names', async () => {
    const Dockerfile = ['live', 'dev']
      .map((name) => `FROM httpd AS ${name}\nRUN echo ${name} > /www/index.html\nEXPOSE 80\n`)
      .join('');
    const { folder } = folderOf({
      Dockerfile,
      'compose.yaml': 'services: { web: { build: { target: live }, ports: [80] } }',
    });
    assert.equal(await visit(await deployPlan(cluster, 'staged', folder)), '200 live\n');
  });

  it('offers to run a program without a port as a worker', async () => {
    const { operator, id } = cluster;
    const { folder } = folderOf({
      'package.json': '{"scripts":{"start":"node bot.js"}}',
      'bot.js': 'setInterval(() => {}, 1000)',
      'app.json': '{"env":{"START_SECONDS":"10"}}',
    });
    const fix = { kind: 'runAsWorker', command: '$ENTRYPOINT $CMD' };
    await assert.rejects(deployPlan(cluster, 'bot', folder), { fix });
    await operator.apps.setSettings(id, 'bot', { commands: [`worker: ${fix.command}`] }, context);
    assert.ok((await deploy(cluster, 'bot', { kind: 'docker', folder, counts: { web: 0, worker: 1 } })).hasOnlyWorkers);
    const [{ deploys } = assert.fail()] = chosenLines(await planOf(cluster, 'bot', folder), 'app');
    assert.ok((await deploy(cluster, 'bot', deploys ?? assert.fail())).hasOnlyWorkers);
  });
});
