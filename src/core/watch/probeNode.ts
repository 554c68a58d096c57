import { ClusterError } from '../model/errors';
import type { NodeVitals } from '../model/cluster/snapshot';
import { parseDf } from '../parse/df';
import { splitLines } from '../parse/lines';
import { parseLoadAverage, parseMeminfo, parseCpuCounters, type CpuCounters } from '../parse/proc';
import { readExactTime } from '../steps/poll';
import type { NodeConnection } from '../ports/nodeConnection';
import type { VoteSeen } from './observation';
import type { Role } from '../ports/platformTraits';
import { isHung, withDeadline, type Check } from './check';
import type { ClusterNode } from '../model/cluster/cluster';
import { reportsQuorum } from './seenVotes';

/** Login can take long on a node that swaps. A node without power never answers. */
const CONNECT_MS = 15_000;
const COMMAND_MS = 10_000;

interface Probe {
  readonly connection: NodeConnection;
  readonly vote: VoteSeen;
}

/** Checks one node within its own deadline. Rejects if the node does not answer, but not if only its member is down. */
export function probeNode(check: Check, node: ClusterNode): Promise<Probe> {
  const seen = check.seen().nodes[node.instanceId];
  const before = seen?.isAnswering === true ? seen.vote : undefined; // After a boot it needs time to find the others.
  return probeOnce(check, node, before).catch((error: unknown) => {
    if (!ClusterError.is(error, 'sshClosed')) throw error;
    return probeOnce(check, node, before); // The cached connection was dead. This opens a new one.
  });
}

/** The calls have their own deadlines, so that the adapter can tell a dead node from a slow one. */
async function probeOnce(check: Check, { name }: ClusterNode, last: VoteSeen | undefined): Promise<Probe> {
  const { cluster, time, signal } = check;
  const { clock } = check.provider;
  const { votes } = cluster.platform;
  const connection = await withDeadline(check, CONNECT_MS, (until) => cluster.connect(name, until));
  // In a fast simulation an election takes only a moment of real time, so an estimate of the provider's time is too coarse.
  const readTime = (): Promise<number> => readExactTime(clock, signal).catch(() => clock.now());
  const askedOn = last?.unhealthyLooks === 1 ? await readTime() : clock.now();
  const askedAt = time.now();
  try {
    const [isHealthy, role] = await Promise.all([
      votes.hasQuorum(connection, signal),
      votes.readRole(connection, signal).catch((): Partial<Role> => ({})),
    ]);
    // When enough members reach each other again, an election begins.
    const isReunited = last?.isCutOff === true && role.isCutOff === false;
    const before = isReunited && !Object.values(check.seen().nodes).some(reportsQuorum) ? undefined : last;
    const isAsBefore = before?.isUp === true && isHealthy === (before.unhealthyLooks === 0);
    const sinceAt = (isAsBefore ? before.sinceAt : undefined) ?? time.now();
    const unhealthySince = isHealthy ? undefined : (before?.unhealthySince ?? (await readTime()));
    const mayBeElecting = askedOn - (unhealthySince ?? askedOn) < votes.electionMs(cluster.spec);
    const unhealthyLooks = isHealthy
      ? 0
      : Math.max(role.isCutOff === true ? 2 : 1, countUnhealthy(before, mayBeElecting));
    const since = unhealthySince === undefined ? {} : { unhealthySince };
    return { connection, vote: { isUp: true, sinceAt, askedAt, unhealthyLooks, ...since, ...role } };
  } catch (error) {
    signal.throwIfAborted();
    if (ClusterError.is(error, 'sshUnreachable', 'sshAuthFailed', 'sshClosed', 'hostKeyChanged') || isHung(check))
      throw error;
    // The call may have failed because the whole node lost power. If a command still runs, only its member is down.
    await connection.exec(['true'], { signal, timeoutMs: COMMAND_MS });
    return { connection, vote: { isUp: false, unhealthyLooks: 0 } };
  }
}

const countUnhealthy = (before: VoteSeen | undefined, mayBeElecting: boolean): number =>
  before?.unhealthyLooks === 1 && mayBeElecting ? 1 : (before?.unhealthyLooks ?? 0) + 1;

/** The last two are the same file under cgroup v2 and v1. `cat` skips the files that a node does not have. */
const VITALS_FILES = [
  '/proc/meminfo',
  '/proc/loadavg',
  '/sys/devices/system/cpu/online',
  '/sys/fs/cgroup/cpu.stat',
  '/sys/fs/cgroup/cpu/cpu.stat',
];

/** Memory, swap, the disk that holds the swap file, and load. */
export async function readVitals(
  connection: NodeConnection,
  signal: AbortSignal,
): Promise<{ vitals: NodeVitals; cpu: CpuCounters }> {
  const run = async (command: readonly string[]): Promise<string> =>
    (await connection.exec(command, { signal, timeoutMs: COMMAND_MS })).stdout;
  const [proc, df] = await Promise.all([run(['cat', ...VITALS_FILES]), run(['df', '-P', '/'])]);
  const memory = parseMeminfo(proc);
  const load = readLoad(splitLines(proc).find((line) => /^\d+\./.test(line)) ?? '');
  const disk = parseDf(df)[0];
  const vitals = {
    memoryTotalMb: memory.totalMb,
    memoryAvailableMb: memory.availableMb,
    swapTotalMb: memory.swapTotalMb,
    swapUsedMb: memory.swapUsedMb,
    diskTotalMb: disk?.totalMb ?? 0,
    diskFreeMb: disk?.freeMb ?? 0,
    ...(load === undefined ? {} : { load }),
  };
  return { vitals, cpu: parseCpuCounters(proc) };
}

/** Memory and disk are shown even if the load can't be read. */
function readLoad(line: string): number | undefined {
  try {
    return parseLoadAverage(line)[0];
  } catch {
    return undefined;
  }
}
