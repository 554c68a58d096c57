/** The apps of a folder are built one by one, and released only when all builds have passed. Their new variables wait for that too. */
import { joinNames } from '../../../core/model/format';
import type { Input, Result } from '../../../protocol';
import { warnOfMissingBackups } from './missingBackups';
import { updateApp, type AppRecord } from '../../cluster/appRecord';
import { readRelease, storeRelease, type Build } from '../../cluster/releaseRecord';
import { patiently } from '../../docker/api';
import { AgentError, hasCode, messageOf, Refused } from '../../errors';
import type { Stream } from '../../stream';
import { HOUR, log } from '../../system/timing';
import { reportIfUnexpected } from '../../system/unexpected';
import type { Agent } from '../agent';
import { asIfChanged, withChanges } from '../changes/appChanges';
import { checkNewVariables } from '../appStreams';
import { buildRelease, overtaken } from './buildRelease';
import { applyChange, beginChange, withLock, type Change, type Wanted } from '../changes/change';
import { withVariables } from '../variables/databaseVariables';
import { announceJobs, announcePauses, withDeploy } from './deploy';
import { readPlannedApp } from '../releases/keptPlans';
import { keepFailure } from '../changes/keepFailure';
import { findPush, warnOfOtherSteps } from '../changes/releaseCommand';
import { hasImage } from '../releases/releases';
import { checkSettings } from '../settings';
import { joinSite, leaveEarlierSite, undoTakeOver } from '../sites';
import { interactivePushOf, isPlannedPush } from '../../../core/model/deploys/releaseCommands';
import { gate } from '../changes/gate';
import { proposeDeploy } from '../changes/proposals';

/** The user may take long to answer a question between the builds and the release. */
const KEPT_MS = 6 * HOUR;

type Turn = Input<'releasePrepared'>['apps'][number];

export async function prepare(
  agent: Agent,
  stream: Stream,
  input: Input<'prepareArchive'> | Input<'prepareImage'>,
): Promise<Result<'prepareArchive'>> {
  const { app: name, changes } = input;
  const locking = { app: name, what: 'deploy', signal: stream.signal, isBuilding: true } as const;
  return await withLock(agent, locking, async (id, old) => {
    const change = await beginChange(id, old);
    if (!hasImage(old)) await joinSite(agent, changes.record?.site, [name]);
    const planned = input.planned ?? (await readPlannedApp(name));
    const { data, base } = await buildRelease(agent, stream, input, asIfChanged(change, changes), {
      planned,
      record: changes.record,
    });
    await patiently(() => storeRelease(name, id, data), stream.signal);
    await change.edit((app) => ({ ...app, base, prepared: { id, tag: data.build.tag, at: Date.now() } }));
    return { id, push: findPush(data.build, change.data.build) };
  });
}

/** @throws AgentError busy if the app is no longer as it was when the user agreed */
async function checkTurn(stream: Stream, { app, id, changes }: Turn, { old, data }: Change): Promise<void> {
  if (old.prepared?.id !== id) throw overtaken(app);
  const config = new Map(Object.entries(data.config));
  const changed = Object.entries(changes.replaces).flatMap(([name, value]) =>
    [value, changes.values[name]].includes(config.get(name) ?? null) ? [] : name,
  );
  if (changed.length > 0)
    throw new AgentError('busy', `${joinNames(changed)} of ${app} was changed since this deploy began. Deploy again.`);
  checkNewVariables(stream, old, data, changes.values);
  await checkSettings(app, changes.settings);
}

function wantedBy(stream: Stream, turn: Turn, { id, old, data: before }: Change, build: Build | undefined): Wanted {
  const changed = withVariables(before, turn.changes.values);
  const data = { ...(changed?.data ?? before), build };
  const app = withDeploy(stream, { id, old: withChanges(old, turn.changes) }, data, {
    ...turn,
    commit: undefined,
    values: changed?.summary,
  });
  if (turn.skipReleaseCommand === true && build !== undefined) warnOfOtherSteps(stream, build);
  // The push that the user has run is not repeated. It may be that of `init`, beside another release command.
  const isPush = interactivePushOf(build?.releaseCommand ?? '') !== undefined;
  const hasPushedSchema = turn.skipReleaseCommand === true;
  const isDue = (script: string): boolean => !hasPushedSchema || !isPlannedPush(script);
  const tables = turn.tables && { ...turn.tables, scripts: turn.tables.scripts.filter(isDue) };
  return { app, data, hasPushedSchema, skipsReleaseCommand: hasPushedSchema && isPush, tables };
}

