/** The one app, which has a database, a Redis, a shared folder and a job. */
import { listObjects } from '../../../../src/agent/folders/bucket';
import { DATABASE_PROXY } from '../../../../src/protocol/database/server';
import { deploy, folderOf } from '../../apps/apps';
import { context } from '../../rig/window';
import type { Ocean } from './ocean';

export const SITE = 'site';
/** A pattern for the shared folder on a node. */
export const FOLDER_ON_NODE = '/run/deis-folders/*[0-9a-f]';

const JOB = `echo "$DATABASE_URL" | grep -q /app_${SITE} && nc -w 3 ${DATABASE_PROXY.host} ${DATABASE_PROXY.port} -e true && cp /data/release /data/job`;

/** Its release command, its process and its job each leave a file in the folder. */
export const siteWith = (page: string) =>
  folderOf({
    'index.html': page,
    Dockerfile: 'FROM busybox\nCOPY index.html /www/\nUSER node\nVOLUME /data\nEXPOSE 8080\n',
    Procfile: 'release: echo > /data/release\nweb: echo > /data/web$STAGE; sleep 1; exec httpd -f -p 8080 -h /www\n',
    'app.json': JSON.stringify({ cron: [{ command: JOB, schedule: '@daily', maintenance: true }] }),
  });

export async function deploySite(ocean: Ocean): Promise<void> {
  const { operator, id, bucket } = ocean;
  await operator.apps.create(id, SITE, context);
  await operator.databases.add(id, SITE, context);
  await operator.redis.add(id, SITE, context);
  const storage = { kind: 'bucket', bucket } as const;
  await operator.apps.folders.add(id, { app: SITE, path: '/data', storage, inherit: false }, context);
  await deploy(ocean, SITE, siteWith('first'));
  // One process that is slow to start is the hardest to move without a gap.
  await operator.apps.scale(id, SITE, { web: 1 }, context);
}

/** The files of the shared folder, as the bucket lists them. */
export async function listFiles({ bucket }: Ocean): Promise<string[]> {
  const { entries } = await listObjects({
    ...bucket,
    url: `${bucket.url}/shared-folders/${SITE}`,
    region: 'us-east-1',
  });
  return entries.flatMap(({ name }) => name || []);
}
