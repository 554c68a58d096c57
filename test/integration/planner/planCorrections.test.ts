import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { compose, dependencies, draftPlanOf, planOf } from './plans';

describe('The migration of Knex', () => {
  const KNEX = {
    ...dependencies('pg', 'knex'),
    Dockerfile: 'FROM node\nWORKDIR /app\nCOPY . .\nRUN npm ci\nEXPOSE 80\nCMD ["serve"]',
    'knexfile.js': 'module.exports = { client: "pg", connection: process.env.DATABASE_URL }',
  };

  it('is only offered if the project has no migration', async (t) => {
    const { chosen, offered } = await planOf(t, KNEX);
    assert.doesNotMatch(chosen, /knex migrate/);
    assert.match(offered, /knex migrate:latest.*no migration was found/);
  });

  for (const file of ['migrations/users.js', 'src/db/Migrations/users.ts', 'db/changes/20260101_users.js'])
    it(`is chosen with ${file}`, async (t) => {
      assert.match((await planOf(t, { ...KNEX, [file]: '' })).chosen, /knex migrate:latest/);
    });
});

describe('A command of a Compose file', () => {
  const withCommand = (command: string, worker = 'work') =>
    compose(
      `web: { build: ., ports: ['80:80'], depends_on: [db, cache], command: ${command} }`,
      `jobs: { build: ., command: ${worker} }`,
      'db: { image: postgres }',
      'cache: { image: redis }',
    );

  for (const command of ['["-dsn=postgres://${U}:${P}@db/app"]', 'serve --host db', 'serve host=db', 'wait db:5432'])
    it(`is named if it has the host of the database, as in ${command}`, async (t) => {
      const { warnings, refusals } = await planOf(t, withCommand(command));
      assert.match(warnings, /web command has the host db.*\$DATABASE_URL/);
      assert.equal(refusals, '');
    });

  it("is named if it is a worker's, and has the host of the Redis", async (t) => {
    const { warnings } = await planOf(t, withCommand('serve', '"work -b redis://cache:6379/0"'));
    assert.match(warnings, /jobs command has the host cache.*\$REDIS_URL/);
  });

  it('is not named for the same word in another place', async (t) => {
    const command = '"serve db:migrate db --dir /db/a postgres://db.example.com/db postgres://db:word@far.org"';
    assert.equal((await planOf(t, withCommand(command))).warnings, '');
  });
});

describe('A Python project whose start is not recognized', () => {
  const manage = 'name = "shop.settings"\nos.environ.setdefault("DJANGO_SETTINGS_MODULE", name)';
  for (const [server, files] of Object.entries({
    gunicorn: { 'requirements.txt': 'django\ngunicorn', 'manage.py': manage },
    uvicorn: { 'requirements.txt': 'fastapi\nuvicorn[standard]', 'backend/app/main.py': 'app = FastAPI()' },
  }))
    it(`is not said to have no server if it lists ${server}`, async (t) => {
      const { refusals } = await draftPlanOf(t, files);
      assert.match(refusals, new RegExp(`lists ${server}, but its files don't show how it starts.*"web: ${server} `));
    });
});
