import assert from 'node:assert/strict';
import { it } from 'node:test';
import { nodesOf } from '../../../src/core/dashboard/sampler';
import type { ClusterSnapshot } from '../../../src/core/model/cluster/snapshot';
import { healthOf } from '../../../src/core/model/cluster/units';
import { describeHistory } from '../../../src/ui/dashboard/data';
import { describeQuorum } from '../../../src/ui/quorum/describeQuorum';
import { describeState } from '../../../src/ui/words';
import { eventually } from '../rig/eventually';
import { docker } from '../rig/nodes';
import { emptyCluster } from './cluster';

const dashboardOf = (cluster: ClusterSnapshot) =>
  describeHistory(cluster, [], nodesOf(cluster, Date.now()), Date.now());

/** A quota on each node's cgroup starves it without loading this computer. The engine polls as it does for the tree. */
it('Nodes that are starved of processor time', async (story) => {
  const { operator, nodes, onAll } = await emptyCluster(story);
  /** Microseconds of processor time per period. A quota of -1 lifts the limit. */
  const limit = (quota: number, period = 100_000) =>
    docker(['update', `--cpu-period=${period}`, `--cpu-quota=${quota}`, ...nodes.map(({ container }) => container)]);
  story.after(() => limit(-1));

  const now = (): ClusterSnapshot => operator.snapshots()[0] ?? assert.fail();
  const until = (check: (snapshot: ClusterSnapshot) => void) =>
    eventually(() => Promise.resolve().then(() => check(now())));
  const shown: ClusterSnapshot[] = [];
  operator.watch();
  const recording = operator.onDidChange(() => {
    if (now().summary !== shown.at(-1)?.summary)
      process.stdout.write(`${new Date().toISOString()} ${now().state}: ${now().summary}\n`);
    shown.push(now());
  });
  await until(({ state }) => assert.equal(state, 'healthy'));

  await story.test('the dashboard warns while they still answer', async () => {
    await limit(10_000);
    await onAll("systemd-run --unit=busy --property=RuntimeMaxSec=400 sh -c 'while :; do :; done'");
    await until((snapshot) =>
      assert.match(dashboardOf(snapshot).closest?.text ?? '', /apps-1.*apps-2.*apps-3 are overloaded.*CPU quota/),
    );
  });

  await story.test('every place names the overload when they stop answering', async () => {
    await limit(1_000, 1_000_000);
    await until((snapshot) => {
      assert.match(snapshot.state, /unreachable|noQuorum/);
      const { headline } = describeQuorum(snapshot, undefined, undefined);
      for (const text of [snapshot.summary, describeState(snapshot), headline, dashboardOf(snapshot).closest?.text])
        assert.match(text ?? '', /overloaded/);
      assert.deepEqual(
        snapshot.units.filter((unit) => healthOf(unit) === 'running'),
        [],
      );
    });
  });

  await story.test('the cluster is healthy again without a repair', async () => {
    await limit(-1);
    await eventually(() => onAll('! systemctl is-active busy || systemctl stop busy'));
    await until(({ summary, problem }) =>
      assert.deepEqual([summary, problem], ['3 of 3 Swarm members are up; 1 may fail', undefined]),
    );
  });

  recording.dispose();
  await story.test('no snapshot on the way has contradicted itself or advised Resume Setup', () => {
    for (const snapshot of shown) {
      const text = JSON.stringify(snapshot);
      const running = snapshot.units.filter((unit) => healthOf(unit) === 'running');
      const unreachable = snapshot.nodes.filter(({ state }) => state !== 'ready');
      assert.ok(!running.some(({ node }) => unreachable.some(({ name }) => name === node)), text);
      assert.ok(snapshot.state !== 'healthy' || running.length === snapshot.units.length, text);
      assert.doesNotMatch(text, /Resume Setup/);
    }
  });
});
