/** What a push and a rollback do while another node builds the app. */
import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import type { Agent } from '../../../src/agent/apps/agent';
import { deployPush } from '../../../src/agent/apps/deploys/deploy';
import { prepare, releasePrepared } from '../../../src/agent/apps/deploys/jointDeploy';
import { updateApp } from '../../../src/agent/cluster/appRecord';
import { messageOf } from '../../../src/agent/errors';
import { MAX_WAITING, waitForTurn } from '../../../src/agent/git/waitForTurn';
import { SECOND, sleep } from '../../../src/agent/system/timing';
import { LIMITS } from '../../../src/protocol/rules';
import { UNREAD_STREAM } from '../../unit/agent/fakes/fakeCluster';
import { Computer, CONTEXT, textOf } from './computer';
import { MemoryCluster } from './memoryCluster';

const input = { app: 'shop', image: 'slow', changes: { values: {}, replaces: {}, settings: {} } };
const push = {
  mayBegin: () => true,
  findChanges: () => undefined,
  history: { head: { id: 'a'.repeat(40) }, ancestors: [], isShallow: false },
};

const DEPLOYS = {
  'in one step': (agent: Agent) => deployPush(agent, UNREAD_STREAM, input, push),
  async 'that pauses before its release'(agent: Agent) {
    const { id } = await prepare(agent, UNREAD_STREAM, input);
    await sleep(20 * SECOND);
    await releasePrepared(agent, UNREAD_STREAM, { apps: [{ ...input, id }] });
  },
};

/** The app has two releases, and `work` has begun a build that takes `seconds`. */
async function building(t: TestContext, work: (agent: Agent) => Promise<unknown>, seconds = 60) {
  const cluster = await MemoryCluster.start(t);
  const computer = new Computer(t, cluster, { Dockerfile: 'FROM base\nEXPOSE 80\nCMD ["serve"]' });
  for (const code of ['one', 'two']) {
    computer.write({ code });
    await computer.deployAsApiCaller('shop');
  }
  const [, node] = cluster.nodes.nodes;
  const { builder } = node.agent;
  const { pull } = builder;
  builder.pull = async (stream, ...rest) => {
    for (let second = 0; second < seconds; second++) {
      stream.signal.throwIfAborted();
      await sleep(SECOND);
    }
    return await pull(stream, ...rest);
  };
  let outcome = 'building';
  void cluster.nodes.on(node, work).then(
    () => (outcome = 'released'),
    (error: unknown) => (outcome = messageOf(error)),
  );
  await cluster.nodes.pass(0);
  return { cluster, computer, outcome: () => outcome, live: () => cluster.running('shop')?.code };
}

for (const [title, work] of Object.entries(DEPLOYS))
  describe(`During the build of a deploy ${title},`, () => {
    it('a push says how long it waits, and is released afterwards', async (t) => {
      const { computer, outcome, live } = await building(t, work);
      computer.write({ code: 'pushed' });
      assert.match(textOf(await computer.push('shop')), /Waiting for another change to shop \(deploy\).*30 minutes/);
      assert.equal(outcome(), 'released');
      assert.equal(live(), 'pushed');
    });

    for (const seconds of [60, 1])
      it(`a rollback goes first and stops a build that needs ${seconds} s more`, async (t) => {
        const { cluster, computer, outcome, live } = await building(t, work, seconds);
        assert.match(textOf(await computer.rollBack('shop', 1), 'dialog'), /being built is stopped/);
        await cluster.nodes.pass(5);
        assert.match(outcome(), /A rollback of shop has stopped this deploy/);
        assert.equal(live(), 'one');
      });

    it('a rollback to an unknown release leaves the build alone', async (t) => {
      const { cluster, computer, outcome } = await building(t, work);
      await assert.rejects(computer.core.apps.rollBack('one', 'shop', 9, CONTEXT), /no image for v9/);
      await cluster.nodes.pass(90);
      assert.equal(outcome(), 'released');
    });
  });

it('A push gives up when its time is over', async (t) => {
  const change = { id: 'other', node: '', job: 'restore' };
  const { computer } = await building(t, () => updateApp('shop', (app) => ({ ...app, change })));
  computer.commit();
  const shown = await computer.pushCommit('shop', 'HEAD', (request) => {
    if ('arrival' in request) request.arrival.at -= (LIMITS.pushWaitMinutes * 60 - 5) * SECOND;
  });
  assert.match(textOf(shown, 'error'), /has waited 30 minutes.*in progress \(restore\)/);
});

it('A push is refused while too many others wait on its node, and may wait once they have left', async (t) => {
  const { cluster, computer } = await building(t, DEPLOYS['in one step']);
  const [receiver, builder] = cluster.nodes.nodes;
  for (let count = 0; count < MAX_WAITING; count++)
    void cluster.nodes.on(receiver, (agent) => waitForTurn(agent, { ...UNREAD_STREAM }, 'shop', Date.now()));
  await cluster.nodes.pass(1);
  assert.match(textOf(await computer.push('shop'), 'error'), /Too many pushes are already waiting/);

  await cluster.nodes.pass(90);
  void cluster.nodes.on(builder, DEPLOYS['in one step']);
  await cluster.nodes.pass(1);
  assert.match(textOf(await computer.pushCommit('shop', 'HEAD')), /Waiting for another change[^]*Released v5/);
});
