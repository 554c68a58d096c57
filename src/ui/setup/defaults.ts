import { GUIDE_NODES } from '../../core/defaults/nodes';
import type { ImageRef } from '../../core/model/machines/cloud';
import { platformNameOf, type ClusterSpec } from '../../core/model/cluster/cluster';
import { DEFAULT_VENDOR } from '../../core/model/machines/providers';
import type { Choices, Preferences } from '../../core/model/cluster/requests';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import { readSetting } from '../settings';

/** Converts a string of digits to a number: it is the id of a custom image, because slugs always contain letters. */
export function toImageRef(given: ImageRef): ImageRef {
  const text = String(given).trim();
  return /^\d{1,15}$/.test(text) ? Number(text) : text;
}

/** The settings for routers, image and bootstrap are those of the guide's platform. */
export const hasSettings = (place: Pick<ClusterSpec, 'platform'>): boolean => platformNameOf(place) === 'deis';

/** The defaults that don't depend on the provider. The prefix may be taken. */
export function defaultSpec(
  instances = GUIDE_NODES,
  place: Pick<ClusterSpec, 'platform'> = {},
): Omit<ClusterSpec, 'provider' | keyof Preferences> {
  return {
    prefix: readSetting('prefix'),
    instances,
    // A node runs at most one router.
    routerMeshSize: hasSettings(place) ? Math.min(readSetting('routerMeshSize'), instances) : instances,
    swapSizeMb: readSetting('swapSizeMb'),
    release: readSetting('deisctl.release'),
    installPlatform: true,
    openPorts: true,
  };
}

/** Names of machines in the account, and of the existing and planned machines of this computer's clusters. */
export const takenNames = (clusters: readonly ClusterSnapshot[], choices?: Choices): string[] => [
  ...(choices?.machineNames ?? []),
  // A cluster's id consists of its prefix and a random suffix.
  ...clusters.flatMap(({ id, nodes }) => [id.replace(/-[^-]*$/, '-1'), ...nodes.map(({ name }) => name)]),
];

/** The user's settings for image and bootstrap method. The image setting applies to the default vendor only. */
export function preferencesFromSettings({
  provider,
  ...place
}: Pick<ClusterSpec, 'provider' | 'platform'>): Preferences {
  if (!hasSettings(place)) return {};
  const image = readSetting('image');
  const method = readSetting('bootstrap.method');
  return {
    ...(provider === DEFAULT_VENDOR && image !== '' ? { image: toImageRef(image) } : {}),
    ...(method === 'automatic' ? {} : { bootstrap: method }),
  };
}
