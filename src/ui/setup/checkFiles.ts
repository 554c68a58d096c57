/** What becomes of the files of shared folders when a cluster is destroyed. */
import { hasAbility } from '../../core/model/cluster/abilities';
import { hasPlatform } from '../../core/model/cluster/apps';
import { invalidInput, isCancelled } from '../../core/model/errors';
import { joinNames } from '../../core/model/format';
import { isOnComputer } from '../../core/model/machines/providers';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import type { Operator } from '../../core/operator';
import { withProgress } from '../progress';
import type { Call } from '../target';

/** An empty text, or sentences that end with a space. @throws ClusterError invalidInput if an API caller has not agreed to delete files */
export async function checkFilesOfCluster(core: Operator, cluster: ClusterSnapshot, call: Call): Promise<string> {
  const isLocal = isOnComputer(cluster);
  // Files in a bucket stay, so they are not worth the wait for nodes that don't answer.
  if (!hasAbility(cluster, 'sharedFolders') || !(isLocal || hasPlatform(cluster))) return '';
  if (call.by === 'apiCaller' && (call.args.boolean('deleteFiles', false) || !isLocal)) return '';
  const storage = await withProgress(`Looking for shared folders on ${cluster.name}`, ({ signal }) =>
    core.apps.folders.readStorage(cluster.id, signal),
  ).catch((error: unknown) => {
    if (isCancelled(error)) throw error;
  });
  if (storage === undefined && !isLocal) return 'If the apps have shared folders, their files stay in the bucket. ';
  const { localApps, locations } = storage ?? {
    localApps: await core.apps.folders.recallLocalApps(cluster.id),
    locations: [],
  };
  const deleted = `The files in the shared folders of ${joinNames(localApps)} will be lost. `;
  if (call.by === 'apiCaller' && localApps.length > 0)
    throw invalidInput(`Destroying this cluster needs "deleteFiles": true. ${deleted.trim()}`);
  return [
    localApps.length === 0 ? '' : deleted,
    locations.length === 0 ? '' : `The files of the shared folders stay in ${joinNames(locations, 3)}. `,
  ].join('');
}
