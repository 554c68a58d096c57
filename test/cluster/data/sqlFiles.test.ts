/** The second change of an app's tables. `integration/deploys/laterSql` tests the questions of the window. */
import assert from 'node:assert/strict';
import { cpSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { it } from 'node:test';
import type { DeployQuestions } from '../../../src/core/deploy/flow/shared/caller';
import { MINUTE } from '../../../src/core/model/measures';
import { visit } from '../apps/apps';
import { runPlan } from '../deploy/firstDeploy';
import { createRepository, remoteAt } from '../git/userGit';
import { nodesOf } from '../rig/nodes';
import { context } from '../rig/window';
import { openEmptiedCluster, subtestsOf } from './cluster';

const APP = 'contacts';
const PHONE = 'migrations/002_phone.sql';
const CITY = 'migrations/003_city.sql';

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
  const { folder, git, commitFiles, addRemote } = await createRepository(cluster, APP);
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

  /** A user takes the first button, and also picks `picked`. */
  async function deploy(by: 'user' | 'apiCaller', picked: string[] = []) {
    const offered: string[] = [];
    const chooseSqlFiles: DeployQuestions['chooseSqlFiles'] = async (_, { added, unknown }) => {
      assert.deepEqual(unknown, []);
      offered.push(...added);
      return { apply: [...added, ...picked], dismiss: [] };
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

  const { address, page } = await deploy('apiCaller');
  assert.equal(page, '200 Köln');
  await operator.backups.download(id, APP, backup, context);
  const addPhone = "ALTER TABLE contacts ADD COLUMN phone text DEFAULT '0221';\n";

  await step('a program stops at the new step', async () => {
    write(PHONE, `${addPhone}SELECT 1 / 0;\n`);
    await assert.rejects(deploy('apiCaller'), /has not got migrations\/002_phone.sql/);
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

  await step('a push stops at a new step, applies it on an order, and knows it under another number', async () => {
    await addRemote();
    const [node = assert.fail()] = await nodesOf(id);
    const push = (...options: string[]) => git('push', ...options, remoteAt(node, APP), 'main');
    const addCity = "ALTER TABLE contacts ADD COLUMN city text DEFAULT 'Düren';\n";
    await commitFiles({ 'migrations/004_city.sql': `-- 004\n${addCity}`, 'app.py': codeReading('city') });
    assert.match(await push(), /has not got migrations\/004_city.sql[^]*-o sql=apply[^]*exit 1$/);
    assert.equal(await visit(address), '200 0221');
    assert.match(await push('-o', 'sql=apply'), /Applied migrations\/004_city.sql[^]*Released[^]*exit 0$/);
    assert.equal(await visit(address), '200 Düren');

    rmSync(`${folder}/migrations/004_city.sql`);
    write(CITY, `-- 003\n${addCity}`);
    assert.deepEqual(await deploy('user'), { address, offered: [], warnings: '', page: '200 Düren' });
  });

  await step('the restore of an earlier backup names the files that it lacks, and a deploy offers them', async () => {
    const source = { kind: 'file', path: backup } as const;
    const loaded = await operator.backups.loadRestore(id, APP, { source, title: backup }, context);
    assert.ok('id' in loaded);
    const review = await operator.ask(id, 'databases', 'reviewRestore', { app: APP, id: loaded.id }, context);
    assert.deepEqual(review.lackingSql, [PHONE, CITY]);
    const notes = await operator.backups.restore(id, APP, source, context);
    assert.match(notes.join(), /lacks the changes of migrations\/002_phone.sql, migrations\/003_city.sql,/);
    const { offered, page: restored } = await deploy('user');
    assert.deepEqual([offered, restored], [[PHONE, CITY], '200 Düren']);
  });

  await step('a new database gets all files', async () => {
    await operator.databases.destroy(id, APP, context);
    await operator.databases.add(id, APP, context);
    const { offered, page: renewed } = await deploy('user');
    assert.deepEqual([offered, renewed], [[], '200 Düren']);
  });

  await step('the user picks files outside "init", for an empty database and for one with tables', async () => {
    await operator.databases.destroy(id, APP, context);
    await operator.databases.add(id, APP, context);
    rmSync(`${folder}/migrations`, { recursive: true });
    write('deis.jsonc', JSON.stringify({ apps: { site: { database: true, init: { sql: ['schema.sql'] } } } }));
    write('schema.sql', "CREATE TABLE contacts (name text);\nINSERT INTO contacts VALUES ('Bonn');\n");
    write('rename.sql', 'ALTER TABLE contacts RENAME COLUMN name TO title;\n');
    write('app.py', codeReading('title'));
    assert.equal((await deploy('user', ['rename.sql'])).page, '200 Bonn');

    mkdirSync(`${folder}/migrations`);
    write(PHONE, `SET lock_timeout = 0;\n${addPhone}`);
    write('migrations/reset.sql', 'DROP TABLE contacts;\n');
    write('app.py', codeReading('title || phone'));
    const { offered, warnings, page: changed } = await deploy('user', [PHONE]);
    assert.deepEqual([offered, changed], [[], '200 Bonn0221']);
    assert.match(warnings, /at most 20 seconds[^]*not applied migrations\/reset.sql/);
    // The whole folder would include reset.sql.
    assert.match(warnings, /Add "migrations\/002_phone.sql" to the end of "sql"/);
  });
});
