/** The second change of an app's tables. `unit/deploys/laterSql` tests the questions of the window. */
import assert from 'node:assert/strict';
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { it } from 'node:test';
import type { DeployQuestions } from '../../../src/core/deploy/flow/shared/caller';
import { MINUTE } from '../../../src/core/model/measures';
import { visit } from '../apps/apps';
import { runPlan } from '../deploy/firstDeploy';
import { stage } from '../rig/stage';
import { context } from '../rig/window';
import { openEmptiedCluster, subtestsOf } from './cluster';

const APP = 'contacts';
const PHONE = 'migrations/002_phone.sql';

const codeReading = (column: string): string => `import os
from contextlib import closing

import psycopg2
from flask import Flask

app = Flask(__name__)


@app.get("/")
def index():
    with closing(psycopg2.connect(os.environ["DATABASE_URL"])) as connection:
        cursor = connection.cursor()
        cursor.execute("SELECT ${column} FROM contacts")
        return cursor.fetchone()[0]
`;

it('A new SQL file changes the tables of a running app', { timeout: 20 * MINUTE }, async (story) => {
  const cluster = await openEmptiedCluster(story);
  const { operator, id } = cluster;
  const step = subtestsOf(story, cluster);
  const folder = mkdtempSync(`${stage.folder}/app-`);
  const backup = `${folder}.dump`;
  const write = (name: string, text: string): void => writeFileSync(`${folder}/${name}`, text);
  cpSync('test/fixtures/checks/orders/Dockerfile', `${folder}/Dockerfile`);
  mkdirSync(`${folder}/migrations`);
  write('requirements.txt', 'flask\ngunicorn\npsycopg2\n');
  write('app.py', codeReading('name'));
  write(
    'migrations/001_contacts.sql',
    "CREATE EXTENSION moddatetime;\nCREATE TABLE contacts (name text);\nINSERT INTO contacts VALUES ('Köln');\n",
  );

  /** A user applies all that is offered as new. */
  async function deploy(by: 'user' | 'program') {
    const offered: string[] = [];
    const chooseSqlFiles: DeployQuestions['chooseSqlFiles'] = async (_, { added, unknown }) => {
      assert.deepEqual(unknown, []);
      offered.push(...added);
      return { apply: added, dismiss: [] };
    };
    const [{ address, warnings = [] } = assert.fail()] = await runPlan(
      cluster,
      APP,
      folder,
      (_, work) => work({ ...context, write: () => undefined }),
      by === 'user' ? { chooseSqlFiles } : {},
    );
    return { address, offered, warnings: warnings.join('\n'), page: await visit(address) };
  }

  const { address, page } = await deploy('program');
  assert.equal(page, '200 Köln');
  await operator.backups.download(id, APP, backup, context);
  const addPhone = "ALTER TABLE contacts ADD COLUMN phone text DEFAULT '0221';\n";

  await step('a program only hears of the file', async () => {
    write(PHONE, `${addPhone}SELECT 1 / 0;\n`);
    assert.match((await deploy('program')).warnings, /002_phone.sql is new, and has not been applied/);
  });

  await step('a file that fails leaves the tables and the old code', async () => {
    write('app.py', codeReading('phone'));
    await assert.rejects(deploy('user'), /Line 2 of migrations\/002_phone.sql failed: division by zero/);
    assert.equal(await visit(address), '200 Köln');
  });

  await step('the new code reads the new column, and the file is offered no more', async () => {
    write(PHONE, addPhone);
    assert.deepEqual(await deploy('user'), { address, offered: [PHONE], warnings: '', page: '200 0221' });
    assert.deepEqual((await deploy('user')).offered, []);
  });

  await step('it is offered again after the restore of an earlier backup', async () => {
    await operator.backups.restore(id, APP, { kind: 'file', path: backup }, context);
    const { offered, page: restored } = await deploy('user');
    assert.deepEqual([offered, restored], [[PHONE], '200 0221']);
  });

  await step('a new database gets all files', async () => {
    await operator.databases.destroy(id, APP, context);
    await operator.databases.add(id, APP, context);
    const { offered, page: renewed } = await deploy('user');
    assert.deepEqual([offered, renewed], [[], '200 0221']);
  });

  await step('a site with one schema.sql in its deis.jsonc gets its second column', async () => {
    await operator.databases.destroy(id, APP, context);
    await operator.databases.add(id, APP, context);
    rmSync(`${folder}/migrations`, { recursive: true });
    write('deis.jsonc', JSON.stringify({ apps: { site: { database: true, init: { sql: ['schema.sql'] } } } }));
    write('schema.sql', "CREATE TABLE contacts (name text);\nINSERT INTO contacts VALUES ('Bonn');\n");
    write('app.py', codeReading('name'));
    assert.equal((await deploy('program')).page, '200 Bonn');

    mkdirSync(`${folder}/migrations`);
    write(PHONE, `SET lock_timeout = 0;\n${addPhone}`);
    write('migrations/reset.sql', 'DROP TABLE contacts;\n');
    write('app.py', codeReading('name || phone'));
    const { offered, warnings, page: changed } = await deploy('user');
    assert.deepEqual([offered, changed], [[PHONE], '200 Bonn0221']);
    assert.match(warnings, /at most 20 seconds[^]*not applied migrations\/reset.sql/);
    // The whole folder would include reset.sql.
    assert.match(warnings, /Add "migrations\/002_phone.sql" to the end of "sql"/);
  });
});
