import { readMemberStatus } from '../provision/memberStatus';
import { RowWriter } from './rowWriter';
import { createRedisWriter } from './redisWriter';
import { powerPlan } from '../provision/powerSteps';
import { ClusterError, isCancelled, messageOf } from '../model/errors';
import { joinNames } from '../model/format';
import type { OperationContext } from '../model/cluster/requests';
import { withoutSuffix } from '../model/cluster/units';
import { readExactTime } from '../steps/poll';
import { Stopwatch } from '../steps/stopwatch';
import { untilDestroyed } from '../steps/runningOperations';
import { offers } from '../ports/cloud';
import type { PlatformRun } from '../ports/platform';
import { AdaptiveTimeout } from './adaptiveTimeout';
import { ReservedIpMove } from './reservedIpMove';
import type { DrillMeasurement } from './measurement';
import { Monitor } from './monitor';
import { findMissing, findWaiting } from './moves';
import { forecastDrill, type PreparedDrill } from './prepareDrill';
import { recordDrillEnd, recordDrillStart, type DrillRecords } from './recordDrill';
import { describeRestoredPower, findStillOff, restorePower, runQuietly, type LeftOff } from './restorePower';
import { waitForData } from './waitForData';
import { outageWords } from '../model/machines/outage';
import { DRILL_TIMER_MINUTES } from '../model/machines/servers';
import { isKnownToRouter } from '../model/cluster/router';
import { canPowerOn } from '../model/machines/providers';
import { requestPage, type WebProbe, type WebTarget } from './webProbe';
import { noticeLostQuorum } from '../provision/explain';
import type { Run } from '../ports/step';

/** Requests before the power-off, which show that everything answers. */
const BASELINE_MS = 10_000;
const MAX_BASELINE_MS = 5 * 60_000;
/** A platform notices a lost node after up to 30 seconds. */
const MIN_OFF_MS = 60_000;
/** The database restores its backup, and images may have to be pulled. */
const MAX_OFF_MS = 15 * 60_000;
/** Ends before the timer on a server does. */
const MAX_STOPPED_MS = (DRILL_TIMER_MINUTES - 1) * 60_000;
/** For the units, and then for the copies of the data. */
const MAX_RETURN_MS = 15 * 60_000;

interface Drill {
  readonly run: PlatformRun;
  readonly prepared: PreparedDrill;
  readonly records: DrillRecords;
  readonly report: OperationContext['report'];
}

/**
 * Powers the nodes off, measures until everything has recovered, and powers them on. However it ends, the nodes are powered on again.
 * @throws ClusterError drillStopped after a cancel or a failure, with the state of the nodes
 */
export async function runDrill(drill: Drill): Promise<DrillMeasurement> {
  const { run, prepared, records } = drill;
  const { nodes } = prepared.plan;
  const words = outageWords(run.journal.data.spec);
  const probe = { ...run, target: prepared.target, timeout: new AdaptiveTimeout(run.provider.clock) };
  const target = await checkTarget(probe);
  const closely = run.provider.clock.followClosely?.();
  const monitor = new Monitor({ ...prepared, run, target });
  const { databases } = run.platform;
  const rows = databases && prepared.plan.writesRows && new RowWriter(run, databases, prepared.staying);
  const entries = createRedisWriter(run, prepared.plan.redisOf, prepared.staying);
  try {
    await rows?.start();
    await entries?.start();
    const startedAt = await readExactTime(run.provider.clock, run.signal);
    drill.report(`Measuring before the ${words.stop}`, 0);
    await run.provider.clock.sleep(BASELINE_MS, run.signal);
    await waitForRecovery(run, { maxMs: MAX_BASELINE_MS, isDone: () => monitor.silentParts().length === 0 });
    ensureAnswering(prepared, monitor.silentParts());
    drill.report(`Preparing the ${words.stop}`, 0.1);
    const hadVisitors = monitor.isAnswering('web');
    const address = new ReservedIpMove(run, nodes);
    await address.beforePowerOff();
    // Another node may have failed during the measurement.
    const redisNow = prepared.cluster.redis && (await run.platform.redis?.read(run))?.redis;
    forecastDrill(await readMemberStatus(run), nodes, (await databases?.read(run))?.database, redisNow);
    const record = await recordDrillStart(run, records, prepared);
    const off = new Set<string>();
    try {
      const times = await powerOffAndOn({ ...drill, address, hadVisitors, rows, entries }, monitor, off);
      await monitor.stop();
      const data = await waitForData(run, {
        onAt: times.onAt,
        maxMs: MAX_RETURN_MS - (times.endedAt - times.onAt),
        onProgress: (message) => drill.report(message, 0.9),
      });
      await recordDrillEnd(untilDestroyed(run), records, { ...record, nodes: [] });
      const copies = prepared.cluster.database?.copies.length ?? 0;
      const database = await rows?.finish(copies, (message) => drill.report(message, 0.9));
      const redisCopies = prepared.cluster.redis?.find(({ app }) => app === prepared.plan.redisOf)?.copies.length ?? 0;
      const redis = await entries?.finish(redisCopies, (message) => drill.report(message, 0.9));
      const { samples, nameChanges, moved } = monitor;
      const measured = {
        ...prepared,
        ...times,
        support: run.platform.drill,
        target,
        startedAt,
        samples,
        nameChanges,
        moved: [...moved.values()],
        ...(database && { database }),
        ...(redis && { redis }),
        ...(address.report && { reservedIp: address.report }),
      };
      return data === undefined ? measured : { ...measured, data };
    } catch (error) {
      drill.report(`Stopping: ${words.startingNodes.toLowerCase()} ${nodes.join(' and ')}`);
      const lasting = untilDestroyed(run);
      const left = await restorePower(lasting, nodes, off);
      // The record is kept in case Destroy Cluster fails.
      lasting.signal.throwIfAborted();
      // If the storage begins to copy the data of nodes that still boot, it stops when they are up.
      await recordDrillEnd(lasting, records, { ...record, nodes: findStillOff(left) });
      throw stopped(error, describeRestoredPower(nodes, left, words), left);
    }
  } finally {
    closely?.dispose();
    await monitor.stop();
    await rows?.cleanUp();
    await entries?.cleanUp();
  }
}

