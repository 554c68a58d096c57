import assert from 'node:assert/strict';
import { afterEach, describe, it } from 'node:test';
import { ClusterError } from '../../../../../../src/core/model/errors';
import { recoverMonitorsStep } from '../../../../../../src/platforms/deis/nodes/cephMonitors';
import { recoverPlan } from '../../../../../../src/core/nodes/recoverSteps';
import type { Journal } from '../../../../../../src/core/model/cluster/journal';
import { waitUntil } from '../../../../../../src/core/steps/poll';
import { runPlan } from '../../../../../../src/core/steps/runPlan';
import type { Run } from '../../../../../../src/core/ports/step';
import { cluster, disposeClusters, type Cluster } from '../../../../../../practice/test/unit/node/fakes';
import { JournalFile } from '../../../../../../src/core/steps/journalFile';
import type { NodesRun } from '../../../../../nodesRun';
import { SPEC } from '../../../../../samples';
import { context, Harness, OWN_KEY } from '../../../../../unit/fakes/harness';
import { runOnHosts } from '../../../../../unit/platforms/deis/nodes/hostsRun';

async function threeNodes(): Promise<NodesRun & Pick<Cluster, 'hosts'>> {
  const { simulation, hosts } = await cluster(3);
  return { hosts, ...runOnHosts(simulation, hosts, { fleet: { getUnit: () => Promise.resolve(undefined) } }) };
}

/** As after a cancel right after the data was chosen. */
const interrupt = ({ journal }: Run, recovery: Omit<NonNullable<Journal['recovery']>, 'startedAt'>): Promise<void> =>
  journal.change((data) => {
    data.recovery = { startedAt: 1, ...recovery };
  });

describe('An interrupted Recover Quorum', () => {
  afterEach(disposeClusters);

  it('If the node with the chosen etcd data is deleted too, Recover Quorum continues with the data of another node', async () => {
    const { hosts, run } = await threeNodes();
    const [first, second, third] = hosts;
    await interrupt(run, { newest: first.name, others: [second.name], lost: [third.name] });
    first.cutPower();
    third.cutPower();

    await runPlan(recoverPlan(run.platform, false), run, { ownsSteps: false, onProgress: () => undefined });

    assert.match((await second.run('etcdctl cluster-health')).stdout, /cluster is healthy/);
    assert.equal(run.journal.data.recovery, undefined);
  });

  it('If the node with the chosen etcd data is deleted after the others have quorum again, Recover Quorum leaves their etcd alone', async () => {
    const { hosts, run, commands } = await threeNodes();
    const [first, second] = hosts;
    await interrupt(run, { newest: first.name, others: [second.name] });
    first.cutPower();

    await runPlan(recoverPlan(run.platform, false), run, { ownsSteps: false, onProgress: () => undefined });

    assert.equal(run.journal.data.recovery, undefined);
    assert.deepEqual(commands, []);
  });

  it('If the node with the chosen etcd data is deleted while it is backed up, the data of the others stays in its place', async () => {
    const { hosts, run } = await threeNodes();
    const [first, second, third] = hosts;
    await interrupt(run, { newest: first.name, others: [second.name], lost: [third.name] });
    first.cutPower();
    third.cutPower();

    const withoutBegin = recoverPlan(run.platform, false).slice(1);
    await assert.rejects(
      runPlan(withoutBegin, run, { ownsSteps: false, onProgress: () => undefined }),
      /was deleted during the recovery\. Run Resume Setup/,
    );

    assert.equal((await second.run('sudo test -d /var/lib/etcd2/member')).exitCode, 0);
  });

  it('A lost node that was powered on after Recover Quorum was interrupted gets its quorum back, and no data is dropped', async () => {
    const { hosts, run } = await threeNodes();
    const [first, second, third] = hosts;
    await interrupt(run, { newest: first.name, others: [], lost: [second.name, third.name] });
    third.cutPower();

    await assert.rejects(
      runPlan(recoverPlan(run.platform, false), run, { ownsSteps: false, onProgress: () => undefined }),
      /Enough nodes are back, so etcd has quorum again/,
    );

    assert.equal(run.journal.data.recovery, undefined);
    assert.match((await second.run('etcdctl member list')).stdout, new RegExp(`(.*\n){3}`));
  });

  it('After a cancel right after the backup, a lost node that is powered on gets its quorum back, and Resume Setup ends the recovery', async () => {
    const { hosts, run } = await threeNodes();
    const [first, second, third] = hosts;
    await interrupt(run, { newest: first.name, others: [], lost: [second.name, third.name] });
    second.cutPower();
    third.cutPower();
    const [, backup = assert.fail('no second step')] = recoverPlan(run.platform, false);

    await runPlan([backup], run, { ownsSteps: false, onProgress: () => undefined });
    await second.boot();

    await waitUntil(
      async () => (await second.run('etcdctl cluster-health')).stdout.includes('cluster is degraded') || undefined,
      {
        clock: run.provider.clock,
        signal: run.signal,
        timeoutMs: 5 * 60_000,
        onTimeout: () => ({ message: 'The quorum did not come back.' }),
      },
    );
    await assert.rejects(
      runPlan(recoverPlan(run.platform, false), run, { ownsSteps: false, onProgress: () => undefined }),
      /Enough nodes are back, so etcd has quorum again/,
    );
    assert.match((await second.run('etcdctl member list')).stdout, new RegExp(`(.*\n){3}`));
  });

  it('Recover Quorum waits for a fleet that answers only three minutes after etcd is restored', async () => {
    const { simulation, hosts } = await cluster(3);
    const backAt = simulation.timeline.now() + 3 * 60_000;
    const getUnit = (): Promise<undefined> =>
      simulation.timeline.now() < backAt
        ? Promise.reject(new ClusterError('fleet has no connection to etcd.', { code: 'fleetUnavailable' }))
        : Promise.resolve(undefined);
    const { run } = runOnHosts(simulation, hosts, { fleet: { getUnit } });

    await runPlan([recoverMonitorsStep], run, { ownsSteps: false, onProgress: () => undefined });

    assert.ok(simulation.timeline.now() >= backAt);
  });

  it('An interrupted Recover Quorum is shown as a problem of the cluster while nothing runs, also when etcd has quorum again', async () => {
    const harness = await Harness.create();
    const { operator } = await harness.open();
    const { id } = await operator.clusters.create(
      { ...SPEC, installPlatform: false, openPorts: false },
      context(),
      OWN_KEY,
    );
    const journal = new JournalFile(harness.fileOf(id), await harness.journal(id));
    await journal.change((data) => {
      data.recovery = { startedAt: 1, newest: 'deis-1', others: [] };
    });

    await operator.refresh(id);

    assert.match(operator.snapshots()[0]?.problem ?? '', /^Recover Quorum is not finished\. Run Resume Setup/);
    await harness.dispose();
  });
});
