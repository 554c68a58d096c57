import { formatMb } from '../model/format';
import { parseDf } from '../parse/df';
import type { NodeConnection } from '../ports/nodeConnection';
import { runCommand } from './command';

const TIMEOUT_MS = 15_000;
/** A voting member needs more than this for its log and a snapshot. */
const MIN_FREE_MB = 64;

/** The free space of the node's disk. Undefined when df lists no file system. @throws ClusterError commandFailed */
export async function freeDiskMb(node: NodeConnection, signal?: AbortSignal): Promise<number | undefined> {
  const limits = { timeoutMs: TIMEOUT_MS, ...(signal === undefined ? {} : { signal }) };
  return parseDf(await runCommand(node, ['df', '-P', '/'], limits))[0]?.freeMb;
}

/**
 * A sentence for an error message: a full disk explains most failures and may leave no log. Empty when there is space.
 */
export async function describeFullDisk(node: NodeConnection): Promise<string> {
  try {
    const freeMb = (await freeDiskMb(node)) ?? Infinity;
    return freeMb < MIN_FREE_MB ? `The disk of ${node.endpoint.name} is full: ${formatMb(freeMb)} free. ` : '';
  } catch {
    return ''; // Optional detail of another error.
  }
}
