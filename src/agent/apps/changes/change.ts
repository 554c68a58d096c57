/**
 * The one path of every change to what an app runs: lock, prepare, pass the gate, start the processes, and only then write the record.
 * So the record always names a release that has run, and after any failure it is enough to return to it.
 */
import { LIMITS } from '../../../protocol/rules';
import { updateApp, type AppRecord } from '../../cluster/appRecord';
import { newId } from '../../cluster/recordStore';
import { readRelease, storeRelease, type ReleaseData } from '../../cluster/releaseRecord';
import { patiently } from '../../docker/api';
import { AgentError, hasCode, messageOf } from '../../errors';
import { routedSettings, settingsForRouters } from '../../router/routes';
import { describeLateRouters, waitForRouters } from '../../router/waitForRouters';
import type { Stream } from '../../stream';
import { log, now, SECOND, sleep } from '../../system/timing';
import type { Agent } from '../agent';
import { warnOfLostDatabases } from '../variables/databaseVariables';
import { runReleaseCommand, type ReleaseWatch } from '../containers/oneOff';
import { rollOutWithConnections } from './freeConnections';
import { tasksOf } from './rollOut';
import { tidy, undo } from './undo';
import { checkOf, startSecondsOf } from '../containers/serviceSpec';
import { describeKill, isStopRequested } from './stopReleaseCommand';
import { withCurrentCheck } from './healthOfRelease';
import { HomePageWatch } from './homePageWatch';
import type { ChangeKind } from '../releases/changeKind';
import { adviseOnInit, isReleaseCommandDue } from './releaseCommand';
import { reportIfUnexpected } from '../../system/unexpected';
import { settleModes } from './currentModes';
import { fillNewFolder } from './newFolder';
import { keepFailure } from './keepFailure';
import { stoppedByRollBack, withLockTaken } from './stopBuild';
import { withCommandSource } from './commandSource';
import { createTables, namingAppliedSql } from '../sql/createTables';
import { hashesAfter } from '../sql/gaps';
import type { Tables } from '../../../core/model/deploys/tables';
import { hideUnstoredValues } from '../variables/hideOutput';
import { gate, type Pass } from './gate';
import type { Proposal } from '../proposal';

/** Long enough for a cancelled change to give up its lock. */
const LOCK_WAIT_MS = 3 * SECOND;
/** Long enough for the leader to free a lock that no node claims, such as that of a change which is now repeated after an election. */
const ABANDONED_WAIT_MS = 75 * SECOND;

export interface Change {
  /** Also the id of the release that it makes. */
  readonly id: string;
  readonly old: AppRecord;
  readonly data: ReleaseData;
  /** Changes the record, unless the lock is lost. */
  readonly edit: (edit: (app: AppRecord) => AppRecord) => Promise<AppRecord>;
}

export interface Wanted {
  readonly app: AppRecord;
  readonly data: ReleaseData;
  readonly skipsReleaseCommand?: boolean | undefined;
  /** The user has just applied the schema in a terminal. */
  readonly hasPushedSchema?: boolean | undefined;
  /** The release whose image has the files for a new shared folder. The default is `data`. */
  readonly folderSource?: ReleaseData | undefined;
  /** Only a deploy has them. */
  readonly tables?: Tables | undefined;
  /** What the gate judges, if that is more than `app` and `data` say. */
  readonly proposal?: Proposal | undefined;
}

const lockLost = (app: string): AgentError =>
  new AgentError(
    'interrupted',
    `This node lost contact with the cluster, so the change to ${app} has failed. Its processes may serve until the cluster has returned to the last release. Try again.`,
  );

export function describeBusy(agent: Agent, { name, change }: AppRecord): string {
  const busy = `Another change to ${name} is in progress (${change?.job ?? 'deploy'}).`;
  if (change?.container === undefined) return `${busy} Try again when it has finished.`;
  return `${busy} Its release command is still running, for at most ${LIMITS.releaseCommandMinutes} minutes. Try again when it has finished. If it hangs, run Stop Release Command on the app's Releases row in the editor, or ${describeKill(agent, change)}.`;
}

