/** An app whose client is node-postgres. */
import type { TestContext } from 'node:test';
import { deployWritten, fixturePath } from '../../deploy/written';
import { serveNpmPackages } from '../../rig/npmPackages';
import { context, type OpenCluster } from '../../rig/window';
import { runInApp } from '../cluster';

export const OWN_URL = 'postgres://127.0.0.1:9/own';

export type MyShop = Awaited<ReturnType<typeof deployMyShop>>;

/** It has a DATABASE_URL of its own, and no database yet. */
export async function deployMyShop(t: TestContext, cluster: OpenCluster) {
  const { operator, id } = cluster;
  const { databases } = operator;
  const npm = await serveNpmPackages();
  t.after(() => npm.close());
  const files = { 'package-lock.json': npm.lockOf(fixturePath('sql')) };
  const address = await deployWritten(cluster, 'my-shop', {
    fixture: 'sql',
    files: { ...files, Procfile: 'web: node server.js' },
    values: { DATABASE_URL: OWN_URL },
  });

  return {
    cluster,
    address,
    files,
    /** Gives the errors too. */
    psql: async (app: string, sql: string) => (await databases.runPsql(id, app, sql, context)).output.trim(),
    inShop: (command: string) => runInApp(cluster, 'my-shop', command),
    /** Another test adds the database of `orders` meanwhile. */
    async list() {
      const all = (await databases.read(id, context.signal))?.databases;
      return all?.filter(({ app }) => app !== 'orders').map(({ app, state }) => `${app} ${state}`);
    },
  };
}
