/** What scheduled jobs promise while no node fails. observers/jobRuns.ts has the rest. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import type { SeenRun } from '../../faults/cluster/jobRuns';
import { deploy, folderOf } from '../apps/apps';
import { eventually } from '../rig/eventually';
import { startJobWitness } from '../rig/jobWitness';
import { docker, nodesOf } from '../rig/nodes';
import { recordChange } from '../rig/records';
import { context, type OpenCluster } from '../rig/window';
import { assertFormed } from '../setup/formed';

const APP = 'timed';

/** Moves the time limit of a job's run into the past. */
const END_TIME_LIMIT = `(text) => text.replace(/"stopAtUptime":[0-9]+/, '"stopAtUptime":0')`;

/** One run must last over two minutes. `meanwhile` uses that time. */
export async function checkJobs(
  story: TestContext,
  cluster: OpenCluster,
  meanwhile: () => Promise<void>,
): Promise<void> {
  const { id, operator } = cluster;
  const { apps } = operator;
  const nodes = await nodesOf(id);
  const ended = new Set<SeenRun>();
  const witness = await startJobWitness(nodes, (run) => (ended.has(run) ? 0 : Infinity));
  const current = (): SeenRun => witness.runs().at(-1) ?? assert.fail();
  const runner = () => nodes.find(({ address }) => address === current().node) ?? assert.fail();
  const onRunner = (...command: string[]) => docker(['exec', runner().container, ...command]);
  const readJob = async () => (await apps.list(id, context.signal)).find((app) => app.id === APP)?.jobs?.[0];
  const waitForOutcome = (outcome: string) =>
    eventually(async () => assert.equal((await readJob())?.last?.outcome, outcome));
  const readLog = () => apps.readLogs(id, APP, 100, context.signal);

  const cron = [
    { command: `trap 'echo cleaned up; exit 1' TERM; ${witness.command}`, schedule: '* * * * *' },
    { command: 'report', schedule: '@daily', maintenance: true },
    { command: 'dd if=/dev/zero of=/dev/null bs=200M count=1', schedule: '@daily', maintenance: true },
  ];
  await deploy(
    cluster,
    APP,
    folderOf({
      Dockerfile: 'FROM busybox\nUSER 1000\nEXPOSE 8080\nCMD exec httpd -f -p 8080\n',
      Procfile: 'report: echo "motto $MOTTO"; exit 3',
      'app.json': JSON.stringify({ cron }),
    }),
  );
  const since = Date.now();

  await story.test("jobs have the app's memory limit", async () => {
    await apps.setSettings(id, APP, { memoryMb: 64 }, context);
    const { outcome, exitCode } = await apps.runJob(id, APP, 'cron.3', context);
    assert.deepEqual([outcome, exitCode], ['failed', 137]);
  });

  await story.test('jobs start on time, and refuse Run Scheduled Job Now meanwhile', async () => {
    const { due, firstAt } = await witness.waitForRun(0);
    story.diagnostic(`The first run started ${firstAt - Date.parse(due)} ms after its due time.`);
    assert.ok(firstAt >= Date.parse(due));
    await assert.rejects(apps.runJob(id, APP, 'cron.1', context), /already running/);
  });

  await story.test('jobs run a Procfile entry in the current release of an app that is scaled to 0', async () => {
    await apps.scale(id, APP, { web: 0 }, context);
    await apps.setConfig(id, APP, { MOTTO: 'cheap' }, context);
    assert.equal((await apps.runJob(id, APP, 'cron.2', context)).exitCode, 3);
    assert.match(await readLog(), /cron\.2 v2: motto cheap/);
  });

  const restartedAt = Date.now();
  await onRunner('systemctl', 'restart', 'deis-agent');
  await eventually(() => assertFormed(cluster, nodes.map(({ name }) => name).sort()));
  await meanwhile();

  await story.test('jobs show a run as missed while the previous one goes on', () =>
    eventually(async () => {
      const missedAt = (await readJob())?.missed?.lastAt ?? 0;
      const { due, lastAt } = current();
      assert.ok(missedAt > Date.parse(due) && lastAt > missedAt + 60_000, JSON.stringify(witness.runs()));
    }),
  );

  await story.test('jobs outlast a release, a restart of the agent and their lease', async () => {
    await eventually(async () => assert.ok(current().lastAt - restartedAt > 70_000));
    assert.equal(witness.runs().length, 1);
    const next = witness.waitForRun(Date.now());
    ended.add(current());
    await Promise.all([waitForOutcome('succeeded'), next]);
  });

  await story.test('jobs get SIGTERM at the time limit', async () => {
    const next = witness.waitForRun(Date.now());
    const [record = ''] = await onRunner(
      'docker',
      'ps',
      `--filter=label=deis.app=${APP}`,
      '--format={{.Label "deis.job"}}',
    );
    await eventually(() => onRunner('node', '-e', recordChange(record, END_TIME_LIMIT)));
    await waitForOutcome('timedOut');
    assert.match(await readLog(), /cleaned up/);
    await next;
  });

  await story.test('jobs never ran twice or overlapped, and count the missed runs', async () => {
    witness.check();
    story.diagnostic(JSON.stringify(witness.count(since)));
    assert.equal((await readJob())?.missed?.count, witness.count(since).missed);
  });

  await story.test('jobs leave no container after Destroy App', async () => {
    await apps.destroy(id, APP, context);
    const list = ['docker', 'ps', '-aq', `--filter=label=deis.app=${APP}`, '--filter=label=deis.job'];
    for (const { container } of nodes)
      await eventually(async () => assert.deepEqual(await docker(['exec', container, ...list]), []));
  });
}
