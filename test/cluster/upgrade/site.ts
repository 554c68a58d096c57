/** The app that visitors use during an update. Its database is backed up, and one of its jobs has raised an alert. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import type { Message } from '../../../src/agent/cluster/alertsRecord';
import type { Bucket } from '../../../src/core/model/data/backups';
import { startReceiver } from '../../webhookReceiver';
import { folderOf } from '../apps/apps';
import { sqlAsApp } from '../rig/database';
import { eventually } from '../rig/eventually';
import { INTERNET } from '../rig/stage';
import { context, keepingWork, type OpenCluster } from '../rig/window';

/** underRequests visits the app of this name. */
export const SITE = 'site';
const FAILING_JOB = 'cron.1';
/** The nodes share this computer's disk, which may really be nearly full, and Debian 13 will grow old. */
const UNRELATED_ALERTS = ['disk', 'restoreRoom', 'oldSystem'];

/** `/cgi-bin/store?NAME` writes a file with its own name to /data. */
export const siteWith = (...moreJobs: { command: string; schedule: string }[]) =>
  folderOf({
    Dockerfile: `FROM busybox
COPY store /www/cgi-bin/
RUN chmod 755 /www/cgi-bin/store && echo hello > /www/index.html
USER node
EXPOSE 8080
CMD exec httpd -f -p 8080 -h /www
`,
    store: `#!/bin/sh
printf 'Content-Type: text/plain\\r\\n\\r\\n'
echo "$QUERY_STRING" | dd of="/data/$QUERY_STRING" conv=fsync && printf stored
`,
    'app.json': JSON.stringify({
      cron: [{ command: 'test -n "$MENDED"', schedule: '@daily', maintenance: true }, ...moreJobs],
    }),
  });

/** Sets up alerts, and lets the job fail. */
export async function raiseAlert(old: OpenCluster, story: TestContext) {
  const webhook = await startReceiver(story, INTERNET);
  await old.operator.alerts.setUp(old.id, { url: webhook.origin, format: 'json' }, context);
  await old.operator.apps.runJob(old.id, SITE, FAILING_JOB, context);

  const problem = `problem: job ${FAILING_JOB} of ${SITE}`;
  const resolved = `resolved: job ${FAILING_JOB} of ${SITE}`;
  const alerts = () =>
    webhook.requests
      .map(({ body }) => JSON.parse(body) as Message)
      .filter(({ kind }) => !UNRELATED_ALERTS.includes(kind))
      .map(({ status, kind, subject }) => (kind === 'test' ? status : `${status}: ${kind} ${subject}`));
  const waitFor = (alert: string) =>
    eventually(async () => assert.ok(alerts().includes(alert), `"${alert}" is not in ${alerts().join()}`));

  return {
    waitUntilSent: () => waitFor(problem),
    async assertEndIsReported({ operator, id }: OpenCluster): Promise<void> {
      await operator.apps.setConfig(id, SITE, { MENDED: 'yes' }, context);
      assert.equal((await operator.apps.runJob(id, SITE, FAILING_JOB, context)).outcome, 'succeeded');
      await waitFor(resolved);
      assert.deepEqual(alerts(), ['test', problem, resolved]);
    },
  };
}

export const readNotes = (cluster: OpenCluster): Promise<string> => sqlAsApp(cluster, SITE, 'TABLE notes');

/** Sets up backups, and changes a row after the first one. */
export async function backUpNotes(old: OpenCluster, bucket: Bucket) {
  await sqlAsApp(old, SITE, "CREATE TABLE notes AS SELECT 'in the backup' AS body");
  await old.operator.backups.setUp(old.id, bucket, context);
  const backups = await old.operator.backups.list(old.id, context);
  const first = backups.find(({ app }) => app === SITE) ?? assert.fail('There is no backup.');
  await sqlAsApp(old, SITE, "UPDATE notes SET body = 'after the backup'");

  return {
    async assertIsRestored(cluster: OpenCluster): Promise<void> {
      assert.match(await readNotes(cluster), /after the backup/);
      await cluster.operator.backups.restore(cluster.id, SITE, { kind: 'backup', id: first.id }, keepingWork);
      assert.match(await readNotes(cluster), /in the backup/);
    },
    async assertIsKeptBesideNewer({ operator, id }: OpenCluster, since: number): Promise<void> {
      const all = await operator.backups.list(id, context);
      assert.ok(all.some(({ app, takenAt }) => app === SITE && takenAt > since));
      assert.ok(all.some((each) => each.id === first.id));
    },
  };
}
