import { sizesIn } from '../model/machines/cloud';
import { ignoring } from '../model/errors';
import type { Choices, Preferences, Suggestion } from '../model/cluster/requests';
import { descriptorOf, type ProviderName } from '../model/machines/providers';
import { offers, type Cloud } from '../ports/cloud';
import type { Planning } from '../ports/platformTraits';
import { cheapestFitting, hasUserData } from '../preflight/placeRules';
import { findOffered } from '../preflight/survey';

/** The guide's region, used where the vendor still offers it. */
const GUIDE_REGION = 'nyc3';
/** The region and the size at a provider without a catalogue. */
const ONLY = 'local';

export async function readChoices(cloud: Cloud, planning: Planning, signal?: AbortSignal): Promise<Choices> {
  const { images, minDiskGb } = planning;
  const image = images.at(-1) ?? '';
  if (!offers(cloud, 'account') || !offers(cloud, 'catalogue')) {
    return { machineNames: [], regions: [], sizes: [], image, minDiskGb };
  }
  const [account, machineNames = [], regions, sizes, better] = await Promise.all([
    cloud.getAccount(signal),
    cloud.listMachineNames(signal).catch(ignoring('tokenForbidden')), // The preflight warns about missing permissions.
    cloud.listRegions(signal),
    cloud.listSizes(signal),
    findOffered({ cloud }, images.slice(0, -1), signal),
  ]);
  return {
    account,
    machineNames,
    regions: regions.filter((region) => region.isAvailable && hasUserData(region)),
    sizes: sizes.filter(({ isAvailable }) => isAvailable).sort((a, b) => a.priceMonthly - b.priceMonthly),
    image: better[0] ?? image,
    minDiskGb,
  };
}

/**
 * Keeps the given values even if they are not available: the preflight reports that. Other values come from the
 * catalogue.
 */
export function suggest(
  provider: ProviderName,
  planning: Planning,
  choices: Choices,
  preferences: Preferences,
): Suggestion {
  const defaultSize = planning.sizeSlug ?? descriptorOf({ provider }).defaultSize ?? ONLY;
  const sizeIn = (region: string): string | undefined =>
    isAvailable(choices, defaultSize, region) ? defaultSize : cheapestFitting(choices.sizes, region, planning)?.slug;
  const fits = (region: string): boolean =>
    preferences.sizeSlug === undefined
      ? sizeIn(region) !== undefined
      : isAvailable(choices, preferences.sizeSlug, region);
  const slugs = choices.regions.map(({ slug }) => slug);
  const guideFirst = [...slugs.filter((slug) => slug === GUIDE_REGION), ...slugs];
  const only = choices.account === undefined ? ONLY : undefined;

  const image = preferences.image ?? choices.image;
  const regionSlug = only ?? preferences.regionSlug ?? guideFirst.find(fits) ?? guideFirst[0] ?? GUIDE_REGION;
  const sizeSlug = only ?? preferences.sizeSlug ?? sizeIn(regionSlug) ?? defaultSize;
  const size = choices.sizes.find(({ slug }) => slug === sizeSlug);
  const { baseTitle, bootstrap, ...others } = planning.suggest(provider, image, size);
  return {
    chosen: { image, regionSlug, sizeSlug, bootstrap: preferences.bootstrap ?? bootstrap, ...others },
    baseTitle,
  };
}

const isAvailable = ({ sizes }: Choices, sizeSlug: string, regionSlug: string): boolean =>
  sizesIn(sizes, regionSlug).some(({ slug }) => slug === sizeSlug);
