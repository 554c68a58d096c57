import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { AlertWatch } from '../../../../../src/agent/alerts/alertWatch';
import { changeRecord, openOwnLedger } from '../../../../../src/agent/alerts/ledgers';
import { writeTestMessage } from '../../../../../src/agent/alerts/messages';
import { ALERTS_NAME, EMPTY_LEDGER } from '../../../../../src/agent/cluster/alertsRecord';
import { createRecord } from '../../../../../src/agent/cluster/recordStore';
import { repeat, SECOND } from '../../../../../src/agent/system/timing';
import { FakeCluster, type FakeNode } from '../../../../unit/agent/fakes/fakeCluster';

/** Three nodes run the loop for alerts on the real records. `onSend` is called when the webhook has a message. */
async function withAlerts(test: TestContext, onSend: (node: FakeNode) => unknown = () => undefined) {
  const cluster = new FakeCluster(test);
  const received: string[] = [];
  const settings = { url: 'https://example.com/hook', format: 'json' };
  await cluster.run(() =>
    createRecord(ALERTS_NAME, { kind: 'alerts', cluster: 'shop', settings, ledger: EMPTY_LEDGER }),
  );
  await cluster.start(async (agent, node) => {
    const watch = new AlertWatch(agent, await openOwnLedger(), {
      changeRecord,
      sendHeartbeat: () => assert.fail(),
      sendMessage(_, { status, kind, subject }) {
        received.push(`${status} ${kind} ${subject}`);
        onSend(node);
        return Promise.resolve(undefined);
      },
    });
    repeat('alerts', 2 * SECOND, () => watch.run());
  });
  const outbox = [writeTestMessage({ cluster: 'shop', nodes: 3, up: 3, mayFail: 1 }, 'a')];
  const post = () => cluster.run(() => changeRecord((record) => ({ ...record, ledger: { alarms: [], outbox } })));
  return { cluster, received, post };
}

describe('An alert in the records', () => {
  it('is raised and sent once when the leader dies', async (test) => {
    const { cluster, received } = await withAlerts(test);
    await cluster.pass(5);
    cluster.nodes[0].isOn = false;
    await cluster.pass(100);
    assert.deepEqual(received, ['problem node node-1']);
  });

  it('is sent by one of the nodes that race for it', async (test) => {
    const { cluster, received, post } = await withAlerts(test);
    await post();
    await cluster.pass(10);
    assert.ok(cluster.writes.filter((line) => line.endsWith('/update')).length > 3, 'The nodes did not race.');
    assert.deepEqual(received, ['test test a']);
  });

  it('is sent a minute later if the reply to its claim is lost', async (test) => {
    const { cluster, received, post } = await withAlerts(test);
    await post();
    cluster.loseReply(/update$/);
    await cluster.pass(55);
    assert.equal(received.length, 0);
    await cluster.pass(20);
    assert.equal(received.length, 1);
  });

  it('is not sent again if an election delays the record of its delivery', async (test) => {
    const { cluster, received, post } = await withAlerts(test, () => (cluster.cutOff = cluster.nodes));
    await post();
    await cluster.pass(20);
    cluster.cutOff = [];
    await cluster.pass(70);
    assert.equal(received.length, 1);
  });

  it('is sent by another node if its sender dies before it has recorded the delivery', async (test) => {
    const { cluster, received, post } = await withAlerts(test, (node) => (node.isOn = received.length > 1));
    await post();
    await cluster.pass(72);
    assert.deepEqual(received, ['test test a', 'test test a']);
  });
});
