import { ClusterError } from '../../../core/model/errors';
import { exitFailure, succeeds } from '../../../core/ssh/command';
import { isNodeFailure, nodesToAsk, onAnyNode, withNode } from '../../../core/ssh/nodes';
import { Stopwatch } from '../../../core/steps/stopwatch';
import type { NodeConnection } from '../../../core/ports/nodeConnection';
import type { Run } from '../../../core/ports/step';
import { getUnit } from '../clients/anyNode';
import {
  parseCephHealth,
  parseMonitors,
  parseOsds,
  type CephHealth,
  type CephMonitor,
  type CephOsd,
} from '../clients/ceph';
import { clientsOf } from '../clients/clients';

export const MONITOR_CONTAINER = 'deis-store-monitor';
const UNIT = `${MONITOR_CONTAINER}.service`;
/** Ceph's client takes seconds on a node that swaps, and hangs for five minutes if too few monitors are up. */
const TIMEOUT_MS = 60_000;
/** After the nodes have booted, on nodes that swap. */
const START_MS = 5 * 60_000;
const POLL_MS = 2_000;
/** Docker did not start the command. The container may run a moment later, so asking again would not show it. */
const NOT_STARTED = /^Error response from daemon: (?:No such container|Container \S+ is not running)/m;

/** Whether the platform is installed and was started at least once. Before that there is no Ceph. */
export const hasCeph = (run: Run): Promise<boolean> =>
  onAnyNode(
    run,
    async (node) =>
      (await clientsOf(run).fleet.getUnit(node, UNIT, run.signal)) !== undefined &&
      (await clientsOf(run).etcd.getKey(node, '/deis/store/monSetupComplete', run.signal)) !== undefined,
  );

/** Runs `ceph` in the container of any monitor, except on the node `lost`, which may still answer. */
export const ceph = (run: Run, command: readonly string[], lost?: string): Promise<string> =>
  runInMonitor(run, ['ceph', ...command], lost);

export const listOsds = async (run: Run, lost?: string): Promise<CephOsd[]> =>
  parseOsds(await ceph(run, ['osd', 'dump', '--format', 'json'], lost));

export const listMonitors = async (run: Run, lost?: string): Promise<CephMonitor[]> =>
  parseMonitors(await ceph(run, ['quorum_status'], lost));

export const readHealth = async (run: Run, lost?: string): Promise<CephHealth> =>
  parseCephHealth(await ceph(run, ['status', '--format', 'json'], lost));

/** Runs a command in the container of any monitor, except on the node `lost`. Waits for monitors that are still starting. */
export async function runInMonitor(run: Run, command: readonly string[], lost?: string): Promise<string> {
  const { clock } = run.provider;
  const stopwatch = new Stopwatch(clock);
  for (;;) {
    const output = await runInAnyMonitor(run, command, lost);
    if (output !== undefined) return output;
    if (stopwatch.elapsedMs >= START_MS || !(await isMonitorLaunched(run))) {
      throw new ClusterError(
        "No node runs a monitor of Ceph, the platform's storage. Run Start Platform, then try again.",
        { code: 'unitFailed' },
      );
    }
    await clock.sleep(POLL_MS, run.signal);
  }
}

export const isMonitorLaunched = async (run: Run): Promise<boolean> =>
  (await getUnit(run, UNIT))?.desiredState === 'launched';

async function runInAnyMonitor(run: Run, command: readonly string[], lost?: string): Promise<string | undefined> {
  for (const name of nodesToAsk(run).filter((candidate) => candidate !== lost)) {
    try {
      const output = await withNode(run, name, (node) => runInContainer(run, node, command));
      if (output !== undefined) {
        return output;
      }
    } catch (error) {
      run.signal.throwIfAborted();
      if (!isNodeFailure(error)) {
        throw error;
      }
    }
  }
  return undefined;
}

/** Undefined if the container does not run. */
async function runInContainer(run: Run, node: NodeConnection, command: readonly string[]): Promise<string | undefined> {
  const { signal } = run;
  const dockerCommand = ['docker', 'exec', MONITOR_CONTAINER, ...command];
  try {
    const result = await node.exec(dockerCommand, { signal, timeoutMs: TIMEOUT_MS });
    if (result.exitCode === 0) {
      return result.stdout;
    }
    if (
      !NOT_STARTED.test(result.stderr) &&
      (await succeeds(node, ['docker', 'exec', MONITOR_CONTAINER, 'true'], signal))
    ) {
      const error = exitFailure(node, command, result);
      throw /^Error connecting to cluster/m.test(result.stderr) ? noQuorum(error) : error;
    }
    return undefined;
  } catch (error) {
    throw ClusterError.is(error, 'timedOut') ? noQuorum(error) : error;
  }
}

const noQuorum = (cause: unknown): ClusterError =>
  new ClusterError(
    "Ceph, the platform's storage, does not answer: more than half of its monitors must be up. Power on more nodes, or wait until their monitors have started. Then try again.",
    { code: 'quorumLost', remedy: 'powerOnNode', cause },
  );
