import type { Image, Size } from '../../../core/model/machines/cloud';
import type { ClusterSpec } from '../../../core/model/cluster/cluster';
import { obstacle, warning, type Obstacle } from '../../../core/model/obstacles';
import { isPublic, isSimulated, isOnServers } from '../../../core/model/machines/providers';
import { isSwapSize } from '../../../core/preflight/specRules';
import { DEBIAN_IMAGE } from '../bases/base';
import { RESERVED_DISK_GB } from '../setup/diskSize';

const RECOMMENDED_MEMORY_MB = 4096;
/** CoreOS removed fleet and etcd2 in alpha 1675.0.1, February 2018 (github.com/coreos/fleet, pull request 1731). */
const FIRST_WITHOUT_FLEET = 1675;

export const checkValues = (spec: ClusterSpec): Obstacle[] =>
  isOnServers(spec)
    ? [obstacle('Deis V1 does not run on servers of your own. Choose Docker Swarm (swarm).')]
    : isSimulated(spec) || isPublic(spec)
      ? [...checkRouters(spec), ...checkRelease(spec)]
      : [
          obstacle(
            "Deis V1 does not run on this computer's Docker. Choose Docker Swarm (swarm), or the practice cloud.",
          ),
        ];

function checkRouters({ routerMeshSize, instances, installPlatform }: ClusterSpec): Obstacle[] {
  if (!installPlatform) {
    return [];
  }
  if (!Number.isInteger(routerMeshSize) || routerMeshSize < 1) {
    return [obstacle(`The router mesh needs at least one router, not ${routerMeshSize}.`)];
  }
  return routerMeshSize > instances
    ? [
        obstacle(
          `${routerMeshSize} routers don't fit on ${instances} nodes, since a node runs at most one. Use at most ${instances} routers.`,
        ),
      ]
    : [];
}

export const isRelease = (release: string): boolean => /^1\.13\.\d+$/.test(release);

function checkRelease({ release }: ClusterSpec): Obstacle[] {
  return isRelease(release)
    ? []
    : [obstacle(`"${release}" is not a release of Deis 1.13. Use 1.13.4, the latest release.`)];
}

export function checkSwapFits(size: Size, { swapSizeMb }: ClusterSpec): Obstacle[] {
  const maxSwapMb = (size.diskGb - RESERVED_DISK_GB) * 1024;
  if (swapSizeMb > maxSwapMb) {
    return [
      obstacle(
        `${swapSizeMb} MB of swap does not fit on a disk of ${size.diskGb} GB: the system, Ceph and the images need ${RESERVED_DISK_GB} GB. Use at most ${maxSwapMb} MB.`,
      ),
    ];
  }
  const memory = size.memoryMb + swapSizeMb;
  return isSwapSize(swapSizeMb) && memory < RECOMMENDED_MEMORY_MB
    ? [
        warning(
          `The platform may not start: Deis needs ${RECOMMENDED_MEMORY_MB} MB of memory and swap, and the nodes have ${memory} MB. The guide uses 4096 MB of swap.`,
        ),
      ]
    : [];
}

/** Nodes run CoreOS with fleet, or Debian 13, on which the user data installs etcd, fleet and docker. */
export function checkContents(image: Image, advice: string): Obstacle[] {
  if (image.slug === DEBIAN_IMAGE) return [];
  const name = `${image.distribution} ${image.name}`;
  if (/flatcar/i.test(name)) {
    return [obstacle(`Image ${image.name} is Flatcar, which has neither fleet nor etcd2. ${advice}`, 'openSettings')];
  }
  if (!/coreos/i.test(name)) {
    return image.slug === undefined
      ? [
          warning(
            `Image ${image.name} (${image.distribution}) may not work, since it is not named CoreOS. It must contain coreos-cloudinit, etcd2, fleet and docker.`,
          ),
        ]
      : [obstacle(`Nodes can't run ${image.slug}. ${advice}`, 'openSettings')];
  }
  const version = /\b(\d{3,4})\.\d{1,3}\.\d{1,3}\b/.exec(image.name)?.[1];
  return version !== undefined && Number(version) >= FIRST_WITHOUT_FLEET
    ? [
        obstacle(
          `Image ${image.name} is a CoreOS release from after February 2018, which has neither fleet nor etcd2. ${advice}`,
          'openSettings',
        ),
      ]
    : [];
}
