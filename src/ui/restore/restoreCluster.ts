import type { ClusterRestoreRequest } from '../../core/restore/clusterRestoreOperations';
import type { Bucket } from '../../core/model/data/backups';
import {
  isChosenAtFirst,
  isRestorable,
  type ClusterBackup,
  type FoundApp,
  type RestoredCluster,
} from '../../core/model/data/restoreCluster';
import { invalidInput } from '../../core/model/errors';
import { formatAge, joinNames } from '../../core/model/format';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import type { Operator } from '../../core/operator';
import type { Arguments } from '../arguments';
import { clusterCommand } from '../calls/frames';
import { choose, chooseSeveral, confirm, showWarning, tell } from '../dialogs';
import { withProgress } from '../progress';
import type { TargetOptions } from '../target';
import { askForBucket, BUCKET_ARGUMENTS, readBucket } from '../backups/askForBucket';
import { describeFound, describePlan, describeResult, STATES } from './describeClusterRestore';
import { formatTime } from '../backups/chooseBackup';
import { SKIP_ARGUMENT, confirmSkip } from '../calls/skipReleaseCommand';
import { withConsent } from '../calls/consent';

/** A dialog can't scroll. */
const SHOWN_REFUSALS = 3;

const CLUSTERS: TargetOptions = {
  question: 'Which cluster should get the apps?',
  needs: 'databases',
  none: 'Restore Cluster fills a cluster with Docker Swarm. Run Create Cheap Cluster first.',
};

async function listBackups(core: Operator, id: string, bucket: Bucket): Promise<[ClusterBackup, ...ClusterBackup[]]> {
  const [newest, ...older] = await withProgress('Reading the backups', (context) =>
    core.clusterRestores.list(id, bucket, context),
  );
  if (newest !== undefined) return [newest, ...older];
  throw invalidInput(
    'The bucket has no backup of apps. If the old cluster still runs, run Include Apps in Backups on it. Otherwise deploy the apps again, and run Restore Database.',
  );
}

async function readRequest(core: Operator, id: string, args: Arguments): Promise<ClusterRestoreRequest> {
  const request = {
    bucket: readBucket(args),
    apps: args.has('apps') ? args.strings('apps') : undefined,
    isOldClusterGone: args.boolean('oldClusterIsGone', false),
    ...(args.boolean(SKIP_ARGUMENT, false) && { skipReleaseCommand: true }),
  };
  if (args.has('backup')) return { ...request, id: args.string('backup') };
  const backups = await listBackups(core, id, request.bucket);
  const newest = backups.filter((each) => each === backups.find(({ cluster }) => cluster === each.cluster));
  if (newest.length === 1) return { ...request, id: backups[0].id };
  const choices = newest.map((each) => `${each.id.slice(0, 8)} of ${each.cluster}`);
  throw invalidInput(`Several clusters use this bucket, so pass "backup". The newest are ${joinNames(choices)}.`);
}

async function tellRefusals(origin: string, apps: readonly FoundApp[]): Promise<void> {
  const detail = apps.slice(0, SHOWN_REFUSALS).map(describeFound).join('\n\n');
  await showWarning(`The backup of ${origin} was not restored, because the apps exist.`, { modal: true, detail });
}

async function askForRequest(
  core: Operator,
  { id, name }: ClusterSnapshot,
): Promise<ClusterRestoreRequest | undefined> {
  const { bucket } = (await askForBucket(core, id, 'Restore Cluster')) ?? {};
  if (bucket === undefined) return undefined;
  const backups = (await listBackups(core, id, bucket)).map((backup) => ({
    label: `${backup.cluster} · ${formatTime(backup.takenAt)}`,
    description: `${formatAge(Date.now() - backup.takenAt)} ago${backup.cluster === id ? ' · this cluster' : ''}`,
    source: { bucket, id: backup.id },
  }));
  const { source } = (await choose(backups, { title: `Which backup do you want to restore into ${name}?` })) ?? {};
  if (source === undefined) return undefined;

  const found = await withProgress('Reading the backup', (context) => core.clusterRestores.read(id, source, context));
  const origin = `${found.cluster} from ${formatTime(found.takenAt)}`;
  if (found.apps.length === 0) throw invalidInput(`The backup of ${origin} has no apps. Choose an earlier one.`);
  const items = found.apps.map((app) => ({
    label: app.name,
    description: STATES[app.state],
    detail: describeFound(app),
    picked: isChosenAtFirst(app),
    app,
  }));
  const title = `Which apps of ${origin} do you want to restore?`;
  const picked = found.apps.some(isRestorable) ? await chooseSeveral(items, { title }) : items;
  if (picked === undefined || picked.length === 0) return undefined;
  const chosen = picked.map(({ app }) => app);
  const restored = chosen.filter(isRestorable);
  if (restored.length === 0) {
    await tellRefusals(origin, chosen);
    return undefined;
  }

  // A cluster's own backup has no old cluster to wait for.
  const isOwn = found.cluster === id;
  const paused = 'Restore with a Pause';
  const buttons = isOwn ? ['Restore'] : [paused, 'Restore, the Old Cluster Is Gone'];
  const question = `Restore ${joinNames(restored.map((app) => app.name))} of ${origin} into ${name}?`;
  const answer = await showWarning(question, { modal: true, detail: describePlan(found, restored, isOwn) }, ...buttons);
  const apps = picked.map(({ label }) => label);
  return answer === undefined ? undefined : { ...source, apps, isOldClusterGone: answer !== paused };
}

