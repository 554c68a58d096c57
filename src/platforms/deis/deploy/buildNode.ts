import { ClusterError } from '../../../core/model/errors';
import { formatMb } from '../../../core/model/format';
import { onEachNode, throwPermanentError } from '../../../core/ssh/nodes';
import { runCommand } from '../../../core/ssh/command';
import { REMOVE_APP_IMAGES } from '../../../core/dashboard/closestToLimit';
import { parseMeminfo } from '../../../core/parse/proc';
import type { Run } from '../../../core/ports/step';
import { hasBuildah } from './chooseBuilder';
import { readDisk, reserveMb } from './diskGuard';

/** A small base image and its layers. */
const MIN_FREE_MB = 1024;
const BYTES_PER_MB = 1024 * 1024;
/** The archive is unpacked, copied into a layer and pushed. */
const COPIES = 3;

interface FreeResources {
  readonly name: string;
  readonly diskMb: number;
  readonly needMb: number;
  readonly memoryMb: number;
}

/**
 * The node with the most free memory among those with enough disk space. @throws ClusterError diskTooSmall, or the reason why no node
 * answers
 */
export async function chooseBuildNode(run: Run, bytes: number): Promise<string> {
  const outcomes = await onEachNode(run, async (node, name): Promise<FreeResources> => {
    const [disk, memory] = await Promise.all([
      readDisk(node, run.signal),
      runCommand(node, ['cat', '/proc/meminfo'], { signal: run.signal }),
    ]);
    const keptMb = disk !== undefined && hasBuildah(run) ? reserveMb(disk) : 0;
    const needMb = keptMb + MIN_FREE_MB + Math.ceil((COPIES * bytes) / BYTES_PER_MB);
    return { name, diskMb: disk?.freeMb ?? 0, needMb, memoryMb: parseMeminfo(memory).availableMb };
  });
  const nodes = outcomes.flatMap((outcome) => ('value' in outcome ? outcome.value : []));
  if (nodes.length === 0) {
    throwPermanentError(outcomes);
    throw new ClusterError('No node answers on SSH, so the app cannot be built. Check the cluster with Refresh.', {
      code: 'sshUnreachable',
      remedy: 'refresh',
    });
  }
  const [best] = nodes.filter(({ diskMb, needMb }) => diskMb >= needMb).sort((a, b) => b.memoryMb - a.memoryMb);
  if (best !== undefined) return best.name;
  const most = nodes.reduce((a, b) => (b.diskMb > a.diskMb ? b : a));
  throw new ClusterError(
    `No node has enough disk space for the build: ${formatMb(most.needMb)} needed, ${formatMb(Math.floor(most.diskMb))} free on ${most.name}. Remove unused images of apps on a node with: ${REMOVE_APP_IMAGES}`,
    { code: 'diskTooSmall', remedy: 'refresh' },
  );
}