function stopped(error: unknown, nodes: string, left: readonly LeftOff[]): ClusterError {
  const reason = isCancelled(error) ? '' : ` ${messageOf(error)}`;
  return new ClusterError(`The fault drill was stopped.${reason} ${nodes}`, {
    code: 'drillStopped',
    remedy: findStillOff(left).length > 0 ? 'powerOnNode' : left.length > 0 ? 'replaceNode' : 'refresh',
    cause: error,
  });
}

function ensureAnswering({ plan }: PreparedDrill, silent: readonly string[]): void {
  if (silent.length > 0 && plan.weakness === undefined) {
    const names = silent.map((part) => (part === 'livingRouters' ? plan.probed : part)).join(' and ');
    throw new ClusterError(
      `No node was powered off: ${names} did not answer reliably before the drill. Refresh, then try again.`,
      { code: 'unitFailed', remedy: 'refresh' },
    );
  }
}

type Times = Pick<DrillMeasurement, 'offAt' | 'onAt' | 'endedAt' | 'notMoved' | 'notBack'>;

/** Adds the nodes whose power-off has completed to `off`. */
async function powerOffAndOn(
  drill: Drill & {
    address: ReservedIpMove;
    hadVisitors: boolean;
    rows: RowWriter | undefined;
    entries: RowWriter | undefined;
  },
  monitor: Monitor,
  off: Set<string>,
): Promise<Times> {
  const { run, prepared, address, hadVisitors } = drill;
  const { placement, plan } = prepared;
  const names = plan.nodes.join(' and ');
  const words = outageWords(run.journal.data.spec);
  drill.report(`${words.stoppingNodes} ${names}`, 0.1);
  const powerOffs = plan.nodes.map(async (name) => {
    const at = await powerOff(run, name);
    off.add(name);
    return at;
  });
  // When one fails, the nodes are powered on again. The other must not go off after that.
  await Promise.allSettled(powerOffs);
  const offAt = Math.min(...(await Promise.all(powerOffs)));
  await address.afterPowerOff(offAt);

  const down = (): string[] => [
    ...monitor.silentParts(),
    ...[drill.rows, drill.entries].flatMap((each) => (each?.isWriting === false ? each.name : [])),
  ];
  const waiting = (): string[] => findWaiting(placement, [...monitor.moved.keys()]);
  await waitForRecovery(run, {
    minMs: MIN_OFF_MS,
    maxMs: canPowerOn(run.journal.data.spec) ? MAX_OFF_MS : MAX_STOPPED_MS,
    isDone: () => waiting().length === 0 && down().length === 0,
    onWait: () => drill.report(describeWaiting(waiting(), down()), 0.2),
  });
  const notMoved = waiting();

  drill.report(`${words.startingNodes} ${names}`, 0.6);
  // The power-on does this too, but its time would then count as part of the recovery.
  await Promise.all(plan.nodes.map(async (name) => await run.notePower?.(name, true, run.signal)));
  const onAt = await readExactTime(run.provider.clock, run.signal);
  await Promise.all(plan.nodes.map((name) => runNodePlan(run, name, 'power_on')));
  const missing = (): string[] => findMissing(placement, monitor.units);
  const silent = (): string[] => (hadVisitors && !monitor.isAnswering('web') ? ['web'] : monitor.silentParts());
  await waitForRecovery(run, {
    maxMs: MAX_RETURN_MS,
    isDone: () => missing().length === 0 && silent().length === 0,
    onWait: () => drill.report(describeWaiting(missing(), silent()), 0.8),
  });
  return { offAt, onAt, endedAt: await readExactTime(run.provider.clock, run.signal), notMoved, notBack: missing() };
}

