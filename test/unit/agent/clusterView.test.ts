import assert from 'node:assert/strict';
import { it } from 'node:test';
import { IdleTimeoutError } from '../../../src/agent/system/http';
import { FakeCluster } from './fakes/fakeCluster';
import { refuse } from './fakes/fakeDocker';

const FAILED = { NodeID: '', LocalNodeState: 'error', Error: 'damaged certificate', ControlAvailable: false };

it("reports a Swarm that can't start also while its Docker restarts, and no longer once it only lacks a leader", async (test) => {
  const cluster = new FakeCluster(test);
  const [, , broken] = cluster.nodes;
  let state: 'failed' | 'restarting' | 'started' = 'failed';
  cluster.intercept(/^GET \/(?:info|nodes|configs)/, (send, node) => {
    if (node !== broken || state === 'started') return send();
    if (state === 'restarting') throw new IdleTimeoutError();
    const reply = send() as object;
    return 'Swarm' in reply ? { Swarm: FAILED } : refuse(503, 'This node is not a swarm manager.');
  });
  await cluster.start();
  const reasonIn = async (next: typeof state) => {
    state = next;
    await cluster.pass(10);
    return broken.agent.view.failure?.reason;
  };

  assert.equal(await reasonIn('failed'), FAILED.Error);
  assert.equal(await reasonIn('restarting'), FAILED.Error);
  cluster.cutOff = [broken];
  assert.equal(await reasonIn('started'), undefined);
});
