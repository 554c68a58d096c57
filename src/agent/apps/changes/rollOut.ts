import { ifSaved } from '../../../core/model/apps/appFile';
import { CAUSE_LINES, LastLines } from '../../../core/deploy/diagnosis/lastLines';
import { joinNames } from '../../../core/model/format';
import type { Agent } from '../agent';
import { readProgress, readReported } from '../../cluster/peers';
import type { AppRecord } from '../../cluster/appRecord';
import type { ReleaseData } from '../../cluster/releaseRecord';
import { isMissing, patiently } from '../../docker/api';
import { AgentError, hasCode } from '../../errors';
import { explainUnreachable } from '../../health/listeners';
import type { Stream } from '../../stream';
import { stepEvent, type LogLine } from '../../../protocol';
import { Durations, every, MINUTE, now, SECOND } from '../../system/timing';
import { isMissingFolder } from '../containers/folderMount';
import { findOnlyChange } from '../releases/onlyChange';
import { hideInError, printerOf } from '../variables/hideOutput';
import { readLastLines } from '../logs/logs';
import { watchLostTasks } from '../containers/lostTasks';
import { withRestart } from '../releases/releases';
import { checkOf, portOf, type ServiceTarget } from '../containers/serviceSpec';
import { applyServices, listTasks, serviceTargets, stopOneProcess, type Task } from '../containers/services';
import { describeGuess, warnOfLeftOutWorker } from './guessedWorker';
import type { HomePageWatch } from './homePageWatch';
import type { OneByOne } from './oneByOne';
import { isStartFailure, SecondTries } from '../containers/secondTries';

/** How much is read of a health check's output and of the list of ports. */
const LAST_LINES = 100;
/** If more processes than this start without a port, the fault is not temporary. */
const MAX_REPLACED = 10;
/** If listing the tasks takes longer than this, Swarm was waiting for a leader. */
const ELECTION_MS = 5 * SECOND;
/** Many apps listen first, and then exit because they can't connect to something. The routers wait as long before they use a release. */
const TRIAL_MS = SECOND / 2;
/** The nodes report a healthy process at once, so only a failure waits for the usual pause. */
const POLL_MS = { usual: 500, least: 50 };

export const tasksOf = (app: AppRecord): Promise<Task[]> => {
  const service = serviceTargets(app).map(({ name }) => name);
  return service.length === 0 ? Promise.resolve([]) : listTasks({ service });
};

const belongsTo = (task: Task, { type, generation }: ServiceTarget): boolean =>
  task.type === type && task.generation === generation;

const hasEnded = ({ state }: Task): boolean => ['failed', 'complete', 'rejected'].includes(state);

export const addressOf = ({ view }: Agent, { nodeId }: Task): string | undefined =>
  view.known.members.find(({ id }) => id === nodeId)?.address;

/** Returns a function that finds a task that ended through the release's fault. Call it with each list. It finds each task once. */
export function watchFailures(
  agent: Agent,
  earlier: readonly Task[],
): (tasks: readonly Task[]) => Promise<Task | undefined> {
  const madeAfter = new Map<string, number>();
  const seen = new Set(earlier.filter(hasEnded).map(({ id }) => id));
  let listedAt = now();
  let replaced = 0;
  let unmounted = 0;

  async function isClusterFault(task: Task): Promise<boolean> {
    // The node has yet to copy the image, or its disk has just run full.
    if (/No such image|no space left on device/i.test(task.error)) return true;
    // Swarm tries other nodes, unless the folder is missing on all of them.
    if (isMissingFolder(task.error)) return ++unmounted <= MAX_REPLACED;
    const address = addressOf(agent, task);
    if (address === undefined) return false;
    // A node that returns from a loss of power reports its tasks as failed with exit code 255.
    if (agent.peers.wasAwaySince(address, madeAfter.get(task.id) ?? listedAt)) return true;
    // A process that was made during an election may lack its port, and its node then ends it.
    return (
      ++replaced <= MAX_REPLACED && (await readProgress(address, ''))?.replaced?.includes(task.containerId) === true
    );
  }

  return async (tasks) => {
    for (const { id } of tasks) if (!madeAfter.has(id)) madeAfter.set(id, listedAt);
    listedAt = now();
    for (const task of tasks.filter((each) => hasEnded(each) && !seen.has(each.id))) {
      seen.add(task.id);
      if (!(await isClusterFault(task))) return task;
    }
    return undefined;
  };
}

