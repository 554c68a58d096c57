/** A BullMQ app with a Redis. Numbered jobs are enqueued through every node's router, and counted when its workers have run them. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { deployWritten, fixturePath } from '../deploy/written';
import { eventually } from '../rig/eventually';
import { nodesOf } from '../rig/nodes';
import { serveNpmPackages } from '../rig/npmPackages';
import { waitForRedis } from '../rig/redis';
import { visitNode } from '../rig/visitRouter';
import { context, type OpenCluster } from '../rig/window';
import type { Observer } from './observer';

export const QUEUE = 'queue';
const MAX_ROUNDS = 5_000;
const MAX_PAUSE_SECONDS = { usual: 15, withoutLeader: 45 };

const request = async (address: string, path: string): Promise<string> =>
  (await visitNode(address, `${QUEUE}.localhost`, path)) ?? assert.fail(`${address} did not answer ${path}.`);

export async function deployQueue(cluster: OpenCluster): Promise<void> {
  const { operator, id } = cluster;
  await operator.apps.create(id, QUEUE, context);
  await operator.redis.add(id, QUEUE, context);
  const npm = await serveNpmPackages();
  const files = { 'package-lock.json': npm.lockOf(fixturePath('queue')) };
  await deployWritten(cluster, QUEUE, { fixture: 'queue', files }).finally(() => npm.close());
}

export type QueueObserver = Awaited<ReturnType<typeof observeQueue>>;

/** The app must be running. Each router gets a job every `pauseMs`. */
export async function observeQueue(cluster: OpenCluster, pauseMs = 1_000) {
  const addresses = (await nodesOf(cluster.id)).map(({ address }) => address);
  const jobs: { number: string; sentAt: number; at: number; address: string }[] = [];
  let isStopped = false as boolean;
  void (async () => {
    for (let round = 0; round < MAX_ROUNDS && !isStopped; round++) {
      for (const [index, address] of addresses.entries()) {
        const number = `${round}${index}`;
        const sentAt = Date.now();
        const note = () => jobs.push({ number, sentAt, at: Date.now(), address });
        request(address, `/add/${number}`).then(note, () => undefined);
      }
      await sleep(pauseMs);
    }
  })();

  const ask = (path: string, through = addresses): Promise<string> =>
    Promise.any(through.map((each) => request(each, path)));

  /** Waits for a new job. Gives the longest pause between two jobs since then, in seconds. */
  async function waitForJob(since: number, through = addresses): Promise<number> {
    const start = Date.now();
    const own = () => jobs.filter(({ address }) => through.includes(address));
    await eventually(async () => assert.ok(own().some(({ sentAt }) => sentAt > start)), 90_000);
    const times = [since, ...own().flatMap(({ at }) => (at > since ? at : []))];
    return Math.round(Math.max(...times.map((at, index) => at - (times[index - 1] ?? at))) / 100) / 10;
  }

  async function findAbsent(expected: typeof jobs, through = addresses): Promise<typeof jobs> {
    const done = new Set((await ask('/done', through)).split(','));
    return expected.filter(({ number }) => !done.has(number));
  }

  /** Counts over the whole run. The workers get some time for the last jobs. */
  async function findLost(): Promise<{ lost: typeof jobs; of: number }> {
    const expected = [...jobs];
    await eventually(async () => assert.deepEqual(await findAbsent(expected), []), 30_000).catch(() => undefined);
    return { lost: await findAbsent(expected), of: expected.length };
  }

  async function check(through = addresses): Promise<string> {
    await waitForJob(Date.now());
    const expected = [...jobs];
    await eventually(
      async () =>
        assert.deepEqual((await findAbsent(expected, through)).slice(0, 5), [], 'Acknowledged jobs are lost.'),
      90_000,
      1_000,
    );
    return `All ${expected.length} acknowledged jobs have run.`;
  }

  const observer = {
    promise: 'no acknowledged job is lost, and jobs are accepted again within 15 s, or 45 s without the leader',
    async during({ since, completeAt, others, hasQuorum, isLeaderLost }, t) {
      if (!hasQuorum) {
        await eventually(async () => assert.equal((await cluster.look()).state, 'noQuorum'), 300_000, 3_000);
        const late = jobs.filter(({ sentAt }) => sentAt > completeAt);
        return assert.deepEqual(late, [], 'A minority has acknowledged jobs.');
      }
      const seconds = await waitForJob(
        since,
        others.map(({ address }) => address),
      );
      t.diagnostic(`No job was accepted for ${seconds} s.`);
      const limit = isLeaderLost ? MAX_PAUSE_SECONDS.withoutLeader : MAX_PAUSE_SECONDS.usual;
      assert.ok(seconds <= limit, `No job was accepted for ${seconds} s.`);
    },
    async after(_, t) {
      await waitForRedis(cluster, QUEUE, undefined, 300_000);
      t.diagnostic(await check());
    },
    async atEnd(t) {
      t.diagnostic(await check());
      isStopped = true;
    },
    stop: () => void (isStopped = true),
  } satisfies Observer;
  return { ...observer, ask, check, findLost, waitForJob };
}
