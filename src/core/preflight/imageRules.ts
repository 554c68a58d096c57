import type { Image, Size } from '../model/cloud';
import type { ClusterSpec } from '../model/cluster';
import { joinNames } from '../model/format';
import { obstacle, type Obstacle } from '../model/obstacles';
import type { Planning } from '../ports/platformTraits';

interface ImageFacts {
  /** Absent when the size is unknown. */
  readonly size?: Size | undefined;
  /** The provider's images that nodes can run and that are still available. */
  readonly availableBases: readonly string[];
}

/** `image` is what the API returns for `spec.image`. The messages name an image that works. */
export function checkImage(
  image: Image | undefined,
  spec: ClusterSpec,
  planning: Planning,
  { size, availableBases }: ImageFacts,
): Obstacle[] {
  const advice = `Use ${availableBases[0] ?? planning.images.at(-1)}.`;
  if (image === undefined) {
    const name = typeof spec.image === 'number' ? String(spec.image) : `"${spec.image.slice(0, 60)}"`;
    return [obstacle(`Image ${name} does not exist. ${advice}`, 'openSettings')];
  }
  const found: Obstacle[] = [...planning.checkImage(image, advice), ...checkStatus(image)];
  if (image.regionSlugs.length > 0 && !image.regionSlugs.includes(spec.regionSlug)) {
    found.push(
      obstacle(
        `Image ${image.name} is not available in ${spec.regionSlug}. Choose a region that has it: ${joinNames(image.regionSlugs)}.`,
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