async function lock(
  agent: Agent,
  name: string,
  change: NonNullable<AppRecord['change']>,
  signal: AbortSignal,
): Promise<AppRecord> {
  const { peers } = agent;
  const start = now();
  for (;;) {
    const app = await updateApp(name, (record) => withLockTaken(record, change));
    if (app.change?.id === change.id) return app;
    const claimed = [...agent.changes, ...peers.living.flatMap((node) => peers.lastReport(node)?.changes ?? [])];
    const limit = claimed.includes(app.change?.id ?? '') ? LOCK_WAIT_MS : ABANDONED_WAIT_MS;
    if (now() - start > limit) throw new AgentError('busy', describeBusy(agent, app));
    await sleep(250, signal);
  }
}

interface Locking {
  readonly app: string;
  readonly what: ChangeKind;
  readonly signal: AbortSignal;
  /** The work is about several apps, so it knows best in whose log a failure belongs. */
  readonly isShared?: boolean;
  /** The work begins with a build. */
  readonly isBuilding?: boolean;
}

/** Runs `work` while no other change of the app can. If this node dies, the leader takes the lock away. */
export async function withLock<T>(
  agent: Agent,
  { app, what, signal, isShared = false, isBuilding }: Locking,
  work: (id: string, old: AppRecord) => Promise<T>,
): Promise<T> {
  const id = newId();
  agent.changes.add(id);
  agent.news.announce();
  try {
    const old = await lock(agent, app, { id, node: agent.address, job: what, isBuilding }, signal);
    try {
      return await work(id, old);
    } catch (error) {
      if (!isShared) keepFailure(agent, old, what, error);
      throw error;
    } finally {
      await updateApp(app, (record) => (record.change?.id === id ? { ...record, change: undefined } : record)).catch(
        (error: unknown) => {
          if (!hasCode(error, 'notFound')) log(`The leader will unlock ${app}: ${messageOf(error)}`);
        },
      );
    }
  } finally {
    agent.changes.delete(id);
    agent.news.announce();
  }
}

const editLocked = (name: string, id: string, edit: (app: AppRecord) => AppRecord): Promise<AppRecord> =>
  updateApp(name, (record) => {
    if (record.stoppedBuild === id) throw stoppedByRollBack(name);
    if (record.change?.id !== id) throw lockLost(name);
    return edit(record);
  });

/** Call it with the app's lock. */
export async function beginChange(id: string, old: AppRecord): Promise<Change> {
  const edit: Change['edit'] = (how) => patiently(() => editLocked(old.name, id, how));
  return { id, old, data: await patiently(() => readRelease(old.releases[0])), edit };
}

interface Request extends Pick<Locking, 'app' | 'what' | 'isBuilding'> {
  readonly startSeconds?: number | undefined;
  /** The apps that the same deploy releases after this one. */
  readonly laterApps?: readonly string[];
}

/** `prepare` says what the app should become, or returns undefined if it is that already. Resolves with the current version. */
export async function changeApp(
  agent: Agent,
  stream: Stream,
  request: Request,
  prepare: (change: Change) => Promise<Wanted | undefined> | Wanted | undefined,
): Promise<{ version: number }> {
  const result = await withLock(agent, { ...request, signal: stream.signal }, async (id, old) => {
    const change = await beginChange(id, old);
    const wanted = await prepare(change);
    if (wanted === undefined) return old;
    const data = { before: change.data, after: wanted.data };
    const pass = await gate(agent, stream, [wanted.proposal ?? { what: request.what, old, app: wanted.app, data }]);
    return await applyChange(agent, stream, request, change, wanted, pass);
  });
  return { version: result.releases[0]?.version ?? 0 };
}

const withRevisedStop = (data: ReleaseData): ReleaseData =>
  data.build === undefined ? data : { ...data, build: { ...data.build, hasRevisedStop: true } };

/** The pass is only a proof for the compiler. */
export const applyChange: (
  agent: Agent,
  stream: Stream,
  request: Request,
  change: Change,
  wanted: Wanted,
  pass: Pass,
) => Promise<AppRecord> = (agent, stream, request, change, wanted) =>
  namingAppliedSql((onApplied) => carryOut(agent, stream, request, change, wanted, onApplied));

