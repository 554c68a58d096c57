import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { removeAppRecord } from '../../../../src/agent/cluster/appRecord';
import { readState } from '../../../../src/agent/cluster/state';
import { readLeaseLeftMs } from '../../../../src/agent/jobs/container';
import { requestRun, startScheduler } from '../../../../src/agent/jobs/scheduler';
import { LABEL } from '../../../../src/agent/docker/containers';
import { Changes, SECOND, sleep } from '../../../../src/agent/system/timing';
import { BUILD, FakeCluster } from '../../../unit/agent/fakes/fakeCluster';

/** Three nodes run the scheduler, from ten seconds before 00:01. A run goes on until the test ends it. */
async function withJob(test: TestContext, schedule = '* * * * *') {
  const cluster = new FakeCluster(test);
  await cluster.release('shop', { cron: [{ name: 'mail', command: 'mail', schedules: [schedule] }] });
  await cluster.pass(50);
  await cluster.start((agent) => {
    agent.images.stored = new Set([BUILD.tag]);
    startScheduler(agent, new Changes());
  });
  await cluster.pass(5);
  const runs = () => cluster.nodes.flatMap(({ docker }) => docker.started);
  return {
    cluster,
    runs,
    /** The due time of each run that has started. */
    dueTimes: () =>
      runs()
        .map(({ Env }) => /DEIS_DUE_AT=.{11}(.{5})/.exec(Env.join())?.[1])
        .sort(),
    endRuns: (ExitCode = 0) => runs().forEach((run) => Object.assign(run, { State: 'exited', ExitCode })),
    readRecord: async () =>
      (
        await cluster.run(
          () => readState(),
          cluster.nodes.find((node) => !cluster.cutOff.includes(node)),
        )
      ).cron?.[0],
  };
}

describe('The schedulers of three nodes', () => {
  it('start each due time once, and record how the run ended', async (test) => {
    const { cluster, dueTimes, endRuns, readRecord } = await withJob(test);
    await cluster.pass(30);
    endRuns(3);
    await cluster.pass(55);
    assert.deepEqual(dueTimes(), ['00:01', '00:02']);
    const { outcome, exitCode } = (await readRecord())?.last ?? {};
    assert.deepEqual([outcome, exitCode], ['failed', 3]);
  });

  it('start a run once, although all have prepared it', async (test) => {
    const { cluster, dueTimes } = await withJob(test);
    cluster.intercept(/^POST \/containers\/create/, (send) => sleep(15 * SECOND).then(send));
    await cluster.pass(40);
    assert.equal(cluster.writes.filter((line) => line === 'POST /containers/create').length, 3, 'They did not race.');
    assert.deepEqual(dueTimes(), ['00:01']);
    assert.equal(cluster.nodes.flatMap(({ docker }) => docker.containers).length, 1);
  });

  it('start nothing without a quorum, and catch up when it returns', async (test) => {
    const { cluster, dueTimes } = await withJob(test);
    cluster.intercept(/^POST \/containers\/create/, (send) => {
      if (cluster.writes.every((line) => !line.includes('/containers/'))) cluster.cutOff = cluster.nodes;
      return send();
    });
    await cluster.pass(25);
    assert.deepEqual([cluster.cutOff.length, dueTimes()], [3, []]);
    cluster.cutOff = [];
    await cluster.pass(20);
    assert.deepEqual(dueTimes(), ['00:01']);
  });

  it('report a run as interrupted, and never start it, if the reply to its claim is lost', async (test) => {
    const { cluster, dueTimes, readRecord } = await withJob(test);
    cluster.loseReply(/^POST \/configs\/.*\/update/);
    await cluster.pass(30);
    assert.deepEqual([dueTimes(), (await readRecord())?.last?.outcome], [[], 'interrupted']);
  });

  it('renew the lease of a long run, and start no other run beside it', async (test) => {
    const { cluster, runs, dueTimes } = await withJob(test);
    await cluster.pass(110);
    assert.deepEqual(dueTimes(), ['00:01']);
    const node = cluster.nodes.find(({ docker }) => docker.started.length > 0);
    assert.ok((await cluster.run(() => readLeaseLeftMs(runs()[0]?.Labels[LABEL.run] ?? ''), node)) > 30 * SECOND);
  });

  it('take over from a node that is cut off only after its lease has ended', async (test) => {
    const { cluster, runs, readRecord } = await withJob(test);
    await cluster.pass(25);
    const runId = runs()[0]?.Labels[LABEL.run] ?? assert.fail();
    cluster.cutOff = cluster.nodes.filter(({ docker }) => docker.started.length > 0);
    await cluster.until(() => runs().length === 2);
    assert.ok((await cluster.run(() => readLeaseLeftMs(runId), cluster.cutOff[0])) < 0);
    assert.equal((await readRecord())?.last?.outcome, 'interrupted');
  });

  it('leave a run to the node that has the image', async (test) => {
    const { cluster } = await withJob(test);
    const [first, second] = cluster.nodes;
    for (const { agent } of [first, second]) agent.images.stored = new Set();
    await cluster.pass(25);
    assert.deepEqual(
      cluster.nodes.map(({ docker }) => docker.started.length),
      [0, 0, 1],
    );
  });

  it('run once for a request that is sent again, and refuse another request meanwhile', async (test) => {
    const { cluster, runs, endRuns } = await withJob(test, '@yearly');
    const request = (requestId: string) =>
      cluster.run((agent) => requestRun(agent, { app: 'shop', name: 'mail', requestId }));
    await request('first');
    await cluster.until(() => runs().length > 0);
    await assert.rejects(request('second'), { code: 'busy' });
    endRuns();
    await cluster.pass(5);
    await request('first');
    await cluster.pass(15);
    assert.equal(runs().length, 1);
  });

  it('end the run of a destroyed app, but not of an app whose record is unreadable', async (test) => {
    const { cluster, readRecord } = await withJob(test, '1 * * * *');
    const count = () => cluster.nodes.flatMap(({ docker }) => docker.containers).length;
    await cluster.pass(20);
    cluster.makeUnreadable('deis.app.shop');
    await cluster.pass(45);
    assert.deepEqual([count(), (await readRecord())?.app], [1, 'shop']);
    await cluster.run(() => removeAppRecord('shop'));
    await cluster.until(() => count() === 0);
    assert.equal(await readRecord(), undefined);
  });
});
