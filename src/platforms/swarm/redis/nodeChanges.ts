/** The part of Redis in changes of nodes. The agents install and copy it by themselves, so the extension only waits. */
import { findRedisShortage, spareCopies } from '../../../core/model/data/redis';
import { waitFor } from '../../../core/steps/poll';
import { tryAgain } from '../../../core/steps/tryAgain';
import { unverified, type Run, type Step } from '../../../core/ports/step';
import { nodeNamed, onAnyNode } from '../../../core/ssh/nodes';
import type { RedisStatus } from '../../../protocol/redis';
import { readStatusInQuorum } from '../client';

const COPY_MINUTES = 10;

const readRedis = async (run: Run): Promise<RedisStatus[]> =>
  (await onAnyNode(run, (node) => readStatusInQuorum(node, run.signal))).redis ?? [];

/** Why the node can't leave now, as a clause. */
export const findRedisObstacle = async (run: Run, address: string): Promise<string | undefined> =>
  findRedisShortage(await readRedis(run), address, true);

async function waitForAll(run: Run, lack: string, holds: (redis: RedisStatus) => boolean): Promise<void> {
  let late: RedisStatus | undefined;
  const describe = (): string => `The Redis of ${late?.app ?? 'an app'} ${lack}`;
  const isDone = async (): Promise<boolean> => {
    late = (await readRedis(run)).find((redis) => !holds(redis));
    if (late !== undefined) run.report(describe());
    return late === undefined;
  };
  await waitFor(run, isDone, {
    timeoutMs: COPY_MINUTES * 60_000,
    maxWaitMs: 1_000,
    message: () => [`${describe()} after ${COPY_MINUTES} minutes.`, ...(late?.warnings ?? []), tryAgain(run)].join(' '),
  });
}

/** Gives a function that waits until the node has the copies again that it has now. */
export async function rememberRedisCopies(run: Run, name: string): Promise<() => Promise<void>> {
  const address = nodeNamed(run, name).privateAddress ?? '';
  const had = (await readRedis(run)).flatMap(({ app, copies }) => (copies.includes(address) ? app : []));
  return async () => {
    if (had.length === 0) return;
    await waitForAll(
      run,
      `has no copy on ${name} yet`,
      ({ app, copies }) => !had.includes(app) || copies.includes(address),
    );
  };
}

const waitingStep = (
  id: string,
  title: string,
  lack: string,
  holds: (run: Run, redis: RedisStatus) => boolean,
): Step => ({
  id,
  title,
  observe: async (run) => (await readRedis(run)).every((redis) => holds(run, redis)),
  apply: (run) => waitForAll(run, lack, (redis) => holds(run, redis)),
  verify: unverified, // `apply` has waited for the result.
});

export const redisCopyStep = (name: string): Step =>
  waitingStep(
    `${name}.redis`,
    `Copy Redis to ${name}, if an app has one`,
    `has no copy on ${name} yet`,
    (run, { copies }) => copies.includes(nodeNamed(run, name).privateAddress ?? ''),
  );

export const recoverRedisStep: Step = waitingStep(
  'recover.redis',
  'Recover Redis, if an app has one',
  'takes no writes yet',
  (_, redis) => spareCopies(redis) >= 0,
);
