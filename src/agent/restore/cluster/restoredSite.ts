import { olderSiteId, siteOf } from '../../../core/model/apps/sites';
import type { ClusterBackup } from '../../../core/model/data/restoreCluster';
import type { Contents, SavedApp } from '../../backups/contents';
import type { State } from '../../cluster/state';
import { identify } from './restorePaths';

/** The id of an older site is only a name, which another site of this cluster may have too. The restored apps must not join that one. */
export function restoredSite(state: State, contents: Contents, app: SavedApp, backup: ClusterBackup): string {
  const site = siteOf(contents.apps, app);
  const apart = `${site}.${backup.cluster.replaceAll(/\W/g, '').slice(0, 40)}`;
  const isNamesake = (name: string): boolean => olderSiteId(name) === site && identify(state, name, backup) === 'namesake';
  const isTaken = state.apps.some(
    (each) => each.site === apart || (isNamesake(each.name) && siteOf(state.apps, each) === site),
  );
  return isTaken ? apart : site;
}
