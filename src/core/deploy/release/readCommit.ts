/** Finds the commit that a deploy from this computer builds, and whether its history has the one that runs. */
import type { History } from '../../model/deploys/commit';
import { timeLimit } from '../../model/timeLimit';
import type { Deploy, DeploySource, KeptOrigin } from '../../ports/apps';
import type { DeployTools } from '../../ports/programs';

const GIT_MS = 30_000;

/** A deploy needs no git, so any failure only leaves the commit unknown. */
async function readHistory(
  { folders, git }: DeployTools,
  source: DeploySource,
  released: string | undefined,
  signal: AbortSignal,
): Promise<History | undefined> {
  // A Mac without git offers to install it whenever it is called.
  if (source.kind !== 'docker' || (await folders.placeInRepository(source.folder)) === undefined) return undefined;
  try {
    const limit = AbortSignal.any([signal, timeLimit(GIT_MS)]);
    return await git.readHistory(source.context ?? source.folder, released, limit);
  } catch {
    signal.throwIfAborted();
    return undefined;
  }
}

export async function readCommit(
  tools: DeployTools,
  source: DeploySource,
  { commit: running, image }: KeptOrigin,
  signal: AbortSignal,
): Promise<Pick<Deploy, 'commit' | 'replacesImage'>> {
  // Deis V1 keeps no commits.
  if (image === undefined) return {};
  const history = await readHistory(tools, source, running?.id, signal);
  const from = source.kind === 'image' ? 'image' : 'folder';
  return { commit: { from, history, comparedWith: running?.id }, replacesImage: image };
}
