import assert from 'node:assert/strict';
import { once } from 'node:events';
import { request } from 'node:http';
import { it } from 'node:test';
import { visit } from '../apps/apps';
import { assertNoWarning } from '../checks/warnings';
import { databaseCluster, sqlAsApp } from '../rig/database';
import { deployPlan, edit, generated, assertSmallChange, printMemory } from './firstDeploy';
import { useLaptopDocker } from '../rig/laptopDocker';

it(
  'What sv create makes with Drizzle is served after one deploy, and no later one drops its data',
  { timeout: 900_000 },
  async (t) => {
    t.after(useLaptopDocker());
    const [cluster, folder] = await Promise.all([databaseCluster('first'), generated(t, 'svelte')]);
    t.after(() => cluster.operator.dispose());
    const address = await deployPlan(cluster, 'tasks', folder);
    assert.equal(await visit(`${address}/rows`), '200 0 rows');
    await printMemory(cluster, 'tasks', `${address}/rows`);
    await assertNoWarning(cluster, 'tasks');

    const { host, port } = new URL(address);
    await once(
      request({ host: '127.0.0.1', port, path: '/rows', method: 'PUT', headers: { host }, agent: false }).end(),
      'response',
    );
    edit(`${folder}/src/lib/server/db/schema.ts`, /\ttitle: .*\n/, '');
    edit(`${folder}/src/routes/rows/+server.js`, "{ title: 'one' }", '{}');
    assert.match(await assertSmallChange(cluster, 'tasks', folder), /The schema has changed.*Run Command in App/);
    assert.match(await sqlAsApp(cluster, 'tasks', 'SELECT title FROM task'), /one/);
    assert.equal(await visit(`${address}/rows`), '200 1 rows');
  },
);
