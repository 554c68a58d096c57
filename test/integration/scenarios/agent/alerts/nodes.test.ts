import assert from 'node:assert/strict';
import { beforeEach, describe, it } from 'node:test';
import fc from 'fast-check';
import { addressOf, NODES, Simulation } from './simulation';
import { Alarms } from '../../../../../src/agent/alerts/alarms';
import { EMPTY_LEDGER, type Message } from '../../../../../src/agent/cluster/alertsRecord';

const gapsOf = (times: number[]): number[] => times.slice(1).map((time, index) => time - (times[index] ?? 0));
let cluster: Simulation;
const renewCluster = (): void => void (cluster = new Simulation());

async function announce(nodes: number[], minutes: number): Promise<void> {
  const maintenance = { addresses: nodes.map(addressOf), at: cluster.time, ms: minutes * 60_000 };
  cluster.record = { ...cluster.record, maintenance };
  await cluster.pass(0.1);
}

describe('Alerts about nodes', () => {
  beforeEach(renewCluster);

  it('reports a dead leader once, even if all agents restart, and its return once', async () => {
    await cluster.off(1).pass(2);
    assert.match(
      cluster.received[0]?.text ?? '',
      /^Cluster shop: Node shop-1 is down\. 4 of 5 nodes are up, and 1 more may fail\. .*Replace Node/,
    );
    await cluster.restartAgents().pass(10);
    await cluster.off().pass(10);
    assert.deepEqual(cluster.events, ['problem node shop-1', 'resolved node shop-1']);
    assert.equal(cluster.received[1]?.mayFail, 2);
  });

  it('does not report a reboot of one minute', async () => {
    await cluster.off(1).pass(1);
    await cluster.off().pass(5);
    assert.deepEqual(cluster.events, []);
  });

  /** For two minutes, the agent of node 3 is silent and answers in turn. */
  async function stall(silentSeconds: number, answeringSeconds: number): Promise<void> {
    for (const end = cluster.seconds + 120; cluster.seconds < end;) {
      cluster.withoutAgent = [3];
      await cluster.pass(silentSeconds / 60);
      cluster.withoutAgent = [];
      await cluster.pass(answeringSeconds / 60);
    }
  }

  it('does not report a busy agent that misses some answers, but one that misses most', async () => {
    await stall(5, 15);
    assert.deepEqual(cluster.events, []);
    await stall(15, 5);
    assert.deepEqual(cluster.events, ['problem node shop-3']);
  });

  for (const part of ['withoutAgent', 'withoutDocker'] as const)
    it(`sends one message for a leader ${part}`, async () => {
      cluster[part] = [1];
      await cluster.pass(10);
      assert.deepEqual(cluster.events, ['problem node shop-1']);
      assert.match(cluster.received[0]?.text ?? '', /Repair Cluster/);
    });

  it('ends the alarm of a node that is removed', async () => {
    await cluster.off(5).pass(2);
    cluster.members = [1, 2, 3, 4];
    await cluster.pass(1);
    assert.match(cluster.received[1]?.text ?? '', /shop-5 has been removed.*4 of 4/);
  });

  it('sends at most five messages an hour for a flapping node, and never leaves a dead one reported as up', () => {
    const minutes = fc.constantFrom(0.25, 0.5, 1, 1.5, 3, 3, 10, 31, 62);
    const property = fc.property(fc.array(fc.tuple(minutes, minutes), { minLength: 6 }), (flaps) => {
      const alarms = new Alarms();
      const sent: { event: string; at: number }[] = [];
      let ledger = EMPTY_LEDGER;
      let at = 0;
      const send = ({ event }: { event: string }) => ({ id: `${sent.push({ event, at })}` }) as Message;
      const stay = (duration: number, problem?: { cause: string; advice: string }): void => {
        for (const end = at + duration * 60_000; at < end; at += 15_000) {
          alarms.observe([{ kind: 'node', subject: 'shop-1', problem }], at);
          ledger = alarms.advance({ ...ledger, outbox: [] }, at, send) ?? ledger;
        }
      };
      for (const [down, up] of flaps) {
        stay(down, { cause: '', advice: '' });
        if (down >= 1.5) assert.equal(sent.at(-1)?.event, 'began');
        stay(up);
      }
      stay(31);
      assert.equal(sent.length % 2, 0);
      for (const [index, message] of sent.entries()) {
        assert.equal(message.event, index % 2 === 0 ? 'began' : 'ended');
        assert.ok((sent[index + 5]?.at ?? Infinity) - message.at > 3_600_000);
      }
    });
    fc.assert(property, { seed: 2016, numRuns: 100 });
  });
});

