/** Finds the commit that a deploy from this computer builds, and the work that it would undo. */
import { contains, describeReleased, isOlder, type History, type ReleasedCommit } from '../../model/deploys/commit';
import type { AppToDeploy, Deploy, DeploySource, KeptOrigin } from '../../ports/apps';
import type { DeployTools } from '../../ports/programs';

const GIT_MS = 30_000;

export interface ComparedCommits extends Pick<Deploy, 'commit' | 'replacesImage'> {
  /** What the deploy may undo. A user is asked, and a program gets it as a warning. */
  readonly undone?: string;
  /** The folder lacks a commit that it can pull, so a program needs an order. */
  readonly isStale?: boolean;
  /** A line for the deploy's output. */
  readonly note?: string;
}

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
    const limit = AbortSignal.any([signal, AbortSignal.timeout(GIT_MS)]);
    return await git.readHistory(source.context ?? source.folder, released, limit);
  } catch {
    signal.throwIfAborted();
    return undefined;
  }
}

function findUndone({ app, source }: AppToDeploy, running: ReleasedCommit, history?: History): ComparedCommits {
  const named = `${describeReleased(running)} of ${app}`;
  const unknown = (cause: string) => ({ undone: `${cause}, so the deploy can't tell whether it contains ${named}.` });
  if (source.kind === 'image') return unknown('An image has no git history');
  if (history === undefined) return unknown('Git is missing or finds no commit in this folder');
  const answer = contains(history, running);
  if (answer === 'unknown') return unknown('This clone is shallow');
  // A commit that was deployed from a folder may have been squashed into a newer one since, so that it can't be pulled.
  const isStale = running.clone === undefined || isOlder(history.head, running);
  if (answer === 'no') return { undone: `This folder does not contain ${named}.`, isStale };

  if (running.hasChanges !== true || running.clone === history.head.clone) return {};
  const text = `${app} was last deployed with uncommitted changes from another clone, which this folder may lack.`;
  // A later commit usually has those changes.
  return running.id === history.head.id ? { undone: text } : { note: text };
}

export async function compareCommits(
  tools: DeployTools,
  wanted: AppToDeploy,
  { commit: running, image }: KeptOrigin,
  signal: AbortSignal,
): Promise<ComparedCommits> {
  // Deis V1 keeps no commits.
  if (image === undefined) return {};
  const history = await readHistory(tools, wanted.source, running?.id, signal);
  const found = running && findUndone(wanted, running, history);
  return { ...found, commit: history?.head, replacesImage: image };
}
