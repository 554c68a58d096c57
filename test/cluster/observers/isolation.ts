import assert from 'node:assert/strict';
import { waitForDatabase } from '../rig/database';
import { eventually } from '../rig/eventually';
import { context, type OpenCluster } from '../rig/window';
import { SHOP, SITE } from './apps';
import type { Observer } from './observer';

/** Each primary writes its own access rules, and a restore creates a new database. So the check is repeated after each of these. */
export function observeIsolation(cluster: OpenCluster): Observer {
  const { operator, id } = cluster;
  const query = (database: string): string =>
    `node query.js 'SELECT current_database() AS name' \${DATABASE_URL%/*}/${database} 2>&1 | grep -m1 -e '^error' -e '^\\['`;

  /** A busy node may fail to run psql at all. That is no answer, so it is asked again. */
  const answerOf = (app: string, sql: string) =>
    eventually(async () => (await operator.databases.runPsql(id, app, sql, context)).output);

  async function checkFromApp(): Promise<void> {
    const command = [`app_${SHOP}`, `app_${SITE}`, 'postgres'].map(query).join('; ');
    // The app's own database answers, so a refusal can't come from an outage.
    const [, ...others] = await eventually(async () => {
      const lines = (await operator.apps.run(id, SHOP, command, context)).output.trim().split(/\r?\n/);
      assert.equal(lines[0], `[{"name":"app_${SHOP}"}]`);
      return lines;
    });
    assert.equal(others.length, 2);
    for (const answer of others) assert.match(answer, /no pg_hba.conf entry/);
  }

  async function checkFromPsql(app: string, other: string): Promise<void> {
    const [connecting, switching] = await Promise.all([
      answerOf(app, `\\connect app_${other}`),
      answerOf(app, `SET ROLE app_${other}`),
    ]);
    assert.match(connecting, /permission denied|no pg_hba.conf entry/);
    assert.match(switching, /permission denied/);
  }

  async function check(): Promise<void> {
    await waitForDatabase(cluster);
    await Promise.all([checkFromApp(), checkFromPsql(SHOP, SITE), checkFromPsql(SITE, SHOP)]);
  }

  return { promise: "an app can't open the database of another app", after: check, atEnd: check };
}