describe('Alerts about the quorum', () => {
  beforeEach(renewCluster);

  it('reports the loss once, also across a reboot, and then its return and the nodes that stay dead', async () => {
    await cluster.off(1, 2, 3).pass(2);
    assert.match(cluster.received[0]?.text ?? '', /2 of 5 nodes are up, and 3 are needed.*Recover Quorum/);
    await cluster.restartAgents().pass(10);
    await cluster.off(1).pass(5);
    assert.deepEqual(cluster.events, ['problem quorum shop-4', 'resolved quorum shop-4', 'problem node shop-1']);
  });

  it('lets the next node report if the first cannot reach the webhook', async () => {
    cluster.answer = (node) => (node === 4 ? { problem: 'Down.' } : undefined);
    await cluster.off(1, 2, 3).pass(3);
    assert.deepEqual(cluster.events, ['problem quorum shop-5']);
  });

  it('reports a split from both sides', async () => {
    cluster.sides = [NODES.slice(0, 2), NODES.slice(2)];
    await cluster.pass(10);
    assert.deepEqual(cluster.events.sort(), ['problem node shop-1', 'problem node shop-2', 'problem quorum shop-1']);
  });

  it('calls the heartbeat every five minutes, and only with a quorum', async () => {
    await cluster.pass(16);
    await cluster.off(3, 4, 5).pass(20);
    assert.deepEqual(gapsOf(cluster.heartbeats), [300, 300, 300]);
  });
});

describe('Alerts during planned work', () => {
  beforeEach(renewCluster);

  it('skips the node that is being updated until its turn expires, but not another one', async () => {
    cluster.state.turn = {
      kind: 'turn',
      address: addressOf(1),
      purposes: ['reboot'],
      drains: true,
      renewedAt: cluster.time,
    };
    await cluster.off(1, 2).pass(4);
    assert.deepEqual(cluster.events, ['problem node shop-2']);
    await cluster.pass(2);
    assert.equal(cluster.events[1], 'problem node shop-1');
  });

  it('reports the nodes of a drill only after its window has stopped renewing the announcement', async () => {
    for (let minute = 0; minute < 10; minute++) {
      await announce([1], 5);
      cluster.sides = [[1], NODES.slice(1)];
      await cluster.pass(1);
    }
    assert.equal(cluster.events.length, 0);
    await cluster.pass(6);
    assert.deepEqual(cluster.events, ['problem node shop-1']);
  });

  it('says nothing while the cluster is destroyed, but does if nodes are left', async () => {
    await announce(NODES, 15);
    await cluster.off(1, 2).pass(5);
    await cluster.off(1, 2, 3).pass(10);
    assert.equal(cluster.events.length, 0);
    await cluster.pass(20);
    assert.deepEqual(cluster.events, ['problem quorum shop-4']);
  });
});

describe('The delivery of alerts', () => {
  beforeEach(renewCluster);

  it('backs off, and delivers in order when the webhook is back', async () => {
    cluster.answer = () => ({ problem: 'Down.' });
    await cluster.off(1).pass(5);
    await cluster.off().pass(30);
    const gaps = gapsOf(cluster.attempts);
    for (const [index, least] of [10, 20, 40, 80, 160, 320, 600, 600].entries())
      assert.ok(Math.abs((gaps[index] ?? 0) - least - 5) <= 5, gaps.join());
    assert.equal(cluster.record.ledger.failure?.problem, 'Down.');
    cluster.answer = () => undefined;
    await cluster.restartAgents().pass(11);
    assert.deepEqual(cluster.events, ['problem node shop-1', 'resolved node shop-1']);
    assert.equal(cluster.record.ledger.failure, undefined);
  });

  it('obeys Retry-After for up to an hour', async () => {
    cluster.answer = () => ({ problem: 'Too many.', retryAfterMs: 1e12 });
    await cluster.off(1).pass(65);
    assert.deepEqual(gapsOf(cluster.attempts), [3605]);
  });

  it('sends no duplicate if an election delays the write of the result', async () => {
    cluster.answer = () => void (cluster.refusesWrites = true);
    await cluster.off(5).pass(2);
    cluster.refusesWrites = false;
    await cluster.pass(5);
    assert.deepEqual(cluster.events, ['problem node shop-5']);
  });

  it('lets another node take over from one that dies while sending', async () => {
    cluster.answer = (node) => {
      cluster.off(5, node).answer = () => undefined;
      return { problem: 'Died.' };
    };
    await cluster.off(5).pass(3);
    assert.equal(cluster.events[0], 'problem node shop-5');
  });
});
