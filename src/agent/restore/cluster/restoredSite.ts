import { olderSiteId, siteOf } from '../../../core/model/apps/sites';
import type { ClusterBackup } from '../../../core/model/data/restoreCluster';
import type { Contents, SavedApp } from '../../backups/contents';
import type { AppRecord } from '../../cluster/appRecord';
import type { State } from '../../cluster/state';
import { isOwnBackup } from './findApps';
import { identify } from './restorePaths';

/** The id of an older site is only a name, which another site of this cluster may have too. The restored apps must not join that one. */
export function restoredSite(state: State, contents: Contents, app: SavedApp, backup: ClusterBackup): string {
  const site = siteOf(contents.apps, app, app.release.build?.record?.site);
  const apart = `${site}.${backup.cluster.replaceAll(/\W/g, '').slice(0, 40)}`;
  // An app may have joined the right site since the backup.
  const mayHaveJoined = ({ name, id }: AppRecord): boolean =>
    id !== undefined || (isOwnBackup(state, backup) && olderSiteId(name) !== site);
  const isStranger = (each: AppRecord): boolean =>
    siteOf(state.apps, each) === site && !mayHaveJoined(each) && identify(state, each.name, backup) === 'namesake';
  const isTaken =
    site.startsWith(olderSiteId('')) && state.apps.some((each) => each.site === apart || isStranger(each));
  return isTaken ? apart : site;
}
