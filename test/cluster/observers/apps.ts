/** The two apps that the observers use. Each has a database. */
import { deploy, folderOf } from '../apps/apps';
import { deployWritten, fixturePath } from '../deploy/written';
import { serveNpmPackages } from '../rig/npmPackages';
import { context, type OpenCluster } from '../rig/window';

/** A Node.js app that inserts a row into `visits` for each request, and answers with the name of its role. */
export const SHOP = 'shop';
/** A static page, and a job that is due every minute. */
export const SITE = 'site';

export const PAGES = { [SHOP]: 'app_shop', [SITE]: 'site is up' } as const;

export const hostOf = (app: string): string => `${app}.localhost`;

export async function deployApps(cluster: OpenCluster, jobCommand: string): Promise<void> {
  const { operator, id } = cluster;
  for (const app of [SHOP, SITE]) {
    await operator.apps.create(id, app, context);
    await operator.databases.add(id, app, context);
  }
  const npm = await serveNpmPackages();
  // BusyBox's httpd queues only nine connections, so on a starved machine it drops connects and looks dead to the routers.
  const site = folderOf({
    'server.js': `require('http').createServer((_, reply) => reply.end('${PAGES[SITE]}')).listen(8080);`,
    Dockerfile: 'FROM node:20\nCOPY server.js /\nEXPOSE 8080\nCMD ["node", "/server.js"]\n',
    'app.json': JSON.stringify({ cron: [{ command: jobCommand, schedule: '* * * * *' }] }),
  });
  await Promise.all([
    deploy(cluster, SITE, site),
    deployWritten(cluster, SHOP, { fixture: 'sql', files: { 'package-lock.json': npm.lockOf(fixturePath('sql')) } }),
  ]).finally(() => npm.close());
}
