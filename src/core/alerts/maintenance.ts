/** Keeps planned work from raising an alarm. Every announcement expires, in case this window is closed. */
import type { OperatorParts } from '../operations/operatorParts';
import { messageOf } from '../model/errors';
import { timeLimit } from '../model/timeLimit';
import { untilDestroyed } from '../steps/runningOperations';
import type { PlatformRun } from '../ports/platform';

type Parts = Pick<OperatorParts, 'snapshotOf'>;

const LEASE_MINUTES = 5;
const RENEW_MS = 60_000;
const DESTROY_MINUTES = 15;
/** Long enough to get past nodes that are down. */
const CALL_MS = 30_000;

/** A failure can only cause a needless alert, so it does not stop the work. */
async function announce(run: PlatformRun, nodes: readonly string[], minutes: number): Promise<void> {
  const signal = AbortSignal.any([run.signal, timeLimit(CALL_MS)]);
  await run.platform.alerts?.announceMaintenance({ ...run, signal }, nodes, minutes).catch((error: unknown) => {
    run.log.warn(`${run.clusterId}: The cluster could not be told about planned work. ${messageOf(error)}`);
  });
}

const hasAlerts = (parts: Parts, run: PlatformRun): boolean =>
  run.platform.alerts !== undefined && parts.snapshotOf(run.clusterId).alerts !== undefined;

/** `nodes` are those that `work` takes down. The failure of any other node is still reported. */
export async function duringMaintenance<T>(
  parts: Parts,
  run: PlatformRun,
  nodes: readonly string[],
  work: () => Promise<T>,
): Promise<T> {
  if (!hasAlerts(parts, run)) return await work();
  // Cancelled work may still have to power its nodes on.
  const lasting = untilDestroyed(run);
  await announce(run, nodes, LEASE_MINUTES);
  const ended = new AbortController();
  const renewing = (async () => {
    while (!ended.signal.aborted) {
      await run.provider.clock.sleep(RENEW_MS, ended.signal);
      await announce(lasting, nodes, LEASE_MINUTES);
    }
  })().catch(() => undefined);
  try {
    return await work();
  } finally {
    ended.abort();
    await renewing;
    await announce(lasting, [], 0);
  }
}

/** Alerts are not turned off, because the cluster still needs them if Destroy Cluster fails. */
export async function announceDestroy(parts: Parts, run: PlatformRun): Promise<void> {
  const nodes = run.journal.data.nodes.map(({ name }) => name);
  if (hasAlerts(parts, run)) await announce(run, nodes, DESTROY_MINUTES);
}
