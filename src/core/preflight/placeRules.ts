import { sizesIn, type Region, type Size } from '../model/cloud';
import type { ClusterSpec } from '../model/cluster';
import { formatMoney } from '../model/cost';
import { joinNames } from '../model/format';
import { obstacle, type Obstacle } from '../model/obstacles';
import { machineWord } from '../model/providers';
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
    : `The cheapest size that works is ${size.slug} (${size.memoryMb} MB, ${size.diskGb} GB, ${formatMoney(size.priceMonthly, spec)} a month each).`;
}
