import { sizesIn, type Region, type Size, type Image } from '../model/machines/cloud';
import type { ClusterSpec } from '../model/cluster/cluster';
import { formatMoney } from '../model/machines/cost';
import { formatMb, joinNames } from '../model/format';
import { obstacle, type Obstacle } from '../model/obstacles';
import { machineWord } from '../model/machines/providers';
import type { Planning } from '../ports/platformTraits';

/** Nodes read their user data from the metadata service. */
export const hasUserData = ({ features }: Region): boolean => features.includes('metadata');

export function checkRegion(regions: readonly Region[], spec: ClusterSpec, size: Size | undefined): Obstacle[] {
  const region = regions.find(({ slug }) => slug === spec.regionSlug);
  if (region === undefined) {
    return [obstacle(`Region "${spec.regionSlug}" does not exist. ${suggestRegions(regions, spec)}`)];
  }
  if (!region.isAvailable) {
    return [
      obstacle(
        `Region ${region.slug} (${region.name}) does not accept new ${machineWord(spec)}s. ${suggestRegions(regions, spec)}`,
      ),
    ];
  }
  const found = hasUserData(region)
    ? []
    : [obstacle(`Region ${region.slug} does not support user data. ${suggestRegions(regions, spec)}`)];
  // Both lists are empty when the token has no access to them.
  const hasSize =
    region.sizeSlugs.includes(spec.sizeSlug) ||
    size?.regionSlugs.includes(region.slug) === true ||
    (region.sizeSlugs.length === 0 && (size === undefined || size.regionSlugs.length === 0));
  if (!hasSize && size !== undefined) {
    found.push(obstacle(`Size ${spec.sizeSlug} is not available in ${region.slug}. ${suggestRegions(regions, spec)}`));
  }
  return found;
}

function suggestRegions(regions: readonly Region[], spec: ClusterSpec): string {
  const fitting = regions
    .filter((region) => region.isAvailable && hasUserData(region))
    .filter(({ sizeSlugs }) => sizeSlugs.length === 0 || sizeSlugs.includes(spec.sizeSlug))
    .map(({ slug }) => slug);
  return fitting.length === 0 ? 'No other region works either.' : `Choose one of: ${joinNames(fitting)}.`;
}

export function checkSize(sizes: readonly Size[], spec: ClusterSpec, planning: Planning): Obstacle[] {
  const size = sizes.find(({ slug }) => slug === spec.sizeSlug);
  const suggestion = suggestSize(cheapestFitting(sizes, spec.regionSlug, planning), spec);
  if (size === undefined) {
    return [obstacle(`Size "${spec.sizeSlug}" does not exist. ${suggestion}`)];
  }
  if (!size.isAvailable) {
    return [obstacle(`Size ${size.slug} is no longer available. ${suggestion}`)];
  }
  if (size.diskGb < planning.minDiskGb) {
    return [
      obstacle(
        `The disk of ${size.slug} is too small: ${size.diskGb} GB, at least ${planning.minDiskGb} GB needed for ${planning.describe(spec).diskUse}. ${suggestion}`,
      ),
    ];
  }
  return planning.checkSize(size, spec);
}

/** The cheapest size with a large enough disk. Memory matters less, since the nodes have swap. */
export function cheapestFitting(sizes: readonly Size[], regionSlug: string, { minDiskGb }: Planning): Size | undefined {
  return sizesIn(sizes, regionSlug)
    .filter((size) => size.isAvailable && size.diskGb >= minDiskGb)
    .sort((a, b) => a.priceMonthly - b.priceMonthly || a.priceHourly - b.priceHourly)[0];
}

function suggestSize(size: Size | undefined, spec: ClusterSpec): string {
  return size === undefined
    ? `No size in ${spec.regionSlug} has a large enough disk.`
    : `The cheapest size that works is ${size.slug} (${formatMb(size.memoryMb)}, ${size.diskGb} GB, ${formatMoney(size.priceMonthly, spec)} a month each).`;
}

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
