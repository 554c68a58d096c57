/** The last part of an app's restore, once its rows are back: its configuration, and then its image. */
import { Readable } from 'node:stream';
import { describeBadAnswer, isGoodAnswer } from '../../../core/deploy/release/deployNotes';
import { withoutWorkers } from '../../../core/model/apps/modes';
import { additionalNameOf } from '../../../core/model/data/databaseNames';
import { formatSize } from '../../../core/model/format';
import { describeLackingSql } from '../../../core/model/data/restore';
import { stepEvent, type Input, type Result } from '../../../protocol';
import type { Agent, Handlers } from '../../apps/agent';
import { changeApp, type Change, type Wanted } from '../../apps/changes/change';
import { withVariables } from '../../apps/variables/databaseVariables';
import { checkRoom, waitForCopies } from '../../apps/deploys/distribute';
import { withRelease } from '../../apps/releases/releases';
import { waitForVisit } from '../../apps/visit';
import { linkOf, withLink } from '../../cluster/databaseLinks';
import { withSettings, type AppRecord } from '../../cluster/appRecord';
import { readState, type State } from '../../cluster/state';
import { openRepository } from '../../backups/backupStreams';
import { allCountsOf, blobFile, readContents, type SavedApp } from '../../backups/contents';
import type { Repository } from '../../backups/repository';
import { AgentError } from '../../errors';
import { storeImage, type BlobSource } from '../../deploy/registry';
import { planRoutes } from '../../router/routes';
import type { Stream } from '../../stream';
import { findLackingSteps } from '../database/lackingSql';
import { appExists, savedAppOf, beginAppRestore } from './beginApp';
import { endPause } from './endPause';
import { findNameOwner, isUnfinished, listClusterBackups, readClusterBackup } from './findApps';
import { restoreRedis } from './restoreRedis';

const SUMMARY = 'Restore from a backup';
/** An image takes about twice its compressed size when it is unpacked. */
const UNPACKED = 2;

function withStage(app: AppRecord, stage: 'start' | 'done'): AppRecord {
  return { ...app, restore: app.restore && { ...app.restore, stage } };
}

/** Another computer may have gone on with another backup meanwhile. */
function requireUnfinished(app: AppRecord, backup: string): void {
  if (!isUnfinished(app) || !(app.restore?.backup ?? backup).startsWith(backup))
    throw appExists({ apps: [app], domains: [] }, app.name);
}

const scaleOf = ({ pause }: AppRecord, saved: SavedApp) =>
  pause === undefined ? allCountsOf(saved) : withoutWorkers(allCountsOf(saved));

/** The configuration is a release of its own, so that the user can correct it, or deploy other code, if the image does not start. */
export function withConfiguration(state: State, { id, old, data: own }: Change, saved: SavedApp): Wanted | undefined {
  if (old.restore?.stage !== 'data') return undefined;
  const hosts = planRoutes(state, []).routes.find((route) => route.app === old.name)?.hosts ?? [];
  const primaryDomain = hosts.find((host) => host === saved.settings.primaryDomain) ?? null;
  const taken = findNameOwner(state, saved) === undefined ? {} : { internalName: null };
  // The record already has those of its paths whose targets are here.
  const settings = { ...saved.settings, primaryDomain, paths: [], ...taken, ...old.settings };
  let app = withSettings({ ...old, plan: saved.plan, tableHashes: saved.tableHashes }, settings);
  for (const { id: database, scheme } of saved.databases) {
    const name = additionalNameOf(database);
    const url = linkOf(old, name)?.url;
    if (url === undefined)
      throw new AgentError('notFound', `The database ${database} is missing. Run Restore Cluster again.`);
    app = withLink(app, name, { url: url.replace(/^\w+/, scheme) });
  }
  const restored = { ...saved.release, build: undefined };
  // Variables that the user has set in the meantime stay.
  const data = withVariables(restored, own.config)?.data ?? restored;
  app = withRelease({ ...app, formerScale: scaleOf(old, saved), stopped: saved.stopped }, id, SUMMARY, data);
  return { app: withStage(app, saved.release.build === undefined ? 'done' : 'start'), data };
}

export function withImage({ id, old, data: configured }: Change, saved: SavedApp): Wanted {
  const data = { ...configured, build: saved.release.build };
  return { app: withStage(withRelease({ ...old, scale: scaleOf(old, saved) }, id, SUMMARY, data), 'done'), data };
}

/** The layers go from restic to the registry as streams, and the registry checks their digests. */
export function blobsIn(agent: Agent, stream: Stream, repository: Repository, backup: string): BlobSource {
  let total = 0;
  let done = 0;
  return {
    checkRoom(bytes) {
      total = bytes;
      checkRoom(agent, bytes * UNPACKED);
    },
    open({ digest, size }) {
      stream.send(stepEvent('pull', 'Downloading the image', `${formatSize(done)} of ${formatSize(total)}`));
      done += size;
      return Promise.resolve(Readable.from(repository.readFile(backup, blobFile(digest)), { objectMode: false }));
    },
  };
}

async function finishAppRestore(
  agent: Agent,
  client: Stream,
  { bucket, id: backup, app: name, starts, skipReleaseCommand = false }: Input<'finishAppRestore'>,
): Promise<Result<'finishAppRestore'>> {
  const notes: string[] = [];
  const stream: Stream = {
    ...client,
    send: (event) => (event.event === 'warning' ? void notes.push(event.text) : client.send(event)),
  };
  const repository = await openRepository(bucket, stream.signal);
  const saved = savedAppOf(await readContents(repository, backup), name);
  const request = { app: name, what: 'restore' } as const;
  // The client stops cancelling at a change's last step, so it must not see that of this first change.
  const quiet: Stream = { ...stream, send: (event) => (event.event === 'step' ? undefined : stream.send(event)) };
  await changeApp(agent, quiet, request, async (change) => {
    requireUnfinished(change.old, backup);
    return withConfiguration(await readState(), change, saved);
  });
  const { build } = saved.release;
  const { image } = saved;
  if (!starts || build === undefined || image === undefined) return { notes };

  await changeApp(agent, stream, request, async (change) => {
    const { old, edit } = change;
    requireUnfinished(old, backup);
    const { tag } = build;
    await agent.images.receive(
      tag,
      () => storeImage(tag, Buffer.from(image.manifest), blobsIn(agent, stream, repository, backup)),
      () => edit((app) => ({ ...app, change: app.change && { ...app.change, tag } })),
      stream.signal,
    );
    await waitForCopies(agent, stream, name, tag);
    notes.push(...describeLackingSql(await findLackingSteps(old, change.data)));
    // Without a restored database, a migration could only change one that the old cluster still uses.
    return { ...withImage(change, saved), skipsReleaseCommand: skipReleaseCommand || saved.databases.length === 0 };
  });
  if ((saved.scale['web'] ?? 0) === 0) return { notes };
  const { status } = await waitForVisit(agent, name);
  if (!isGoodAnswer(status)) notes.push(`${name} ${describeBadAnswer(status)}. Run Show App Logs to find the cause.`);
  return { notes, status };
}

export const CLUSTER_RESTORE_HANDLERS = {
  listClusterBackups,
  readClusterBackup,
  beginAppRestore,
  restoreRedis,
  finishAppRestore,
  endPause,
} satisfies Partial<Handlers>;
