/** What becomes of the files when an app or a cluster is destroyed. */
import { hasAbility } from '../../core/model/abilities';
import { invalidInput, isCancelled } from '../../core/model/errors';
import { joinNames } from '../../core/model/format';
import { isOnComputer } from '../../core/model/providers';
import type { ClusterSnapshot } from '../../core/model/snapshot';
import type { Operator } from '../../core/operator';
import type { FoundApp } from '../apps/findApp';
import { withProgress } from '../progress';
import type { Call } from '../target';
import { readApp } from './addFolder';

/** An empty text, or a sentence that begins with a space. */
export async function describeFilesOfApp(found: FoundApp): Promise<string> {
  const folder = hasAbility(found.cluster, 'sharedFolders') ? (await readApp(found))?.folder : undefined;
  if (folder === undefined) return '';
  return folder.location === undefined
    ? ' The files of its shared folder stay on this computer until the cluster is destroyed.'
    : ` The files of its shared folder stay in ${folder.location}.`;
}

/** An empty text, or sentences that end with a space. @throws ClusterError invalidInput if a program has not agreed to delete files */
export async function checkFilesOfCluster(core: Operator, cluster: ClusterSnapshot, call: Call): Promise<string> {
  const isLocal = isOnComputer(cluster);
  if (!hasAbility(cluster, 'sharedFolders')) return '';
  if (call.by === 'program' && (call.args.boolean('deleteFiles', false) || !isLocal)) return '';
  const storage = await withProgress(`Looking for shared folders on ${cluster.name}`, ({ signal }) =>
    core.apps.folders.readStorage(cluster.id, signal),
  ).catch((error: unknown) => {
    if (isCancelled(error)) throw error;
  });
  if (storage === undefined)
    return `If the apps have shared folders, their files ${isLocal ? 'are permanently deleted' : 'stay in the bucket'}. `;
  const { localApps, locations } = storage;
  const deleted = `The files in the shared folders of ${joinNames(localApps)} are permanently deleted. `;
  if (call.by === 'program' && localApps.length > 0)
    throw invalidInput(`Destroying this cluster needs "deleteFiles": true. ${deleted.trim()}`);
  return [
    localApps.length === 0 ? '' : deleted,
    locations.length === 0 ? '' : `The files of the shared folders stay in ${joinNames(locations, 3)}. `,
  ].join('');
}