async function carryOut(
  agent: Agent,
  stream: Stream,
  request: Request,
  { id, old, data: before, edit }: Change,
  wanted: Wanted,
  onApplied: (files: readonly string[]) => void,
): Promise<AppRecord> {
  const { app: name, what } = request;
  const releases = wanted.app.releases.map((release) => (release.id === id ? { ...release, by: stream.by } : release));
  const isJudged = (what === 'deploy' || what === 'config') && stream.consent?.isForced !== true;
  const app = withCurrentCheck(agent, old, { ...wanted.app, releases }, isJudged);
  const { tables } = wanted;
  const isRelease = app.releases[0]?.id === id;
  const data = isRelease ? withRevisedStop(wanted.data) : wanted.data;
  // The gate may have dismissed SQL files since `app` was read.
  const hashesOf = (record: AppRecord) => hashesAfter(tables === undefined ? app : record, tables);
  const startSeconds = request.startSeconds ?? startSecondsOf(data.config, checkOf(app, data));
  const checkLock = () => editLocked(name, id, (record) => record);
  // The release command may need those files too.
  const newFolder = await fillNewFolder(stream, what, app, wanted.folderSource ?? data, edit);
  if (isRelease) {
    for (const text of warnOfLostDatabases(app, data)) stream.send({ event: 'warning', text });
    const watch: ReleaseWatch = {
      noteContainer: (container) =>
        edit((record) => ({ ...record, change: record.change && { ...record.change, container } })),
      isStopRequested: () => isStopRequested(agent, id),
      keepOutput(lines, hasFailed) {
        const kept = hasFailed === true ? hideUnstoredValues(lines, before, data) : lines;
        agent.traffic.addLines(app, { process: 'release', version: app.releases[0]?.version ?? 0 }, kept);
      },
    };
    const noteUnfinished = (unfinishedInit: string | undefined) => edit((record) => ({ ...record, unfinishedInit }));
    // The tables stay, even if this release does not start.
    if (
      tables !== undefined &&
      (await createTables(agent, stream, { app, data, tables, onApplied, noteUnfinished }, watch, before.build))
    )
      await edit((record) => ({ ...record, ...hashesOf(record), schemaHash: data.build?.schemaHash }));
    else if (wanted.hasPushedSchema !== true) adviseOnInit(stream, tables?.scripts ?? [], data, before.build ?? app);
    if (wanted.skipsReleaseCommand !== true && (await isReleaseCommandDue(stream, what, wanted, before.build)))
      await runReleaseCommand(stream, app, data, watch).catch(async (error: unknown) => {
        throw what === 'deploy' ? await withCommandSource(error, app, data) : error;
      });
    await patiently(() => storeRelease(name, id, data), stream.signal);
  }
  let running: AppRecord;
  let hasMadeRoom = false;
  try {
    const settle = () => settleModes(old, { before, data, what });
    const current = { ...app, modes: await patiently(settle, stream.signal) };
    const homePage =
      isJudged && app.checkAsks === true ? new HomePageWatch(agent, stream, { old, app, edit }) : undefined;
    const rollOut = { old, app: current, data, startSeconds, checkLock, homePage, laterApps: request.laterApps };
    running = await rollOutWithConnections(agent, stream, what, rollOut, () => (hasMadeRoom = true));
    stream.signal.throwIfAborted();
    // The lock stays in the record, so this write can be repeated if its reply is lost.
    await edit(({ change, plan = running.plan, builtOn, checks, modes, ...record }) => ({
      ...running,
      ...hashesOf(record),
      unfinishedInit: record.unfinishedInit,
      newFolder,
      change,
      plan,
      builtOn,
      checks,
      modes,
      site: record.site,
      callers: record.callers,
      copyOf: record.copyOf,
    }));
  } catch (error) {
    throw await undo(agent, stream, { name, checkLock, hasMadeRoom }, error);
  }
  await tidy(running).catch((error: unknown) => log(`The leader will clean up ${name}: ${messageOf(error)}`));
  await waitUntilRouted(agent, stream, running);
  return running;
}

async function waitUntilRouted(agent: Agent, stream: Stream, app: AppRecord): Promise<void> {
  const count = app.scale['web'] ?? 0;
  stream.send({ event: 'step', step: 'route', text: 'Waiting for the routers' });
  const web = (await tasksOf(app).catch(reportIfUnexpected))?.filter(({ type }) => type === 'web');
  if (web === undefined) return;
  const current = web.filter(({ isWanted, state }) => isWanted && state === 'running').map((task) => task.containerId);
  const wanted = routedSettings(settingsForRouters(app));
  const late = await waitForRouters(
    agent.peers,
    app.name,
    ({ ids, settings = wanted }) =>
      settings === wanted && ids.every((id) => current.includes(id)) && ids.length === Math.min(count, current.length),
  );
  for (const text of describeLateRouters(late)) stream.send({ event: 'warning', text });
}
