import type { Region, Size } from '../model/cloud';
import type { ClusterSpec } from '../model/cluster';
import type { Obstacle } from '../model/requests';
import { hasSwapUnit } from '../../platforms/deis/bases/shared/swapUnit';
import { formatMoney } from '../model/cost';
import { MIN_DISK_GB, RESERVED_DISK_GB } from '../../platforms/deis/setup/diskSize';
import { isSwapSize, obstacle, warning } from './specRules';

const RECOMMENDED_MEMORY_MB = 4096;

/** Nodes read their user data from the metadata service. */
const NEEDED_FEATURE = 'metadata';

export function checkRegion(regions: readonly Region[], spec: ClusterSpec, size: Size | undefined): Obstacle[] {
  const region = regions.find(({ slug }) => slug === spec.regionSlug);
  if (region === undefined) {
    return [obstacle(`Region "${spec.regionSlug}" does not exist. ${suggestRegions(regions, spec)}`)];
  }
  if (!region.isAvailable) {
    return [
      obstacle(`Region ${region.slug} (${region.name}) does not accept new droplets. ${suggestRegions(regions, spec)}`),
    ];
  }
  const found = region.features.includes(NEEDED_FEATURE)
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
    .filter(({ isAvailable, features }) => isAvailable && features.includes(NEEDED_FEATURE))
    .filter(({ sizeSlugs }) => sizeSlugs.length === 0 || sizeSlugs.includes(spec.sizeSlug))
    .map(({ slug }) => slug);
  return fitting.length === 0 ? 'No other region works either.' : `Choose one of: ${fitting.join(', ')}.`;
}

export function checkSize(sizes: readonly Size[], spec: ClusterSpec): Obstacle[] {
  const size = sizes.find(({ slug }) => slug === spec.sizeSlug);
  const suggestion = suggestSize(sizes, spec);
  if (size === undefined) {
    return [obstacle(`Size "${spec.sizeSlug}" does not exist. ${suggestion}`)];
  }
  if (!size.isAvailable) {
    return [obstacle(`Size ${size.slug} is no longer available. ${suggestion}`)];
  }
  if (size.diskGb < MIN_DISK_GB) {
    return [
      obstacle(
        `The disk of ${size.slug} is too small: ${size.diskGb} GB, at least ${MIN_DISK_GB} GB needed for ${hasSwapUnit(spec) ? `${spec.swapSizeMb} MB of swap, ` : ''}Ceph's journal and the images. ${suggestion}`,
      ),
    ];
  }
  return checkSwapFits(size, spec);
}

function checkSwapFits(size: Size, { swapSizeMb }: ClusterSpec): Obstacle[] {
  const maxSwapMb = (size.diskGb - RESERVED_DISK_GB) * 1024;
  if (swapSizeMb > maxSwapMb) {
    return [
      obstacle(
        `${swapSizeMb} MB of swap do not fit on a disk of ${size.diskGb} GB: the system, Ceph and the images need ${RESERVED_DISK_GB} GB. Use at most ${maxSwapMb} MB.`,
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

/** The cheapest size with a large enough disk. Memory matters less, since the nodes have swap. */
export function cheapestFitting(sizes: readonly Size[], regionSlug: string): Size | undefined {
  return sizes
    .filter((size) => size.isAvailable && size.diskGb >= MIN_DISK_GB)
    .filter(({ regionSlugs }) => regionSlugs.length === 0 || regionSlugs.includes(regionSlug))
    .sort((a, b) => a.priceMonthly - b.priceMonthly || a.priceHourly - b.priceHourly)[0];
}

function suggestSize(sizes: readonly Size[], spec: ClusterSpec): string {
  const size = cheapestFitting(sizes, spec.regionSlug);
  return size === undefined
    ? `No size in ${spec.regionSlug} has a large enough disk.`
    : `The cheapest size that works is ${size.slug} (${size.memoryMb} MB, ${size.diskGb} GB, ${formatMoney(size.priceMonthly)} a month each).`;
}
