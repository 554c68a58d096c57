import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { applyServices } from '../../../src/agent/apps/services';
import { readApp, updateApp, updateTurn, type AppRecord, type Build } from '../../../src/agent/cluster/records';
import { ProcessRenewal } from '../../../src/agent/daemon/renewProcesses';
import { NANOSECONDS } from '../../../src/agent/docker/containers';
import { DAY, repeat, SECOND } from '../../../src/agent/system/timing';
import { VERSION } from '../../../src/protocol';
import { BUILD, FakeCluster } from './fakes/fakeCluster';

const PATH = { settings: { healthCheck: '/up' } };
const EVERY_SECOND = { check: { command: ['true'], interval: NANOSECONDS, timeout: 1, startPeriod: 0, retries: 3 } };

/** One web process of `shop` has run for so many days. */
async function withShop(test: TestContext, days: number, fields: Partial<AppRecord> = {}, build: Partial<Build> = {}) {
  const cluster = new FakeCluster(test);
  await cluster.release('shop', build);
  const app = await cluster.run(() =>
    updateApp('shop', (record) => {
      const releases = record.releases.map((release) => ({ ...release, createdAt: Date.now() - days * DAY }));
      return { ...record, ...fields, releases, scale: { web: 1 } };
    }),
  );
  await cluster.run(() => applyServices(app, { config: {}, build: { ...BUILD, ...build } }));
  for (const node of cluster.nodes) node.report = { agentVersion: VERSION };
  const [, node] = cluster.nodes;
  node.report.containers = [{ id: 'a', app: 'shop', type: 'web', number: 1, version: 1, state: 'up', port: 1 }];
  for (const each of cluster.nodes) each.progress = { tags: [], routed: { hosts: [], ids: [''] } };
  let starts = 0;
  cluster.swarm.onTask = () => (starts += 1);
  return {
    cluster,
    node,
    /** How many processes have started within two minutes. */
    async countStarts(): Promise<number> {
      await cluster.start((agent) => {
        const renewal = new ProcessRenewal(agent);
        repeat('old processes', 15 * SECOND, () => renewal.run());
      });
      await cluster.pass(120);
      return starts;
    },
  };
}

describe('Web processes that have had many health checks', () => {
  for (const [check, days, fields, build] of [
    ['a path', 14, PATH, {}],
    ['a check every second', 4, {}, EVERY_SECOND],
    ['no check', 105, {}, {}],
  ] as const) {
    it(`are replaced once after ${days} days with ${check}`, async (test) => {
      const { cluster, countStarts } = await withShop(test, days, fields, build);
      assert.equal(await countStarts(), 1);
      assert.match(cluster.nodes[0].keptLines.join(), /^shop deploy v1: .*were replaced/);
      assert.ok(Date.now() - ((await cluster.run(() => readApp('shop'))).restartedAt ?? 0) < DAY);
    });

    it(`stay on the day before with ${check}`, async (test) => {
      assert.equal(await (await withShop(test, days - 1, fields, build)).countStarts(), 0);
    });
  }

  it('stay if they were restarted since their release', async (test) => {
    const { countStarts } = await withShop(test, 365, { restartedAt: Date.UTC(2026, 11, 1) });
    assert.equal(await countStarts(), 0);
  });

  for (const [reason, data] of [
    ['they hold an SQLite database', [{ kind: 'sqlite', path: '/app/shop.db', holdsCode: false }]],
    ["their node can't say what they hold", 'no list'],
  ] as const)
    it(`stay if ${reason}`, async (test) => {
      const { node, countStarts } = await withShop(test, 365);
      node.writtenData = data;
      assert.equal(await countStarts(), 0);
    });

  it('stay while a node is being updated', async (test) => {
    const { cluster, countStarts } = await withShop(test, 365);
    await cluster.run(() => updateTurn((turn) => ({ ...turn, address: 'node-3' })));
    assert.equal(await countStarts(), 0);
  });

  it('are not tried again at once if their successors fail, and the log tells of that', async (test) => {
    const { cluster, countStarts } = await withShop(test, 365);
    cluster.swarm.onTask = ({ Status }) => (Status.State = 'failed');
    await countStarts();
    assert.match(cluster.nodes[0].keptLines.join('\n'), /^shop deploy v1: \[deis\] A change \(restart\) failed[^\n]*$/);
    assert.deepEqual((await cluster.run(() => readApp('shop'))).restarts, {});
  });
});