/** Swarm lists a healthy task as starting until its node reaches a leader again, so the node itself has to confirm that state. */
function isStarting(agent: Agent, task: Task): boolean {
  const address = addressOf(agent, task) ?? '';
  const own = agent.peers.lastReport(address)?.containers.find(({ id }) => id === task.containerId);
  return task.isWanted && task.state === 'starting' && agent.peers.answers(address) && own?.state === 'starting';
}

/** The nodes report a healthy process before Swarm lists it as running. */
const countHealthy = ({ peers }: Agent, targets: readonly ServiceTarget[]): number =>
  readReported(peers).containers.filter(
    ({ app, type, generation, state }) =>
      state === 'up' &&
      targets.some((each) => each.app === app && each.type === type && each.generation === generation),
  ).length;

/** The services of an app may be missing. */
const earlierTasks = (old: AppRecord): Promise<Task[]> =>
  tasksOf(old).catch((error: unknown) => {
    if (hasCode(error, 'noQuorum')) throw error;
    return [];
  });

/** How many of the wanted processes run, and whether nothing else does. */
export function countReady(targets: readonly ServiceTarget[], tasks: readonly Task[]) {
  const wanted = tasks.filter((task) => task.isWanted && targets.some(({ type }) => type === task.type));
  const ready = wanted.filter((task) => task.state === 'running' && targets.some((target) => belongsTo(task, target)));
  const total = targets.reduce((sum, { count }) => sum + count, 0);
  const isDone =
    wanted.length === total &&
    targets.every(({ type, count }) => ready.filter((task) => task.type === type).length === count);
  return { ready: Math.min(ready.length, total), total, isDone };
}

export function explainEnd({ type = '', state, error, exitCode }: Task): string {
  if (isMissingFolder(error))
    return `A new ${type} process could not start, because its shared folder is not mounted. The Shared folder row has the cause.`;
  if (isStartFailure(error)) return `Docker could not start a new ${type} process: "${error}".`;
  if (state === 'complete' || exitCode !== 0) return `A new ${type} process exited with code ${exitCode}.`;
  return `A new ${type} process could not start: ${error}.`;
}

export interface RollOut {
  readonly old: AppRecord;
  /** What runs now. The default is `old`. */
  readonly running?: AppRecord;
  readonly app: AppRecord;
  readonly data: ReleaseData;
  readonly startSeconds: number;
  /** Throws if the app's lock is lost. */
  readonly checkLock: () => Promise<unknown>;
  /** Present if the old processes must end first. All services exist then. */
  readonly pace?: OneByOne;
  /** Present if the nodes hold back a new web process whose home page fails. */
  readonly homePage?: HomePageWatch | undefined;
  readonly laterApps?: readonly string[] | undefined;
}

const adviseOnOrder = ({ laterApps = [] }: RollOut): string =>
  laterApps.length === 0
    ? ''
    : `If the page needs the new code of ${joinNames(laterApps)}, which ${laterApps.length === 1 ? 'is' : 'are'} released later, deploy only that code first. `;

/**
 * Starts the processes that `app` asks for, and waits until they are healthy. Without `pace`, an old process stops only when its
 * successor is healthy. Resolves with the record that now runs. It differs from `app` if a lost task had to be replaced, or a guessed
 * worker is left out.
 * @throws AgentError unhealthy
 */
