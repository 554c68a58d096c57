/** No release goes live with tables that are missing or unprotected. */
import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { Computer, textOf, type Files } from './computer';
import { Dockerfile } from './declaredSite';
import { BROKEN, MemoryCluster } from './memoryCluster';
import { APPLY, deployWithSql, USERS, withInit } from './sqlSite';

function pushWith(t: TestContext, option: string): void {
  process.env['GIT_PUSH_OPTION_0'] = option;
  t.after(() => Reflect.deleteProperty(process.env, 'GIT_PUSH_OPTION_0'));
}

describe("A push after a program's first deploy has failed", () => {
  async function failed(t: TestContext, files: Files) {
    const cluster = await MemoryCluster.start(t);
    const computer = new Computer(t, cluster, { Dockerfile, code: '1', [BROKEN]: '', ...files });
    assert.notEqual(textOf(await computer.deployAsApiCaller('shop'), 'error'), '');
    computer.remove(BROKEN);
    return { computer, code: () => cluster.running('shop')?.code };
  }

  for (const [what, files] of Object.entries({
    'SQL files': { 'package.json': '{ "dependencies": { "pg": "8" } }', ...USERS },
    'a release command': { 'fly.toml': '[deploy]\nrelease_command = "migrate"' },
  }))
    it(`is refused if the plan had ${what}, unless it skips that`, async (t) => {
      const { computer, code } = await failed(t, files);
      assert.match(textOf(await computer.push('shop'), 'error'), /Repeat that deploy.*-o sql=skip/);
      assert.equal(code(), undefined);
      pushWith(t, 'sql=skip');
      await computer.push('shop');
      assert.equal(code(), '1');
    });

  it('is released if the plan had neither', async (t) => {
    const { computer, code } = await failed(t, {});
    await computer.push('shop');
    assert.equal(code(), '1');
  });
});

describe('A later SQL file that turns on row level security', () => {
  const ENABLE = 'ALTER TABLE users ENABLE ROW LEVEL SECURITY;';
  const INIT = withInit({ sql: ['migrations/'] });

  it('runs together with a later one that forces it', async (t) => {
    const { computer, applied, deploy } = await deployWithSql(t, { ...USERS, ...INIT });
    computer.write({
      'migrations/002_tenants.sql': `CREATE ROLE app_user; ${ENABLE}`,
      'migrations/003_force.sql': 'ALTER TABLE users FORCE ROW LEVEL SECURITY;',
    });
    await deploy(APPLY);
    assert.deepEqual(applied, ['002_tenants.sql', '003_force.sql']);
  });

  it('runs in a project without a role, whose app has always owned its tables', async (t) => {
    const { computer, applied, deploy } = await deployWithSql(t, { ...USERS, ...INIT });
    computer.write({
      'migrations/002_tenants.sql': `-- GRANT it TO someone later\n${ENABLE} GRANT SELECT ON users TO PUBLIC;`,
    });
    await deploy(APPLY);
    assert.deepEqual(applied, ['002_tenants.sql']);
  });
});
