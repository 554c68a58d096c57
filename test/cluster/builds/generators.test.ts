/** Prisma is missing, because its engine is in no package: its program downloads it. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { it, type TestContext } from 'node:test';
import { visit } from '../apps/apps';
import { assertNoWarning } from '../checks/warnings';
import { assertSmallChange, deployPlan, edit, generated } from '../deploy/firstDeploy';
import { sqlAsApp } from '../rig/database';
import { runSteps } from '../rig/steps.mjs';
import { context, type OpenCluster } from '../rig/window';
import { destroyAfter, openBuildCluster } from './cluster';
import { watchFiles } from './ordinaryUse';

async function deploySvelteKit(t: TestContext, cluster: OpenCluster): Promise<void> {
  destroyAfter(t, cluster, 'tasks');
  const folder = await generated(t, 'svelte');
  const address = await deployPlan(cluster, 'tasks', folder);
  const assertNoRefusal = await watchFiles(cluster, 'tasks');
  assert.equal(await visit(`${address}/rows`), '200 0 rows');
  await assertNoWarning(cluster, 'tasks');

  assert.equal(await visit(`${address}/rows`, undefined, 'PUT'), '200 stored');
  await assertNoRefusal();
  edit(`${folder}/src/lib/server/db/schema.ts`, /\ttitle: .*\n/, '');
  edit(`${folder}/src/routes/rows/+server.js`, "{ title: 'one' }", '{}');
  assert.match(await assertSmallChange(cluster, 'tasks', folder), /The schema has changed.*Run Command in App/);
  assert.match(await sqlAsApp(cluster, 'tasks', 'SELECT title FROM task'), /one/);
  assert.equal(await visit(`${address}/rows`), '200 1 rows');
}

async function deployNext(t: TestContext, cluster: OpenCluster): Promise<void> {
  destroyAfter(t, cluster, 'next');
  const { operator, id } = cluster;
  const folder = await generated(t, 'next');
  const address = `${await deployPlan(cluster, 'next', folder)}/rows`;
  const assertNoRefusal = await watchFiles(cluster, 'next');
  assert.match(await visit(address), /^200 [^]*\b0 rows/);
  await assertNoRefusal();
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
}

it('A new project', { timeout: 1_200_000 }, async (story) => {
  const cluster = await openBuildCluster();
  story.after(() => cluster.operator.dispose());
  await runSteps(story, {
    svelte: {
      title: 'of sv create with Drizzle is served after one deploy, and no later one drops its data',
      run: (t) => deploySvelteKit(t, cluster),
    },
    next: {
      title: 'of create-next-app is served although its page asks the database, and rolls back past a migration',
      run: (t) => deployNext(t, cluster),
    },
  });
});
