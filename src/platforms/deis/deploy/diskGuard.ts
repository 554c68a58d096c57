import { ClusterError } from '../../../core/model/errors';
import { formatMb } from '../../../core/model/format';
import { runCommand } from '../../../core/ssh/command';
import { parseDf, type FileSystemUse } from '../../../core/parse/df';
import type { Run } from '../../../core/ports/step';
import type { NodeConnection } from '../../../core/ports/nodeConnection';

const POLL_MS = 2_000;
/** Ceph's monitor ends when less than this share of the disk is free. */
const CEPH_SHARE = 0.05;
const MAX_CEPH_MB = 4096;
/** What a build can write between two checks. */
const MARGIN_MB = 512;

/** The free space that a build leaves to etcd and Ceph. */
export const reserveMb = ({ totalMb }: FileSystemUse): number =>
  Math.ceil(Math.min(CEPH_SHARE * totalMb, MAX_CEPH_MB)) + MARGIN_MB;

export const readDisk = async (node: NodeConnection, signal: AbortSignal): Promise<FileSystemUse | undefined> =>
  parseDf(await runCommand(node, ['df', '-P', '/'], { signal }))[0];

/** Ends `work` by its signal before it fills the node's disk. @throws ClusterError diskTooSmall */
export async function guardDisk<T>(
  node: NodeConnection,
  run: Run,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const stop = new AbortController();
  const signal = AbortSignal.any([run.signal, stop.signal]);
  let full: ClusterError | undefined;
  const watch = async (): Promise<void> => {
    while (full === undefined) {
      await run.provider.clock.sleep(POLL_MS, signal);
      // A busy node may miss one poll.
      const disk = await readDisk(node, signal).catch(() => undefined);
      if (disk === undefined || disk.freeMb >= reserveMb(disk)) continue;
      full = new ClusterError(
        `The build was stopped before it filled the disk of ${node.endpoint.name}: ${formatMb(disk.freeMb)} were free, and etcd and Ceph need ${formatMb(reserveMb(disk))}. Use a smaller base image, or larger nodes.`,
        { code: 'diskTooSmall' },
      );
    }
    stop.abort(full);
  };
  watch().catch(() => undefined); // The work has ended.
  try {
    return await work(signal);
  } catch (error) {
    throw full ?? error;
  } finally {
    stop.abort();
  }
}
