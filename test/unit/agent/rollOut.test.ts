import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { withRelease } from '../../../src/agent/apps/releases/releases';
import { rollOut, rollOutInTurn } from '../../../src/agent/apps/changes/rollOut';
import type { AppRecord } from '../../../src/agent/cluster/appRecord';
import { SECOND, sleep } from '../../../src/agent/system/timing';
import { BUILD, FakeCluster, UNREAD_STREAM } from './fakes/fakeCluster';

const old: AppRecord = { kind: 'app', name: 'shop', releases: [], configNames: [], scale: { web: 1 }, restarts: {} };
const data = { config: {}, build: BUILD };
const PROCESS = { id: 'c', app: 'shop', type: 'web', number: 1, version: 1, generation: 'r-0' };

interface Circumstances {
  /** The state in which the task's node lists the process. */
  readonly onNode?: 'starting' | 'up';
  readonly error?: string;
  readonly wasAway?: boolean;
  readonly replaced?: string[];
}

/** Swarm lists the first task in `state` for `seconds`, and then as running. */
async function start(test: TestContext, state: string, circumstances: Circumstances = {}, seconds = 3) {
  const { onNode = 'starting', error = '', wasAway = false, replaced = [] } = circumstances;
  const cluster = new FakeCluster(test);
  const [, node] = cluster.nodes;
  node.report = { containers: [{ ...PROCESS, state: onNode }] };
  node.progress = { tags: [], replaced };
  await cluster.start();
  const runningAt = Date.now() + seconds * 1000;
  cluster.swarm.onTask = (task) => {
    cluster.swarm.onTask = () => undefined;
    task.NodeID = node.address;
    if (wasAway) cluster.cutOff = [node];
    cluster.intercept(/^GET \/tasks/, async (send) => {
      // The agent needs two seconds to miss the node.
      if (wasAway) await sleep(2 * SECOND);
      const State = Date.now() < runningAt ? state : 'running';
      task.Status = { State, Err: error, ContainerStatus: { ContainerID: PROCESS.id, ExitCode: 1 } };
      return send();
    });
  };
  const wanted = {
    old: withRelease(old, 'before', '', data),
    app: withRelease(old, 'r', '', data),
    data,
    startSeconds: 0,
    checkLock: () => Promise.resolve(),
  };
  return await cluster.run((agent) => rollOut(agent, UNREAD_STREAM, wanted));
}

describe('The start of a release', () => {
  it('waits for a process that listens, although Swarm has not learned of that during an election', async (test) => {
    await start(test, 'starting', { onNode: 'up' });
  });

  it('fails if its only process passes its check, and exits a moment later', async (test) => {
    const cluster = new FakeCluster(test);
    await cluster.start();
    cluster.swarm.onTask = (task) => setTimeout(() => (task.Status = { State: 'failed' }), 450);
    const releases = { old: withRelease(old, 'before', '', data), app: withRelease(old, 'r', '', data) };
    const wanted = { ...releases, data, startSeconds: 0, checkLock: () => Promise.resolve() };
    await assert.rejects(
      cluster.run((agent) => rollOut(agent, UNREAD_STREAM, wanted)),
      { code: 'unhealthy' },
    );
  });

  it('waits for Swarm, although the node reports a healthy process', async (test) => {
    await assert.rejects(start(test, 'starting', { onNode: 'up' }, Infinity), /Only 0 of 1 processes started/);
  });

  it('replaces a task that a node with a full disk has accepted and then forgotten', async (test) => {
    assert.deepEqual((await start(test, 'accepted', {}, Infinity)).restarts, { web: 1 });
  });

  for (const [kind, database, started] of [
    ['with a database ends at its first process, before any other starts', { url: 'postgres://a:b@c/d' }, 1],
    ['without one starts all its processes at once', undefined, 4],
  ] as const)
    it(`of a new app ${kind}`, async (test) => {
      const cluster = new FakeCluster(test);
      await cluster.start();
      const empty = { ...old, scale: {}, database };
      const app = { ...withRelease(empty, 'r', '', data), scale: { web: 3, worker: 1 } };
      const wanted = { old: empty, app, data, startSeconds: 0, checkLock: () => Promise.resolve() };
      const deploy = () => cluster.run((agent) => rollOutInTurn(agent, UNREAD_STREAM, wanted));

      cluster.swarm.restartsTasks = true;
      cluster.swarm.onTask = (task) => (task.Status = { State: 'failed' });
      await assert.rejects(deploy(), /Nothing was released/);
      assert.equal(cluster.swarm.tasks.filter(({ DesiredState }) => DesiredState === 'running').length, started);

      cluster.swarm.tasks = [];
      cluster.swarm.onTask = () => undefined;
      assert.deepEqual((await deploy()).scale, app.scale);
      assert.equal(cluster.swarm.tasks.length, 4);
    });

  it('fails if a process does not listen', (test) =>
    assert.rejects(start(test, 'starting'), /did not listen on port 80/));

  it('fails if a process ends', (test) => assert.rejects(start(test, 'failed'), /exited with code 1/));

  for (const [cause, circumstances] of Object.entries<Circumstances>({
    'its node lacked the image': { error: 'No such image' },
    'its node was away': { wasAway: true },
    'the agent replaced it': { replaced: [PROCESS.id] },
  }))
    it(`goes on if a process ended because ${cause}`, async (test) => {
      await start(test, 'failed', circumstances);
    });
});