type Locked = readonly { readonly turn: Turn; readonly change: Change }[];

function withLocks<T>(
  agent: Agent,
  signal: AbortSignal,
  [turn, ...others]: readonly Turn[],
  work: (locked: Locked) => Promise<T>,
): Promise<T> {
  if (turn === undefined) return work([]);
  return withLock(agent, { app: turn.app, what: 'deploy', signal, isShared: true }, async (id, old) => {
    const change = await beginChange(id, old);
    return await withLocks(agent, signal, others, (locked) => work([{ turn, change }, ...locked]));
  });
}

const discard = (name: string, id: string): Promise<unknown> =>
  updateApp(name, (app) => (app.prepared?.id === id ? { ...app, prepared: undefined } : app)).catch((error: unknown) =>
    log(`The leader will discard the unused image of ${name}: ${messageOf(error)}`),
  );

export async function releasePrepared(
  agent: Agent,
  stream: Stream,
  { apps }: Input<'releasePrepared'>,
): Promise<Result<'releasePrepared'>> {
  try {
    return await withLocks(agent, stream.signal, apps, async (locked) => {
      const built = [];
      for (const { turn, change } of locked) {
        await checkTurn(stream, turn, change);
        const { build } = await patiently(() => readRelease(turn), stream.signal);
        built.push({ turn, change, build });
      }
      const pass = await gate(
        agent,
        stream,
        built.map(({ turn: { changes, commit, tables }, change, build }) =>
          proposeDeploy(change, changes, { commit, tables, build }),
        ),
      );
      // An app that runs already joins only now, and all do before the first of them starts.
      const declared = apps.filter(({ changes }) => changes.record !== undefined);
      const first = declared[0]?.changes.record?.site;
      const names = declared.map(({ app }) => app);
      const joined = await joinSite(agent, first, names);
      const takenOver = built.filter(
        ({ change: { old, data } }) => joined.includes(old.name) && hasImage(old) && data.build?.record?.site !== first,
      );
      const released = [];
      try {
        for (const [index, { turn, change, build }] of built.entries()) {
          stream.send({ event: 'app', app: turn.app });
          stream.signal.throwIfAborted();
          // The nodes unpack the image of a change ahead of its processes.
          await change.edit((app) => ({ ...app, change: app.change && { ...app.change, tag: app.prepared?.tag } }));
          const wanted = wantedBy(stream, turn, change, build);
          const laterApps = apps.slice(index + 1).map((each) => each.app);
          const app = await applyChange(
            agent,
            stream,
            { ...turn, what: 'deploy', laterApps },
            change,
            wanted,
            pass,
          ).catch((error: unknown) => {
            keepFailure(agent, change.old, 'deploy', error);
            throw error;
          });
          announceJobs(stream, app);
          await warnOfMissingBackups(agent, stream, app);
          released.push(app);
        }
      } catch (error) {
        for (const { change } of takenOver) await undoTakeOver(agent, change.old).catch(reportIfUnexpected);
        throw error;
      }
      await leaveEarlierSite(
        agent,
        released.find(({ name }) => name === first),
        names,
      );
      announcePauses(agent, stream, released);
      return { versions: released.map(({ releases }) => releases[0]?.version ?? 0) };
    });
  } catch (error) {
    // The client repeats the request after an election, or with consent.
    if (!hasCode(error, 'noQuorum') && !(error instanceof Refused))
      for (const { app, id } of apps) await discard(app, id);
    throw error;
  }
}

/** For the leader. A deploy that was cancelled, or whose next build has failed, leaves its images. */
export async function discardOldImages(apps: readonly AppRecord[]): Promise<void> {
  for (const { name, prepared, change } of apps)
    if (prepared !== undefined && change === undefined && Date.now() - prepared.at > KEPT_MS)
      await discard(name, prepared.id);
}
