/** A tool that records its migrations runs before each deploy. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { answered, planOf, type Files } from './plans';
import { manifest } from './sites';

const Dockerfile = 'FROM node\nWORKDIR /app\nENV NODE_ENV=production\nCOPY . .\nRUN npm ci\nEXPOSE 80\nCMD ["serve"]\n';
const withTool = (tool: string, scripts: Files = {}, more: Files = {}): Files => ({
  Dockerfile,
  ...manifest(scripts, `pg ${tool}`),
  'migrations/1_users.js': 'exports.up = create;',
  ...more,
});
const PG_MIGRATE = withTool('node-pg-migrate', { migrate: 'node-pg-migrate up' });
const sequelize = (production: object): Files =>
  withTool(
    'sequelize-cli',
    {},
    { 'config/config.json': JSON.stringify({ development: { host: 'localhost' }, production }) },
  );
const ownScript = (sql: string): Files =>
  withTool(
    '',
    {},
    { 'migrate.js': `const pool = new Pool({ connectionString: process.env.DATABASE_URL });\npool.query('${sql}');` },
  );
const RECORD = 'CREATE TABLE IF NOT EXISTS migrations (name text);';

describe('The release command of a new app', () => {
  const cases: Record<string, Files> = {
    'npm run migrate': PG_MIGRATE,
    'npm run migrate up': withTool('node-pg-migrate', { migrate: 'node-pg-migrate -j ts' }),
    'npx sequelize-cli db:migrate': sequelize({ use_env_variable: 'DATABASE_URL' }),
    'node migrate.js': ownScript(RECORD),
  };
  for (const [command, files] of Object.entries(cases))
    it(`is ${command}`, async (t) => {
      const { app } = await planOf(t, files);
      assert.deepEqual([app.release, app.init], [command, undefined]);
    });

  const asked: Record<string, Files> = {
    'a host in its configuration': sequelize({ host: 'db.example.net' }),
    'another value': withTool('node-pg-migrate', { migrate: 'node-pg-migrate up -d LIVE_URL' }),
    'an account in a migration': {
      ...PG_MIGRATE,
      'migrations/2_admin.js': "sql('INSERT INTO users (password) VALUES (1)');",
    },
  };
  for (const [title, files] of Object.entries(asked))
    it(`is a question for a tool with ${title}`, async (t) => {
      const made = await planOf(t, files);
      assert.deepEqual([made.app.release, made.app.init], [undefined, undefined]);
      assert.match(made.asked, /^Run ".*" before each release\?$/);
      assert.notEqual((await answered(made, 1)).app.release, undefined);
    });

  it('is no script that also drops tables', async (t) => {
    const { app } = await planOf(t, ownScript(`DROP TABLE users; ${RECORD}`));
    assert.deepEqual([app.release, app.init], [undefined, { command: 'node migrate.js' }]);
  });
});
