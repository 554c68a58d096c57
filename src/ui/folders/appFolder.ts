import { hasAbility } from '../../core/model/cluster/abilities';
import { withProgress } from '../progress';
import type { FoundApp } from '../calls/findApp';

/** Undefined if the app does not exist. */
export async function readApp({ core, cluster, app }: FoundApp) {
  const apps = await withProgress(`Reading ${app}`, ({ signal }) => core.apps.list(cluster.id, signal));
  return apps.find(({ id }) => id === app);
}

/** What Destroy App does with the files: an empty text, or a sentence that begins with a space. */
export async function describeFilesOfApp(found: FoundApp): Promise<string> {
  const folder = hasAbility(found.cluster, 'sharedFolders') ? (await readApp(found))?.folder : undefined;
  if (folder === undefined) return '';
  return folder.location === undefined
    ? ' The files of its shared folder stay on this computer until the cluster is destroyed.'
    : ` The files of its shared folder stay in ${folder.location}.`;
}
