/** The app `site` has rows, keys and files in a small image, so it is the one that is restored again and again. */
import assert from 'node:assert/strict';
import type { Bucket } from '../../../../src/core/model/data/backups';
import type { OperationContext } from '../../../../src/core/model/cluster/requests';
import { sqlAsApp } from '../../rig/database';
import { context, type OpenCluster } from '../../rig/window';
import { runInApp } from '../cluster';

export const SITE = 'site';
/** The primary domain, which has a certificate. */
export const DOMAIN = 'www.site.test';
export const OTHER_DOMAIN = 'site.test';

/** The ids of one round of backups. */
interface Saved {
  readonly apps: string;
  readonly dump: string;
}

export async function cancelAt(step: RegExp, work: (context: OperationContext) => Promise<unknown>): Promise<void> {
  const cancel = new AbortController();
  const report = (text: string): void => (step.test(text) ? cancel.abort() : undefined);
  await assert.rejects(work({ signal: cancel.signal, report }), { name: 'AbortError' });
}

/** What the tests do with the site on either cluster. */
export function siteOn(cluster: OpenCluster, bucket: Bucket) {
  const { operator, id } = cluster;
  const { apps, backups, clusterRestores, redis } = operator;
  const sql = (script: string) => sqlAsApp(cluster, SITE, script);
  return {
    sql,
    rows: async () => /^rows: (.*)$/m.exec(await sql("SELECT 'rows: ' || string_agg(n::text, ' ') FROM t"))?.[1],
    key: async () => (await redis.runCli(id, SITE, 'GET key', context)).output.trim(),
    shell: (command: string) => runInApp(cluster, SITE, command),
    isPaused: async () => (await apps.list(id, context.signal)).some((app) => app.id === SITE && app.isPaused === true),
    /** Gives the place of existing files that need the user's consent. */
    async addFolder(inherit: boolean, on = context) {
      const storage = { kind: 'bucket', bucket } as const;
      return (await apps.folders.add(id, { app: SITE, path: '/data', storage, inherit }, on)).existing;
    },
    async findNewest(): Promise<Saved> {
      const [all, dumps] = await Promise.all([clusterRestores.list(id, bucket, context), backups.list(id, context)]);
      return { apps: all[0]?.id ?? assert.fail(), dump: dumps.find(({ app }) => app === SITE)?.id ?? assert.fail() };
    },
    restoreRows: ({ dump }: Saved, on = context) => backups.restore(id, SITE, { kind: 'backup', id: dump, bucket }, on),
    undo: () => backups.restore(id, SITE, { kind: 'undo' }, context),
    /** Gives the outcome and the notes. */
    async restoreApp(saved: Saved, choices: { apps?: string[]; isOldClusterGone?: boolean }, on = context) {
      const result = await clusterRestores.restore(id, { bucket, id: saved.apps, ...choices }, on);
      const app = result.apps.find(({ name }) => name === SITE);
      return `${app?.outcome}: ${app?.notes.join(' ')}`;
    },
  };
}
