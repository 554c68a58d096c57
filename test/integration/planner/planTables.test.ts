/** What the plan takes to create the tables of a project without a framework's migrations. */
import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { answered, compose, dependencies, draftPlanOf, folderOf, planIn, planOf, readInit, type Files } from './plans';

const USERS = 'CREATE TABLE users (id serial PRIMARY KEY, name text);\n';
const NOTES = 'CREATE TABLE notes (id serial, author int REFERENCES users);\n';
const ROWS = "INSERT INTO users (name) VALUES ('Ada');\n";
const POOL = 'const pool = new Pool({ connectionString: process.env.DATABASE_URL });\n';
const ENGINE = "engine = create_engine(os.environ['DATABASE_URL'])\n";
const SCRIPT = `${POOL}pool.query(\`DROP TABLE IF EXISTS users; ${USERS}\`);\n`;
const APPLYING = "pool.query(fs.readFileSync('schema.sql', 'utf8'));\n";
const INIT_DB = "def init_db():\n    run(open('schema.sql').read())\n\n";
const scripts = (all: Files): Files => ({
  'package.json': JSON.stringify({ dependencies: { pg: '8' }, scripts: all }),
});
const mounting = (...volumes: string[]): Files =>
  compose('web: { build: ., ports: [80] }', `db: { image: postgres, volumes: ${JSON.stringify(volumes)} }`);

async function tablesOf(t: TestContext, files: Files) {
  const made = await planOf(t, { ...dependencies('pg'), ...files });
  return { ...made, ...(await readInit(made)) };
}

const CASES: Record<string, [files: Files, run: string[]]> = {
  'a file of any name': [{ 'docs/My Shop.sql': USERS }, ['docs/My Shop.sql']],
  'a file outside the build': [
    {
      ...compose('web: { build: ., ports: [80] }', 'api: { build: server, expose: [80] }'),
      'package.json': '{}',
      'server/package.json': '{ "dependencies": { "pg": "8" } }',
      'server/Dockerfile': 'FROM base\nCMD ["serve"]',
      'database/schema.sql': USERS,
    },
    ['database/schema.sql'],
  ],
  'files in the order of their references': [
    { 'db/notes.sql': NOTES, 'db/users.sql': USERS },
    ['db/users.sql', 'db/notes.sql'],
  ],
  'numbered files by their numbers, without those that undo them': [
    { 'm/2_a.up.sql': USERS, 'm/10_b.up.sql': NOTES, 'm/10_b.down.sql': USERS, 'm/11_seed.sql': ROWS },
    ['m/2_a.up.sql', 'm/10_b.up.sql'],
  ],
  'a schema, and only the migrations that it lacks': [
    {
      'schema.sql': USERS,
      'seed.sql': ROWS,
      'migrations/1.sql': 'ALTER TABLE users ADD COLUMN name text;',
      'migrations/2.sql': 'ALTER TABLE users ADD COLUMN age int;',
    },
    ['schema.sql', 'migrations/2.sql'],
  ],
  'included files in their places': [
    {
      'db/all.sql': '\\i db/z.sql\n\\ir a.sql\n\\i seed.sql\n',
      'db/z.sql': USERS,
      'db/a.sql': NOTES,
      'db/seed.sql': ROWS,
    },
    ['db/z.sql', 'db/a.sql'],
  ],
  'what Compose mounts, by the names in the container': [
    {
      ...mounting('./a.sql:/docker-entrypoint-initdb.d/2.sql', './b.sql:/docker-entrypoint-initdb.d/1.sql'),
      'a.sql': NOTES,
      'b.sql': USERS,
      'schema.sql': USERS + NOTES,
    },
    ['b.sql', 'a.sql'],
  ],
  'what Compose mounts, in the order of its locale': [
    { ...mounting('./db:/docker-entrypoint-initdb.d'), 'db/create.sql': USERS, 'db/Notes.sql': NOTES },
    ['db/create.sql', 'db/Notes.sql'],
  ],
  'the file that a script gives to psql': [
    { ...scripts({ 'db:init': 'psql -f b.sql' }), 'a.sql': USERS, 'b.sql': USERS },
    ['b.sql'],
  ],
  'the file that a script only reads': [{ 'scripts/init.js': APPLYING, 'schema.sql': USERS }, ['schema.sql']],
  'a file that Python applies only in its main block': [
    { 'app.py': `${INIT_DB}if __name__ == '__main__':\n    init_db()\n`, 'schema.sql': USERS },
    ['schema.sql'],
  ],
  'a script of package.json': [
    { ...scripts({ 'db:init': 'node --env-file=.env scripts/setup.js' }), 'scripts/setup.js': SCRIPT },
    ['node scripts/setup.js'],
  ],
  'a script that takes the address': [
    { 'db/populatedb.js': `new Client({ connectionString: process.argv[2] });\n${SCRIPT}` },
    ['node db/populatedb.js "$DATABASE_URL"'],
  ],
  'a script in Python': [{ 'init_db.py': `${ENGINE}cursor.execute("""\n${USERS}""")\n` }, ['python init_db.py']],
  'no file of which a script keeps track, because that is the release command': [
    { 'migrate.js': `${POOL}run('CREATE TABLE migrations (name text)');`, 'migrations/1.sql': USERS },
    [],
  ],
  'the call in a main block that the server does not run': [
    {
      'app.py':
        ENGINE + "if __name__ == '__main__':\n    with app.app_context():\n        db.create_all()\n    app.run()\n",
    },
    ["python -c 'from app import *; app.app_context().push(); db.create_all()'"],
  ],
  'a command of Flask': [
    {
      Procfile: 'web: gunicorn app:app',
      'app.py': ENGINE + "@app.cli.command('init-db')\ndef init():\n    db.create_all()\n",
    },
    ['FLASK_APP=app:app flask init-db'],
  ],
  'a file whose tables the app creates only on request': [
    { 'app.py': `@app.route('/setup')\ndef setup():\n    run('${USERS}')\n`, 'schema.sql': USERS },
    ['schema.sql'],
  ],
  'a script that imports its SQL': [
    { 'db/init.js': POOL + "pool.query(require('./schema'));", 'db/schema.js': `module.exports = \`${USERS}\`;` },
    ['node db/init.js'],
  ],
  'a schema without what is left of Supabase': [
    { 'schema.sql': USERS, 'supabase/migrations/1.sql': 'CREATE VIEW own AS SELECT auth.uid();' },
    ['schema.sql'],
  ],
  'types before the schema, and migrations after it': [
    {
      'schema.sql': 'CREATE TABLE users (a mood);',
      'types.sql': 'CREATE TYPE mood AS ENUM ();',
      'migrations/1.sql': NOTES,
    },
    ['types.sql', 'schema.sql', 'migrations/1.sql'],
  ],
  'nothing of MySQL': [{ 'schema.sql': 'CREATE TABLE a (id int AUTO_INCREMENT);' }, []],
  'nothing of SQLite': [{ 'schema.sql': 'CREATE TABLE a (id INTEGER PRIMARY KEY AUTOINCREMENT);' }, []],
  'no query of sqlc': [{ 'query.sql': `-- name: Prepare :exec\n${USERS}` }, []],
  'no table in a comment': [{ 'schema.sql': `-- ${USERS}/* ${NOTES} */` }, []],
  'nothing of tests': [{ 'test/schema.sql': USERS }, []],
  'nothing beside a framework': [{ 'knexfile.js': '', 'schema.sql': USERS }, []],
  'nothing beside a release command': [{ Procfile: 'release: ./migrate', 'schema.sql': USERS }, []],
  'no file that the app applies': [{ 'server.js': "require('./init');", 'init.js': APPLYING, 'schema.sql': USERS }, []],
  'no file that Python applies at its start': [{ 'app.py': `${INIT_DB}init_db()\n`, 'schema.sql': USERS }, []],
  'no folder of which a file is too large': [{ 'm/1.sql': USERS, 'm/2.sql': ROWS.repeat(30_000) }, []],
};

