import type { Agent } from './agent';
import { readProgress } from '../cluster/peers';
import type { AppRecord, ReleaseData } from '../cluster/records';
import { patiently } from '../docker/api';
import { AgentError } from '../errors';
import type { Job } from '../job';
import type { LogLine } from '../protocol';
import { Durations, MINUTE, now, SECOND, sleep } from '../system/timing';
import { readLastLines } from './logs';
import { checkOf, portOf, type ServiceTarget } from './serviceSpec';
import { applyServices, listTasks, serviceTargets, type Task } from './services';

const LAST_LINES = 30;
/** More processes than these lack their port only by a lasting fault. */
const MOST_REPLACED = 10;

export const tasksOf = (app: AppRecord): Promise<Task[]> => {
  const service = serviceTargets(app).map(({ name }) => name);
  return service.length === 0 ? Promise.resolve([]) : listTasks({ service });
};

const belongsTo = (task: Task, { type, generation }: ServiceTarget): boolean =>
  task.type === type && task.generation === generation;

/** A node that has yet to copy the image, or whose disk has just run full, is no fault of the release. */
const hasFailed = ({ state, error }: Task): boolean =>
  ['failed', 'complete', 'rejected'].includes(state) && !/No such image|no space left on device/i.test(error);

const addressOf = ({ view }: Agent, { nodeId }: Task): string | undefined =>
  view.known.members.find(({ id }) => id === nodeId)?.address;

/**
 * Gives the tasks whose node has not been away since they were made. Call it with each list. A node that returns from a loss of
 * power reports its tasks as failed with exit code 255, and Swarm replaces them.
 */
function watchNodes(agent: Agent): (tasks: readonly Task[]) => Task[] {
  const madeAfter = new Map<string, number>();
  let listedAt = now();
  return (tasks) => {
    for (const { id } of tasks) if (!madeAfter.has(id)) madeAfter.set(id, listedAt);
    listedAt = now();
    return tasks.filter(
      (task) => !agent.peers.wasAwaySince(addressOf(agent, task) ?? '', madeAfter.get(task.id) ?? listedAt),
    );
  };
}

/** A process that was made during an election may lack its port. Its node then ends it, and Swarm starts another. */
async function wasReplaced(agent: Agent, task: Task): Promise<boolean> {
  const address = addressOf(agent, task);
  return address !== undefined && (await readProgress(address, ''))?.replaced?.includes(task.containerId) === true;
}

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

function explainEnd({ type = '', state, error, exitCode }: Task): string {
  if (state === 'complete' || exitCode !== 0) return `A new ${type} process ended with exit code ${exitCode}.`;
  return `A new ${type} process could not start: ${error}.`;
}

export interface RollOut {
  readonly old: AppRecord;
  readonly app: AppRecord;
  readonly data: ReleaseData;
  readonly startSeconds: number;
  /** Throws if the app's lock is lost. */
  readonly checkLock: () => Promise<unknown>;
}

/**
 * Starts the processes that `app` asks for, and waits until they are healthy. An old process stops only when its successor is.
 * @throws AgentError unhealthy
 */
export async function rollOut(
  agent: Agent,
  job: Job,
  { old, app, data, startSeconds, checkLock }: RollOut,
): Promise<void> {
  const { signal } = job;
  const before = serviceTargets(old);
  // A type that only shrinks is not waited for: it may be the one that keeps failing.
  const targets = serviceTargets(app).filter(
    ({ name, generation, count }) =>
      !before.some((was) => was.name === name && was.generation === generation && was.count >= count),
  );
  const apply = () => patiently(() => checkLock().then(() => applyServices(app, data)), signal);
  // Tasks that have failed before, or by no fault of the release.
  const excused = new Set(
    (await patiently(() => tasksOf(old).catch(() => []), signal)).filter(hasFailed).map(({ id }) => id),
  );
  const unhealthy = async (reason: string, task?: Task, checkOutput: LogLine[] = []): Promise<AgentError> => {
    const lines =
      task === undefined || task.containerId === ''
        ? []
        : await readLastLines(agent, { app: app.name, id: task.containerId }, LAST_LINES);
    const outcome =
      old.releases[0]?.tag === undefined ? 'Nothing was released.' : `v${old.releases[0].version} stays as it was.`;
    return new AgentError(
      'unhealthy',
      `${reason} ${outcome}`,
      [...lines, ...checkOutput].map(({ text }) => text),
    );
  };

  const undisturbed = watchNodes(agent);
  await apply();
  const starting = new Durations();
  let [shown, changedAt, busyAt, replaced] = [-1, now(), now(), 0];
  while (targets.length > 0) {
    const tasks = await patiently(() => tasksOf(app), signal);
    const fresh = tasks.filter((task) => !excused.has(task.id) && targets.some((target) => belongsTo(task, target)));
    const failed = undisturbed(fresh).find(hasFailed);
    if (failed !== undefined) {
      if (++replaced > MOST_REPLACED || !(await wasReplaced(agent, failed)))
        throw await unhealthy(explainEnd(failed), failed);
      excused.add(failed.id);
      continue;
    }

    // The task of a dead node is listed as starting until the leader has noticed.
    const ids = fresh
      .filter((task) => task.isWanted && task.state === 'starting' && agent.peers.answers(addressOf(agent, task) ?? ''))
      .map(({ id }) => id);
    const [slowId] = starting.longerThan(startSeconds * SECOND, ids);
    const slow = fresh.find(({ id, type }) => id === slowId && type === 'web');
    if (slow !== undefined && data.build !== undefined) {
      const query = { app: app.name, id: slow.containerId, only: 'check' } as const;
      const output = checkOf(app, data) === undefined ? [] : await readLastLines(agent, query, LAST_LINES);
      if (output.length > 0)
        throw await unhealthy(
          `A new web process did not pass its health check within ${startSeconds} s. Fix the app, or change the check in App Settings.`,
          slow,
          output,
        );
      const port = portOf(data.config, data.build);
      const advice = `Make it listen on 0.0.0.0:${port}, or set PORT to its port. If it needs longer, set START_SECONDS.`;
      throw await unhealthy(
        `A new web process did not listen on port ${port} within ${startSeconds} s. ${advice}`,
        slow,
      );
    }

    const { ready, total, isDone } = countReady(targets, tasks);
    if (ready !== shown) {
      job.send({ event: 'step', step: 'start', text: `Starting processes: ${ready} of ${total}` });
      [shown, changedAt] = [ready, now()];
    }
    if (isDone) return;
    if (now() - changedAt > startSeconds * SECOND + 5 * MINUTE)
      throw await unhealthy(
        `Only ${ready} of ${total} processes started. ${fresh.find(({ error }) => error !== '')?.error ?? ''}`.trim(),
      );
    // A write takes up an update that a fault has broken off. Not while a task starts: Swarm would stop its predecessor at once.
    if (fresh.some(({ isWanted, state }) => isWanted && state !== 'running')) busyAt = now();
    else if (now() - Math.max(busyAt, changedAt) > 5 * SECOND) {
      await apply();
      busyAt = now();
    }
    await sleep(250, signal);
  }
}
