/** A path comes back with the second of its two apps, in whichever order they are restored. It never leads to or from a namesake. */
import { PATH_LIMITS } from '../../../core/defaults/router';
import type { AppPath } from '../../../core/model/apps/appPaths';
import type { ClusterBackup } from '../../../core/model/data/restoreCluster';
import type { Agent } from '../../apps/agent';
import { editPaths } from '../../apps/paths';
import type { Contents } from '../../backups/contents';
import { readState, type State } from '../../cluster/state';

interface SavedPath extends AppPath {
  readonly owner: string;
  /** The app at the other end. */
  readonly partner: string;
}

/** The paths of a backup that lead to or from an app. */
export const listSavedPaths = ({ apps }: Contents, name: string): SavedPath[] =>
  apps.flatMap(({ name: owner, settings: { paths = [] } }) =>
    paths
      .filter(({ app }) => owner === name || app === name)
      .map((path) => ({ ...path, owner, partner: owner === name ? path.app : owner })),
  );

/** Whether the cluster's app of that name is the one in the backup. */
export function identify(
  { apps, backups }: State,
  name: string,
  backup: ClusterBackup,
): 'missing' | 'same' | 'namesake' {
  const app = apps.find((each) => each.name === name);
  if (app === undefined) return 'missing';
  const isOriginal = backups?.cluster === backup.cluster && (app.createdAt ?? 0) <= backup.takenAt;
  return isOriginal || app.restore?.cluster === backup.cluster ? 'same' : 'namesake';
}

export function describeSavedPaths(state: State, paths: readonly SavedPath[], backup: ClusterBackup) {
  const partners = new Set<string>();
  const notes: string[] = [];
  for (const { owner, prefix, app, partner } of paths) {
    const found = identify(state, partner, backup);
    if (found === 'missing') partners.add(partner);
    if (found === 'namesake')
      notes.push(
        `${owner} does not send ${prefix} to ${app}, because ${partner} is another app in this cluster. If it should, set Paths in App Settings.`,
      );
  }
  return { partners: [...partners], notes };
}

/** A prefix that the user has given to another app in the meantime stays with that. */
function withPath(paths: readonly AppPath[], added: AppPath): AppPath[] {
  const fits = paths.length < PATH_LIMITS.count && paths.every(({ prefix }) => prefix !== added.prefix);
  return fits ? [...paths, added] : [...paths];
}

export async function restorePaths(
  agent: Agent,
  saved: readonly SavedPath[],
  backup: ClusterBackup,
  signal: AbortSignal,
): Promise<void> {
  const state = await readState();
  for (const { owner, partner, ...path } of saved)
    if (identify(state, partner, backup) === 'same')
      await editPaths(agent, owner, (paths) => withPath(paths, path), signal);
}