describe('For an empty database, the plan chooses', () => {
  for (const [title, [files, run]] of Object.entries(CASES))
    it(title, async (t) => assert.deepEqual((await tablesOf(t, files)).run, run));
});

describe('The plan of the tables', () => {
  it('asks if a schema and the migrations can each create them', async (t) => {
    const made = await tablesOf(t, { 'schema.sql': USERS, 'migrations/1.sql': USERS });
    assert.deepEqual(made.run, []);
    assert.deepEqual(
      made.draft.questions[0]?.answers.map(({ label }) => label),
      ['migrations/', 'schema.sql', 'None of These'],
    );
    assert.match(made.leftOut, /^schema.sql, which may create the tables too/);
    for (const [answer, run] of [['migrations/1.sql'], ['schema.sql'], []].entries())
      assert.deepEqual((await readInit(await answered(made, answer))).run, run);
  });

  it('names a schema that it leaves to the release command', async (t) => {
    const tool = { dependencies: { pg: '8', 'node-pg-migrate': '8' }, scripts: { migrate: 'node-pg-migrate up' } };
    const { app, leftOut } = await tablesOf(t, {
      Dockerfile: 'FROM node\nCOPY . .\nRUN npm ci\nEXPOSE 80',
      'package.json': JSON.stringify(tool),
      'migrations/1_notes.js': '',
      'schema.sql': USERS,
    });
    assert.equal(app.release, 'npm run migrate');
    assert.match(leftOut, /^schema.sql, because the release command is expected to create the tables/);
  });

  it('only names sample data, also if Compose mounts it', async (t) => {
    const files = { 'db/1.sql': USERS, 'db/2.sql': ROWS, 'db/3.sh': '' };
    const { leftOut } = await tablesOf(t, { ...mounting('./db:/docker-entrypoint-initdb.d:ro'), ...files });
    assert.match(leftOut, /The sample data of db\/2.sql/);
    assert.match(leftOut, /The shell scripts .* Only its SQL files are applied/);
  });

  it('reads a file from Windows, up to the part that undoes it', async (t) => {
    const saved = Buffer.from(`\uFEFF${USERS}-- migrate:down\nDROP TABLE users;`.replaceAll('\n', '\r\n'), 'utf16le');
    assert.equal((await tablesOf(t, { 'schema.sql': saved as never })).sql[0]?.text, USERS);
  });

  it('offers no release command that drops tables', async (t) => {
    const files = { 'migrate.js': APPLYING, 'schema.sql': `DROP TABLE users;${USERS}` };
    const { offered } = await tablesOf(t, { ...scripts({ migrate: 'node migrate.js' }), ...files });
    assert.doesNotMatch(offered, /"release"/);
  });

  it('takes the placeholder of a written Dockerfile for no database outside', async (t) => {
    const server = 'new Pool({ connectionString: process.env.DATABASE_URL }); app.listen(80);';
    const files = {
      ...scripts({ build: 'node a.js', start: 'node server.js' }),
      'server.js': server,
      'init.js': SCRIPT,
    };
    const { chosen, dockerfile } = await draftPlanOf(t, files);
    assert.match(dockerfile, /postgres\S+\.invalid/);
    assert.match(chosen, /"init": \{ "command": "node init.js"/);
  });

  it('turns on pgvector for a file that needs it', async (t) => {
    assert.match((await tablesOf(t, { 'a.sql': `CREATE EXTENSION vector;${USERS}` })).chosen, /"vector": true/);
  });
});

describe('A member of a workspace that is deployed alone', () => {
  const WORKSPACE = {
    'package.json': '{ "workspaces": ["*"] }',
    'api/package.json': '{ "name": "api", "scripts": { "start": "node a.js" }, "dependencies": { "db": "*" } }',
    'api/a.js': 'app.listen(80);',
    'db/package.json': '{ "name": "db", "dependencies": { "pg": "8" } }',
  };
  const chosenWith = async (t: TestContext, files: Files) =>
    (await planIn(`${await folderOf(t, { ...WORKSPACE, ...files })}/api`)).chosen;

  it("is told how to get its sibling's SQL", async (t) => {
    const { warnings } = await planIn(`${await folderOf(t, { ...WORKSPACE, 'db/schema.sql': USERS })}/api`);
    assert.match(warnings, /^..\/db\/schema.sql is not applied.*deploy the root of the workspace/);
    const ofRoot = await planIn(await folderOf(t, { ...WORKSPACE, 'db/schema.sql': USERS }));
    assert.deepEqual((await readInit(ofRoot)).run, ['db/schema.sql']);
  });

  it("gets its sibling's script", async (t) => {
    assert.match(
      await chosenWith(t, { 'db/scripts/init.js': SCRIPT }),
      /"command": "cd \/app\/db && node scripts\/init.js/,
    );
  });
});

describe('A Go project', () => {
  const GO = { 'go.mod': 'module shop\nrequire github.com/lib/pq v1.10.9\n', 'main.go': 'package main\n' };
  const GOOSE = { 'sql/001_users.sql': `-- +goose Up\n${USERS}` };

  it('gets goose for its files', async (t) => {
    assert.match(
      (await draftPlanOf(t, { ...GO, ...GOOSE })).chosen,
      /"release": "GOOSE_DRIVER=postgres GOOSE_DBSTRING=\S+ \S+goose -dir sql up"/,
    );
  });

  it('gets golang-migrate for its files', async (t) => {
    assert.match((await draftPlanOf(t, { ...GO, 'db/1_a.up.sql': USERS })).chosen, /"release": "\S+migrate -path db/);
  });

  it('gets nothing if it runs the tool itself', async (t) => {
    const { chosen, dockerfile } = await draftPlanOf(t, {
      ...GO,
      ...GOOSE,
      'db.go': 'import "github.com/pressly/goose/v3"',
    });
    assert.doesNotMatch(chosen + dockerfile, /goose|"init"/);
  });

  it('gets its files once if its own Dockerfile lacks the tool', async (t) => {
    assert.deepEqual((await readInit(await planOf(t, { ...GO, ...GOOSE }))).run, ['sql/001_users.sql']);
  });
});

describe('The line of many SQL files', () => {
  it('names their folder', async (t) => {
    const files = [1, 2, 3, 4, 5, 6].map(
      (step) => [`db/00${step}_add.sql`, `CREATE TABLE t${step} (id int);`] as const,
    );
    assert.deepEqual((await tablesOf(t, Object.fromEntries(files))).app.init, { sql: ['db/'] });
  });
});
