import { DEBIAN_IMAGE } from '../bases/base';
import type { Image, Size } from '../../../core/model/cloud';
import type { ClusterSpec } from '../../../core/model/cluster';
import type { Obstacle } from '../../../core/model/requests';
import { obstacle, warning } from '../../../core/preflight/specRules';

/** CoreOS removed fleet and etcd2 in alpha 1675.0.1, February 2018 (github.com/coreos/fleet, pull request 1731). */
const FIRST_WITHOUT_FLEET = 1675;

export interface ImageFacts {
  /** Absent when the size is unknown. */
  readonly size?: Size | undefined;
  /** DigitalOcean's images that nodes can run and that are still available. */
  readonly availableBases: readonly string[];
}

/** `image` is what the API returns for `spec.image`. The messages name an image that works. */
export function checkImage(
  image: Image | undefined,
  spec: ClusterSpec,
  { size, availableBases }: ImageFacts,
): Obstacle[] {
  const advice = `Use ${availableBases[0] ?? DEBIAN_IMAGE}.`;
  if (image === undefined) {
    const name = typeof spec.image === 'number' ? String(spec.image) : `"${spec.image.slice(0, 60)}"`;
    return [obstacle(`Image ${name} does not exist. ${advice}`, 'openSettings')];
  }
  const found: Obstacle[] = [...checkContents(image, advice), ...checkStatus(image)];
  if (image.regionSlugs.length > 0 && !image.regionSlugs.includes(spec.regionSlug)) {
    found.push(
      obstacle(
        `Image ${image.name} is not available in ${spec.regionSlug}. Choose a region that has it: ${image.regionSlugs.join(', ')}.`,
      ),
    );
  }
  if (size !== undefined && image.minDiskGb > size.diskGb) {
    found.push(
      obstacle(
        `Image ${image.name} needs a disk of ${image.minDiskGb} GB, but ${size.slug} has ${size.diskGb} GB. Choose a larger size.`,
      ),
    );
  }
  return found;
}

/** Nodes run CoreOS with fleet, or Debian 13, on which the user data installs etcd, fleet and docker. */
function checkContents(image: Image, advice: string): Obstacle[] {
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

/** `available`; custom images may also be NEW, pending, deleted or retired. */
function checkStatus(image: Image): Obstacle[] {
  switch (image.status.toLowerCase()) {
    case 'available':
      return [];
    case 'new':
    case 'pending':
      return [obstacle(`Image ${image.name} is still being imported. Try again in a few minutes.`, 'refresh')];
    default:
      return [obstacle(`Image ${image.name} can't be used: its status is "${image.status}". Choose another image.`)];
  }
}
