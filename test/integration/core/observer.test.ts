import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { createFleetApi } from '../../../src/platforms/deis/clients/fleetClient';
import type { ClusterSnapshot, NodeSnapshot } from '../../../src/core/model/cluster/snapshot';
import type { Operator } from '../../../src/core/operator';
import { MAX_WAIT_MS } from '../../../practice/test/integration/support';
import { SUITE_LIMIT } from '../../suiteLimit';
import { BARE, openReadyCluster } from '../readyCluster';
import type { Computer } from './window';

/** How many times faster the practice cloud's time runs. */
const SPEED = 20;

describe('a real cluster of the practice cloud, observed', SUITE_LIMIT, () => {
  let computer: Computer;
  let operator: Operator;
  let id: string;
  const context = { signal: new AbortController().signal, report: () => undefined };

  const cluster = (): ClusterSnapshot => {
    const found = operator.snapshots().find((snapshot) => snapshot.id === id);
    assert.ok(found);
    return found;
  };
  const node = (name: string): NodeSnapshot => {
    const found = cluster().nodes.find((entry) => entry.name === name);
    assert.ok(found);
    return found;
  };
  const web = (): ClusterSnapshot['units'][number] | undefined =>
    cluster().units.find(({ name }) => name === 'web.service');
  const swapRows = (): number => cluster().units.filter((row) => row.name === 'swapon.service' && !row.isStale).length;

  async function until(what: string, holds: () => boolean): Promise<void> {
    const start = performance.now();
    while (!holds()) {
      assert.ok(performance.now() - start < MAX_WAIT_MS, `${what}: ${cluster().state}, ${cluster().summary}`);
      await sleep(50);
    }
  }

  /** fleet notices a dead node after 15 to 30 seconds of the cloud's time. `work` sees the cluster before that. */
  async function beforeFleetNotices(work: () => Promise<void>): Promise<void> {
    await operator.speeds.change('practice', 1);
    await work();
    await operator.speeds.change('practice', SPEED);
  }

  before(async () => {
    ({ computer, operator, id } = await openReadyCluster(BARE, { practiceSpeed: SPEED }));
    operator.watch();
  });

  after(() => computer.dispose());

  it('The snapshot of a healthy cluster has memory, swap and disk of every node', () => {
    assert.equal(cluster().state, 'healthy');
    assert.equal(cluster().summary, '5 of 5 etcd members are up; 2 may fail');
    assert.equal(cluster().nodes.filter(({ vote }) => vote === 'leader').length, 1);
    for (const { vitals, machineId } of cluster().nodes) {
      assert.equal(vitals?.swapTotalMb, 4095);
      assert.ok(vitals.diskFreeMb > 0 && vitals.memoryTotalMb > 400);
      assert.match(machineId ?? '', /^[0-9a-f]{32}$/);
    }
    assert.equal(swapRows(), 5);
    assert.ok(cluster().cost.sinceCreation > 0);
  });

  it('The snapshot shows a unit that another program starts', async () => {
    const connection = await operator.nodes.connect(id, 'deis-1');
    await createFleetApi().putUnit(connection, {
      name: 'web.service',
      desiredState: 'launched',
      options: [{ section: 'Service', name: 'ExecStart', value: '/bin/sleep infinity' }],
    });
    connection.dispose();
    await until('web.service runs', () => web()?.sub === 'running');
    assert.equal(web()?.isStale, false);
  });

  it('The units of a node that lost its power are stale until fleet has moved them', async () => {
    const home = web()?.node ?? '';
    const other = cluster().nodes.find(({ name }) => name !== home)?.name ?? '';
    await beforeFleetNotices(async () => {
      await operator.nodes.power(id, home, 'power_off', context);

      assert.equal(node(home).state, 'off');
      assert.equal(node(home).vote, 'down');
      assert.equal(node(other).state, 'ready', 'the tree keeps answering');
      assert.deepEqual({ node: web()?.node, isStale: web()?.isStale }, { node: home, isStale: true });
    });
    // The node may have led.
    await until('a leader is there', () => cluster().summary === '4 of 5 etcd members are up; 1 more may fail');

    await until('web.service moves', () => web()?.isStale === false && web()?.sub === 'running');
    assert.notEqual(web()?.node, home);
    await until('its row of swapon.service goes', () => !cluster().units.some((row) => row.node === home));
    // fleet can't renew unit states during an election, so the others may have expired for a moment too.
    await until('the other four rows are there', () => swapRows() === 4);
    assert.equal(cluster().state, 'degraded');
    assert.equal(node(home).machineId?.length, 32);
  });

  it('Without quorum all units are stale; with quorum again they are current', async () => {
    const up = cluster()
      .nodes.filter(({ state }) => state === 'ready')
      .map(({ name }) => name);
    const before = cluster().units.length;
    await beforeFleetNotices(async () => {
      for (const name of up.slice(0, 2)) {
        await operator.nodes.power(id, name, 'power_off', context, { breakQuorum: true });
      }
    });
    await until('quorum is lost', () => cluster().state === 'noQuorum');
    assert.match(cluster().summary, /^2 of 5 etcd members are up; 3 are needed/);
    assert.equal(cluster().units.length, before);
    assert.ok(cluster().units.every(({ isStale }) => isStale));

    for (const { name, state } of cluster().nodes) {
      if (state === 'off') {
        await operator.nodes.power(id, name, 'power_on', context);
      }
    }
    await until('all is well', () => cluster().state === 'healthy' && swapRows() === 5);
    assert.equal(cluster().summary, '5 of 5 etcd members are up; 2 may fail');
    assert.equal(web()?.isStale, false);
  });
});
