import { readMemberStatus } from '../machines/memberStatus';
import { powerPlan } from '../machines/powerSteps';
import { ClusterError, isCancelled, messageOf } from '../model/errors';
import { joinNames } from '../model/joinNames';
import type { OperationContext } from '../model/requests';
import { withoutSuffix } from '../model/units';
import { readExactTime } from '../plan/readExactTime';
import { untilDestroyed } from '../plan/untilDestroyed';
import { offers } from '../ports/cloud';
import type { PlatformRun } from '../ports/platform';
import { AdaptiveTimeout } from './adaptiveTimeout';
import { AddressMove } from './addressMove';
import { checkTarget } from './checkTarget';
import type { DrillMeasurement } from './measurement';
import { Monitor } from './monitor';
import { findMissing, findWaiting } from './moves';
import { forecastDrill, type PreparedDrill } from './prepareDrill';
import { recordDrillEnd, recordDrillStart, type DrillRecords } from './recordDrill';
import { describeRestoredPower, findStillOff, restorePower, runQuietly, type LeftOff } from './restorePower';
import { waitForData } from './waitForData';
import { waitForRecovery } from './waitForRecovery';
import { inDrillWords } from '../model/drillWords';
import { canPowerOn } from '../model/cluster';
import { DRILL_TIMER_MINUTES } from '../model/servers';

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
  const probe = { ...run, target: prepared.target, timeout: new AdaptiveTimeout(run.provider.clock) };
  const target = await checkTarget(probe);
  const monitor = new Monitor({ ...prepared, run, target });
  try {
    const startedAt = await readExactTime(run.provider.clock, run.signal);
    drill.report(`Measuring before the power-off`, 0);
    await run.provider.clock.sleep(BASELINE_MS, run.signal);
    await waitForRecovery(run, { maxMs: MAX_BASELINE_MS, isDone: () => monitor.silentParts().length === 0 });
    ensureAnswering(prepared, monitor.silentParts());
    drill.report('Preparing the power-off', 0.1);
    const hadVisitors = monitor.isAnswering('web');
    const address = new AddressMove(run, nodes);
    await address.beforePowerOff();
    // Another node may have failed during the measurement.
    forecastDrill(await readMemberStatus(run), nodes);
    const record = await recordDrillStart(run, records, prepared);
    const off = new Set<string>();
    try {
      const times = await powerOffAndOn({ ...drill, address, hadVisitors }, monitor, off);
      await monitor.stop();
      const data = await waitForData(run, {
        onAt: times.onAt,
        maxMs: MAX_RETURN_MS - (times.endedAt - times.onAt),
        onProgress: (message) => drill.report(message, 0.9),
      });
      await recordDrillEnd(untilDestroyed(run), records, { ...record, nodes: [] });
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
        ...(address.report && { reservedIp: address.report }),
      };
      return data === undefined ? measured : { ...measured, data };
    } catch (error) {
      drill.report(`Stopping: powering on ${nodes.join(' and ')}`);
      const lasting = untilDestroyed(run);
      const left = await restorePower(lasting, nodes, off);
      // The record stays for the case that the destroy fails.
      lasting.signal.throwIfAborted();
      // If the storage begins to copy the data of nodes that still boot, it stops when they are up.
      await recordDrillEnd(lasting, records, { ...record, nodes: findStillOff(left) });
      throw stopped(error, inDrillWords(run.journal.data.spec, describeRestoredPower(nodes, left)), left);
    }
  } finally {
    await monitor.stop();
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
  drill: Drill & { address: AddressMove; hadVisitors: boolean },
  monitor: Monitor,
  off: Set<string>,
): Promise<Times> {
  const { run, prepared, address, hadVisitors } = drill;
  const { placement, plan } = prepared;
  const names = plan.nodes.join(' and ');
  drill.report(`Powering off ${names}`, 0.1);
  const powerOffs = plan.nodes.map(async (name) => {
    const at = await powerOff(run, name);
    off.add(name);
    return at;
  });
  // When one fails, the nodes are powered on again. The other must not go off after that.
  await Promise.allSettled(powerOffs);
  const offAt = Math.min(...(await Promise.all(powerOffs)));
  await address.afterPowerOff(offAt);

  const waiting = (): string[] => findWaiting(placement, [...monitor.moved.keys()]);
  await waitForRecovery(run, {
    minMs: MIN_OFF_MS,
    maxMs: canPowerOn(run.journal.data.spec) ? MAX_OFF_MS : MAX_STOPPED_MS,
    isDone: () => waiting().length === 0 && monitor.silentParts().length === 0,
    onWait: () => drill.report(describeWaiting(waiting(), monitor.silentParts()), 0.2),
  });
  const notMoved = waiting();

  drill.report(`Powering on ${names}`, 0.6);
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