async function restoreOfferingToSkip(
  restore: (changes?: Partial<ClusterRestoreRequest>) => Promise<RestoredCluster>,
): Promise<RestoredCluster> {
  const first = await restore();
  const failed = first.apps.filter(({ hasReleaseCommandFailed }) => hasReleaseCommandFailed);
  const apps = failed.map(({ name }) => name);
  if (failed.length === 0 || !(await confirmSkip(joinNames(apps), failed[0]?.notes[0] ?? ''))) return first;
  const second = await restore({ apps, skipReleaseCommand: true });
  const merged = first.apps.map((app) => {
    const again = second.apps.find(({ name }) => name === app.name);
    // The notes after the failure are about the rows, which only the first try has loaded.
    return again === undefined ? app : { ...again, notes: [...new Set([...again.notes, ...app.notes.slice(1)])] };
  });
  return { ...first, apps: merged };
}

export const restoreCluster = clusterCommand(
  { ...CLUSTERS, allow: [...BUCKET_ARGUMENTS, 'backup', 'apps', 'oldClusterIsGone', SKIP_ARGUMENT] },
  async ({ core, cluster }, call, { documents }) => {
    const { id, name } = cluster;
    const request = await (call.by === 'apiCaller' ? readRequest(core, id, call.args) : askForRequest(core, cluster));
    if (request === undefined) return undefined;
    const restore = (changes: Partial<ClusterRestoreRequest> = {}) =>
      withProgress(`Restoring into ${name}`, (context) =>
        core.clusterRestores.restore(id, { ...request, ...changes }, context),
      );
    if (call.by === 'apiCaller') return await restore();
    const result = await restoreOfferingToSkip(restore);
    const isPaused = request.isOldClusterGone !== true && result.apps.some(({ outcome }) => outcome !== 'skipped');
    const title = `Restore into ${name}`;
    await documents.show(title, describeResult(title, result, isPaused));
    const unfinished = result.apps.flatMap((app) => (app.outcome === 'restored' ? [] : app.name));
    if (unfinished.length > 0)
      void showWarning(`Not restored: ${joinNames(unfinished)}. The report has the cause.`, 'OK');
    return result;
  },
);

const RUN_JOBS = 'Run the Jobs Again';
const EMPTY_REDIS = 'Empty Redis';

/** Resolves with the apps whose Redis the user wants emptied. Undefined: cancelled. */
async function askAboutJobs(core: Operator, { id, name, redis = [] }: ClusterSnapshot): Promise<string[] | undefined> {
  const queues = redis.filter(({ state, isCache }) => state === 'attached' && !isCache);
  if (queues.length === 0) return [];
  const apps = await withProgress(`Reading the apps of ${name}`, ({ signal }) => core.apps.list(id, signal));
  const detail = `Jobs that were waiting at the backup may have run on the old cluster since, so a mail or a payment could be sent twice.\n\n"${EMPTY_REDIS}" deletes all its keys, also sessions and jobs that have never run. The backup keeps its copy.`;
  const emptied: string[] = [];
  for (const { app } of queues) {
    if (!apps.some((each) => each.id === app && each.isPaused === true)) continue;
    const question = `Should the jobs in the Redis of ${app} run again?`;
    const answer = await showWarning(question, { modal: true, detail }, RUN_JOBS, EMPTY_REDIS);
    if (answer === undefined) return undefined;
    if (answer === EMPTY_REDIS) emptied.push(app);
  }
  return emptied;
}

export const endPause = clusterCommand(
  {
    ...CLUSTERS,
    question: "Which cluster's apps should take over?",
    confirms: 'Ending the pause, after which the jobs in a restored Redis run again,',
  },
  async ({ core, cluster }, call) => {
    const { id, name } = cluster;
    const detail = `The restored apps on ${name} start their workers and scheduled jobs, and write to their shared folders. They go on with the data that they have: nothing newer is loaded. The cluster sends alerts and renews the certificates. If the old cluster still runs these apps, both do the same work, such as sending the same mail.`;
    if (call.by === 'user' && !(await confirm('Is the old cluster gone?', detail, 'End Pause'))) return undefined;
    const emptied = call.by === 'user' ? await askAboutJobs(core, cluster) : [];
    if (emptied === undefined) return undefined;
    const erased = await withConsent(call, { core, cluster }, `Ending the pause on ${name}`, (context) =>
      core.clusterRestores.endPause(id, context, emptied),
    );
    tell(call, `No app on ${name} is paused any more.`);
    return erased;
  },
);