export async function rollOut(agent: Agent, stream: Stream, wanted: RollOut, restartsLeft = 2): Promise<AppRecord> {
  const { old, running = old, app, data, startSeconds, checkLock, pace, homePage } = wanted;
  const { signal } = stream;
  const before = serviceTargets(running);
  // A type that only shrinks is not waited for: it may be the one that keeps failing.
  const targets = serviceTargets(app).filter(
    ({ name, generation, count }) =>
      !before.some((was) => was.name === name && was.generation === generation && was.count >= count),
  );
  // No visitor notices a broken worker, so those of a release that may yet be refused must not take jobs. But / may need a new type.
  const isHeld = (type: string): boolean => type !== 'web' && before.some((was) => was.type === type);
  const held = Object.fromEntries(Object.entries(app.scale).filter(([type]) => isHeld(type)));
  const unheld = Object.fromEntries(Object.entries(app.scale).filter(([type]) => !isHeld(type)));
  let areWorkersHeld = homePage?.hasEnded === false && targets.some(({ type }) => isHeld(type));
  const apply = (scale = areWorkersHeld ? unheld : app.scale) =>
    patiently(() => checkLock().then(() => applyServices({ ...app, scale }, data)), signal);
  const unhealthy = async (reason: string, task?: Task, checkOutput: LogLine[] = []): Promise<AgentError> => {
    const lines =
      task === undefined || task.containerId === ''
        ? []
        : await readLastLines(agent, { app: app.name, id: task.containerId }, CAUSE_LINES);
    const outcome =
      old.releases[0]?.tag === undefined
        ? 'Nothing was released.'
        : `v${old.releases[0].version} remains the current release.`;
    const last = new LastLines();
    for (const { text } of [...lines, ...checkOutput]) last.add(text);
    const error = new AgentError('unhealthy', `${reason} ${outcome}`, last.lines);
    return hideInError(error, printerOf(agent.view.known.state, app, data), findOnlyChange(old, task?.type));
  };

  const findFailure = watchFailures(agent, await patiently(() => earlierTasks(running), signal));
  const findLost = watchLostTasks(agent);
  const isFirstRelease = old.releases.every(({ tag }) => tag === undefined);
  const secondTries = new SecondTries(isFirstRelease);
  if (pace === undefined) await apply();
  let starting = new Durations();
  let shown = -1;
  let changedAt = now();
  let busyAt = now();
  const isWebNew = targets.some(
    ({ type, generation }) =>
      type === 'web' && before.every((was) => was.type !== type || was.generation !== generation),
  );
  let triedAt = isWebNew ? Infinity : 0;
  while (targets.length > 0) {
    const askedAt = now();
    const tasks = await patiently(() => tasksOf(areWorkersHeld ? { ...app, scale: unheld } : app), signal).catch(
      async (error: unknown) => {
        // A leader that takes the lock away also removes the new services.
        if (isMissing(error)) await patiently(checkLock, signal);
        throw error;
      },
    );
    // The wait for a leader does not count against the release.
    if (now() - askedAt > ELECTION_MS) changedAt += now() - askedAt;
    const fresh = tasks.filter((task) => targets.some((target) => belongsTo(task, target)));
    const next = pace?.step(targets, tasks);
    if (next !== undefined) await patiently(() => checkLock().then(() => stopOneProcess(next, data)), signal);
    if (pace?.isWaiting === true) changedAt = now();
    const failed = await findFailure(fresh);
    if (failed !== undefined && pace?.grant(failed, fresh) === true) continue;
    if (failed !== undefined && secondTries.grant(failed)) {
      stream.send({ event: 'output', text: `${explainEnd(failed)} It is started once more.` });
      continue;
    }
    if (failed !== undefined) {
      const guess = await describeGuess(app.name, data, failed.type);
      const error = await unhealthy(`${explainEnd(failed)} ${guess ?? ''}`.trim(), failed);
      if (guess === undefined || !isFirstRelease) throw error;
      const withoutWorker = { ...app, scale: { ...app.scale, worker: 0 } };
      const started = await rollOut(agent, stream, { ...wanted, app: withoutWorker }, restartsLeft);
      stream.send({ event: 'warning', text: warnOfLeftOutWorker(guess, error) });
      return started;
    }
    const lost = findLost(fresh).flatMap(({ type }) => type ?? []);
    if (lost.length > 0 && restartsLeft > 0)
      return await rollOut(agent, stream, { ...wanted, app: withRestart(app, lost) }, restartsLeft - 1);

    const waiting = fresh.filter((task) => task.type === 'web' && pace?.isWaiting !== true && isStarting(agent, task));
    const review = await homePage?.review(waiting);
    if (review?.failed !== undefined)
      throw await unhealthy(
        `A new web process answered / with status ${review.status} when the running release lost its last web process, so the change was given up to bring the site back.`,
        review.failed,
      );
    if (review !== undefined) starting = new Durations();
    const hasWebPassed = fresh.some(({ type, state }) => type === 'web' && state === 'running');
    if (hasWebPassed) triedAt = Math.min(triedAt, now() + TRIAL_MS);
    if (areWorkersHeld && (homePage?.hasEnded === true || hasWebPassed)) {
      areWorkersHeld = false;
      await apply(held);
    }
    const [slowId] = starting.longerThan(
      startSeconds * SECOND,
      waiting.map(({ id }) => id),
    );
    const slow = waiting.find(({ id }) => id === slowId);
    const hold = slow && (await homePage?.judge(slow));
    if (hold?.status !== undefined)
      throw await unhealthy(
        `A new web process still answered / with status ${hold.status} after ${startSeconds} s, although the running release answers it well. If the app needs longer to get ready, set START_SECONDS. ${adviseOnOrder(wanted)}${areWorkersHeld ? 'The workers were not replaced meanwhile, so a page that needs the new ones cannot pass. ' : ''}To release it anyway, turn its health check off, or use -o force in a push or "force": true in a script. In a terminal, --force does the same, but also lets the change erase files.`,
        slow,
      );
    if (hold !== undefined) starting = new Durations();
    else if (slow !== undefined && data.build !== undefined) {
      const query = { app: app.name, id: slow.containerId, only: 'check' } as const;
      const output = checkOf(app, data) === undefined ? [] : await readLastLines(agent, query, LAST_LINES);
      if (output.length > 0)
        throw await unhealthy(
          `A new web process did not pass its health check within ${startSeconds} s. Fix the app, or change the check in App Settings.`,
          slow,
          output,
        );
      const listeners = (await readLastLines(agent, { ...query, only: 'listeners' }, LAST_LINES)).map(
        ({ text }) => text,
      );
      // A PORT in the configuration comes before the file's key.
      const isPortOfFile = ifSaved(data.build.record) !== undefined && data.config['PORT'] === undefined;
      const reason = explainUnreachable(listeners, portOf(data.config, data.build), startSeconds, isPortOfFile);
      const error = await unhealthy(reason, slow);
      throw new AgentError(error.code, error.message, error.lines, listeners.length === 0, error.diagnosis);
    }

    const { ready, total, isDone } = countReady(targets, tasks);
    if (ready !== shown) {
      stream.send(stepEvent('start', 'Starting processes', `${ready} of ${total}`));
      [shown, changedAt] = [ready, now()];
    }
    if (isDone && askedAt >= triedAt && !secondTries.isWatching) break;
    if (now() - changedAt > startSeconds * SECOND + 5 * MINUTE)
      throw await unhealthy(
        `Only ${ready} of ${total} processes started. ${fresh.find(({ error }) => error !== '')?.error ?? ''}`.trim(),
      );
    // If nothing starts, the update was interrupted or a write was left out. Writing the service resumes it.
    if (fresh.some(({ isWanted, state }) => isWanted && state !== 'running')) busyAt = now();
    else if (pace === undefined && now() - Math.max(busyAt, changedAt) > 5 * SECOND) {
      await apply();
      busyAt = now();
    }
    for await (const waited of every(POLL_MS.least, signal)) {
      // Swarm stops the last old process a moment after its successor runs.
      const isAboutToEnd = ready === total && now() - changedAt < SECOND;
      const hasNews = isDone
        ? !secondTries.isWatching && now() >= triedAt
        : isAboutToEnd || countHealthy(agent, targets) > ready;
      if (waited >= POLL_MS.usual || (waited > 0 && hasNews)) break;
    }
  }
  return app;
}

/**
 * The same, but an app with a database that has no processes yet starts one web process before the others. Many apps create their tables
 * when they start, and fail if two processes do that at once.
 */
export async function rollOutInTurn(agent: Agent, stream: Stream, wanted: RollOut): Promise<AppRecord> {
  const { old, app } = wanted;
  const isFirst = serviceTargets(old).length === 0 && app.database?.url !== undefined && (app.scale['web'] ?? 0) > 0;
  if (!isFirst) return await rollOut(agent, stream, wanted);
  const running = await rollOut(agent, stream, { ...wanted, app: { ...app, scale: { web: 1 } } });
  return await rollOut(agent, stream, { ...wanted, running, app: { ...running, scale: app.scale } });
}
