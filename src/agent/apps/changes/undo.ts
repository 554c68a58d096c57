/** Returns an app to the release that its record names. */
import { joinNames } from '../../../core/model/format';
import { readApp, type AppRecord } from '../../cluster/appRecord';
import { readRelease, removeUnusedReleases, type ReleaseData } from '../../cluster/releaseRecord';
import { patiently } from '../../docker/api';
import { AgentError, hasCode, messageOf } from '../../errors';
import type { Stream } from '../../stream';
import { Durations, every, log, now, SECOND } from '../../system/timing';
import type { Agent } from '../agent';
import { checkOf, startSecondsOf } from '../containers/serviceSpec';
import {
  applyServices,
  listServices,
  listTasks,
  removeServices,
  serviceTargets,
  stopOneProcess,
  type Task,
} from '../containers/services';
import { Blockades } from './blockades';
import { addressOf } from './rollOut';

/** Swarm has not gone on with the return if nothing starts for this long. */
const IDLE_MS = 5 * SECOND;
/** The time for a rejected process to make room, besides the time that its successor has to start. */
const ROOM_MS = 45 * SECOND;

interface FailedChange {
  readonly name: string;
  readonly checkLock: () => Promise<unknown>;
  /** It has stopped old processes before their successors ran, so they have to return. */
  readonly hasMadeRoom: boolean;
}

/** What is still wrong when the return has stopped making progress. */
interface Rest {
  /** The number of rejected processes that run. */
  readonly left: number;
  /** The types that lack processes. */
  readonly short: readonly { readonly type: string; readonly running: number; readonly count: number }[];
}

export async function tidy(app: AppRecord): Promise<void> {
  await removeServices(app.name, serviceTargets(app));
  await removeUnusedReleases(app.name);
}

async function readTypes(app: AppRecord) {
  const services = await listServices(app.name);
  const tasks = services.length === 0 ? [] : await listTasks({ service: services.map(({ name }) => name) });
  const types = serviceTargets(app).map((target) => {
    const service = services.find(({ name }) => name === target.name);
    return { app, target, service, own: tasks.filter((task) => task.isWanted && task.serviceId === service?.id) };
  });
  const rejected = types.flatMap(({ target, own }) => own.filter(({ generation }) => generation !== target.generation));
  return { tasks, types, rejected };
}

async function waitForReturn(
  agent: Agent,
  stream: Stream,
  { app, data, write }: { app: AppRecord; data: ReleaseData; write: (how: () => Promise<void>) => Promise<void> },
  known: readonly Task[],
  hasMadeRoom: boolean,
): Promise<Rest> {
  const limitMs = startSecondsOf(data.config, checkOf(app, data)) * SECOND + ROOM_MS;
  const ids = new Set(known.map(({ id }) => id));
  const blockades = new Blockades(agent);
  let idle = new Durations();
  let fewest = { count: Infinity, since: now() };
  let left = 0;
  let short: Rest['short'] = [];
  for await (const waited of every(250, stream.signal)) {
    const { tasks, types, rejected } = await patiently(() => readTypes(app), stream.signal);
    for (const { id } of rejected) ids.add(id);
    // Swarm lists the last state of a task on a dead node.
    left = tasks.filter(
      (task) => ids.has(task.id) && task.state === 'running' && agent.peers.answers(addressOf(agent, task) ?? ''),
    ).length;
    short = types.flatMap(({ target: { type, count }, own }) => {
      const running = own.filter(({ state }) => state === 'running').length;
      return hasMadeRoom && running < count ? { type, running, count } : [];
    });
    const wrong = short.reduce((sum, { running, count }) => sum + count - running, left);
    if (wrong < fewest.count) fewest = { count: wrong, since: now() };
    if (wrong === 0 || now() - fewest.since > limitMs) break;
    if (waited < 250)
      stream.send({ event: 'step', step: 'undo', text: 'Replacing the processes of the failed change' });

    const blocked = await blockades.find(types);
    const target = types.find((each) => each.target.name === blocked)?.target;
    if (target !== undefined) await write(() => stopOneProcess(target, data));
    // Each type is judged alone, so that a worker that keeps crashing does not hold up the web processes.
    const idleTypes = types.flatMap(({ target: { type, generation }, service, own }) => {
      const hasStalled = rejected.some((task) => task.type === type) && own.every(({ state }) => state === 'running');
      const isUnwritten = service?.generation !== generation;
      return hasStalled || isUnwritten ? type : [];
    });
    const due = idle.longerThan(IDLE_MS, idleTypes);
    if (due.length === 0) continue;
    const scale = Object.fromEntries(Object.entries(app.scale).filter(([type]) => due.includes(type)));
    await write(() => applyServices({ ...app, scale }, data));
    idle = new Durations();
  }
  return { left, short };
}

/** Undefined if it is unknown how many rejected processes still run. */
async function returnToRecord(
  agent: Agent,
  stream: Stream,
  { name, checkLock, hasMadeRoom }: FailedChange,
): Promise<Rest | undefined> {
  const write = (how: () => Promise<void>) => patiently(() => checkLock().then(how));
  const app = await patiently(() => readApp(name));
  const data = await patiently(() => readRelease(app.releases[0]));
  const { rejected } = await patiently(() => readTypes(app));
  await write(() => applyServices(app, data).then(() => tidy(app)));
  // After a cancellation, the leader sees to the rest.
  return stream.signal.aborted
    ? undefined
    : await waitForReturn(agent, stream, { app, data, write }, rejected, hasMadeRoom);
}

function describeRest(rest: Rest | undefined): string | undefined {
  const until = "until the cluster has replaced that change. Look at the app's processes and its log.";
  if (rest === undefined) return `But processes of the failed change may still serve, ${until}`;
  const { left, short } = rest;
  if (left === 1) return `But one process of the failed change still serves, ${until}`;
  if (left > 1) return `But ${left} processes of the failed change still serve, ${until}`;
  if (short.length === 0) return undefined;
  const counts = joinNames(short.map(({ type, running, count }) => `${running} of ${count} ${type} processes`));
  return `But only ${counts} run, because those that made room have not started again. Look at the app's log. If they get no database connections, make the pools smaller, or run fewer processes.`;
}

/** Undoes a change that has failed with `error`. Gives the error for the user, which says so if the return is not complete. */
export async function undo(agent: Agent, stream: Stream, change: FailedChange, error: unknown): Promise<unknown> {
  stream.send({ event: 'step', step: 'undo', text: 'Returning to the last release' });
  const rest = await returnToRecord(agent, stream, change).catch((cause: unknown): undefined => {
    log(`The leader will restore ${change.name}: ${messageOf(cause)}`);
  });
  const note = describeRest(rest);
  if (note === undefined || stream.signal.aborted || hasCode(error, 'interrupted') || hasCode(error, 'noQuorum'))
    return error;
  const message = `${messageOf(error)} ${note}`;
  return error instanceof AgentError ? error.withMessage(message) : new AgentError('failed', message);
}