function describeWaiting(units: readonly string[], silent: readonly string[]): string {
  const parts = silent.map((part) => (part === 'web' || part === 'livingRouters' ? 'web requests' : part));
  const names = [...parts, ...units.map((name) => withoutSuffix(name))];
  if (names.length === 0) return 'Everything answers. Still measuring';
  return `Waiting for ${joinNames(names, 3)}`;
}

/** Resolves with the moment at which the provider reported the power-off as completed. */
async function powerOff(run: PlatformRun, name: string): Promise<number> {
  const { cloud, clock } = run.provider;
  if (!offers(cloud, 'actions')) {
    await runNodePlan(run, name, 'power_off');
    return clock.now();
  }
  let stillOnAt = 0;
  let offAt: number | undefined;
  const getAction: typeof cloud.getAction = async (id, signal) => {
    const askedAt = await readExactTime(clock, run.signal);
    const action = await cloud.getAction(id, signal);
    if (action?.status === 'in-progress') stillOnAt = askedAt;
    if (action?.status === 'completed') {
      // The provider's clock may differ from this computer's.
      offAt ??= Math.min(Math.max(action.completedAt ?? askedAt, stillOnAt), askedAt);
    }
    return action;
  };
  await runNodePlan({ ...run, provider: { ...run.provider, cloud: { ...cloud, getAction } } }, name, 'power_off');
  return offAt ?? (await readExactTime(clock, run.signal));
}

/** The quorum was checked for all nodes together. */
const runNodePlan = (run: PlatformRun, name: string, verb: 'power_off' | 'power_on'): Promise<void> =>
  runQuietly(
    powerPlan(name, verb, () => Promise.resolve(), run.platform.setup),
    run,
  );

/** A router that has just started may not answer yet, and it needs up to ten seconds to learn of a new app. */
const MAX_TRIES = 5;
const PAUSE_MS = 5_000;

/**
 * Asks before anything else, and resolves with the status that a good answer has: an app that answers with 401 or 404 works too, one
 * that answers with 503 does not.
 * @throws ClusterError sshUnreachable, unitFailed
 */
export async function checkTarget(probe: WebProbe): Promise<WebTarget> {
  const { target, provider, signal } = probe;
  for (let turn = 0; ; turn++) {
    const ask = async (path?: string): Promise<number | undefined> => (await requestPage(probe, turn, path)).status;
    const status = await ask();
    const isLost = status === 404 && !(await isKnownToRouter(ask));
    if (status !== undefined && status < 500 && !isLost) return { ...target, status };
    if (turn + 1 === MAX_TRIES) throw explain(target, status);
    await provider.clock.sleep(PAUSE_MS, signal);
  }
}

function explain({ host }: WebTarget, status: number | undefined): ClusterError {
  const what = host ?? 'the routers';
  if (status === undefined) {
    return new ClusterError(
      `No router answers on port 80 from this computer, so ${what} can't be tested. Open the port in the cloud firewall first.`,
      { code: 'sshUnreachable', remedy: 'refresh' },
    );
  }
  const problem =
    status === 404 && host !== undefined
      ? `The routers have no route to ${what}, because none of its processes accepts requests. Check its logs and fix it first.`
      : `${what} already fails before the drill, with status ${status}. Repair it first.`;
  return new ClusterError(problem, { code: 'unitFailed', remedy: 'refresh' });
}

const POLL_MS = 1_000;

interface Wait {
  readonly minMs?: number;
  readonly maxMs: number;
  readonly isDone: () => boolean;
  readonly onWait?: () => void;
}

/**
 * Also resolves when the time is up: what has not recovered by then is part of the result.
 * @throws ClusterError quorumLost if more nodes have failed than those of the drill: nothing would recover
 */
export async function waitForRecovery(run: Run, { minMs = 0, maxMs, isDone, onWait }: Wait): Promise<void> {
  const { clock } = run.provider;
  const stopwatch = new Stopwatch(clock);
  const look = noticeLostQuorum(run, async () => {
    await clock.resync?.(run.signal);
    const { elapsedMs } = stopwatch;
    return elapsedMs >= maxMs || (elapsedMs >= minMs && isDone());
  });
  for (;;) {
    run.signal.throwIfAborted();
    if (await look()) return;
    onWait?.();
    await clock.sleep(POLL_MS, run.signal);
  }
}
