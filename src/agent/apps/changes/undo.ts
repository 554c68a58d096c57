/** Returns an app to the release that its record names. */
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

/** Gives the number of rejected processes that still run when the return has stopped making progress. */
async function waitForReturn(
  agent: Agent,
  stream: Stream,
  { app, data, write }: { app: AppRecord; data: ReleaseData; write: (how: () => Promise<void>) => Promise<void> },
  known: readonly Task[],
): Promise<number> {
  const limitMs = startSecondsOf(data.config, checkOf(app, data)) * SECOND + ROOM_MS;
  const ids = new Set(known.map(({ id }) => id));
  const blockades = new Blockades(agent);
  let idle = new Durations();
  let fewest = { count: Infinity, since: now() };
  let left = 0;
  for await (const waited of every(250, stream.signal)) {
    const { tasks, types, rejected } = await patiently(() => readTypes(app), stream.signal);
    for (const { id } of rejected) ids.add(id);
    // Swarm lists the last state of a task on a dead node.
    left = tasks.filter(
      (task) => ids.has(task.id) && task.state === 'running' && agent.peers.answers(addressOf(agent, task) ?? ''),
    ).length;
    if (left < fewest.count) fewest = { count: left, since: now() };
    if (left === 0 || now() - fewest.since > limitMs) break;
    if (waited < 250)
      stream.send({ event: 'step', step: 'undo', text: 'Replacing the processes of the failed change' });

    const blocked = await blockades.find(types);
    const target = types.find((each) => each.target.name === blocked)?.target;
    if (target !== undefined) await write(() => stopOneProcess(target, data));
    const isIdle = rejected.length > 0 && types.every(({ own }) => own.every(({ state }) => state === 'running'));
    if (idle.longerThan(IDLE_MS, isIdle ? [app.name] : []).length === 0) continue;
    await write(() => applyServices(app, data));
    idle = new Durations();
  }
  return left;
}

/** Undefined if it is unknown how many rejected processes still run. */
async function returnToRecord(
  agent: Agent,
  stream: Stream,
  name: string,
  checkLock: () => Promise<unknown>,
): Promise<number | undefined> {
  const write = (how: () => Promise<void>) => patiently(() => checkLock().then(how));
  const app = await patiently(() => readApp(name));
  const data = await patiently(() => readRelease(app.releases[0]));
  const { rejected } = await patiently(() => readTypes(app));
  await write(() => applyServices(app, data).then(() => tidy(app)));
  // After a cancellation, the leader sees to the rest.
  return stream.signal.aborted ? undefined : await waitForReturn(agent, stream, { app, data, write }, rejected);
}

/** Undoes a change that has failed with `error`. Gives the error for the user, which says so if the change still has processes. */
export async function undo(
  agent: Agent,
  stream: Stream,
  name: string,
  checkLock: () => Promise<unknown>,
  error: unknown,
): Promise<unknown> {
  stream.send({ event: 'step', step: 'undo', text: 'Returning to the last release' });
  const left = await returnToRecord(agent, stream, name, checkLock).catch((cause: unknown): undefined => {
    log(`The leader will restore ${name}: ${messageOf(cause)}`);
  });
  if (left === 0 || stream.signal.aborted || hasCode(error, 'interrupted') || hasCode(error, 'noQuorum')) return error;
  const serving =
    left === undefined
      ? 'processes of the failed change may still serve'
      : left === 1
        ? 'one process of the failed change still serves'
        : `${left} processes of the failed change still serve`;
  const message = `${messageOf(error)} But ${serving}, until the cluster has replaced that change. Look at the app's processes and its log.`;
  return error instanceof AgentError ? error.withMessage(message) : new AgentError('failed', message);
}
