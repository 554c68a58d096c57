import { baseOf, COREOS_IMAGE, DEBIAN_IMAGE } from '../../platforms/deis/bases/base';
import { ClusterError } from '../model/errors';
import { cheapestFitting } from '../preflight/placeRules';
import type { Region } from '../model/cloud';
import { isSimulated, type ProviderName } from '../model/cluster';
import type { Choices, Suggestion, Preferences } from '../model/requests';
import type { Cloud, CloudApi } from '../ports/cloud';

/** The guide's values, used where DigitalOcean still offers them. */
const GUIDE = { image: COREOS_IMAGE, regionSlug: 'nyc3', sizeSlug: '512mb' } as const;

/** The feature `metadata` means user data. Private networking is not checked: every region has it. */
const hasUserData = ({ features }: Region): boolean => features.includes('metadata');

export async function readChoices(given: Cloud, signal?: AbortSignal): Promise<Choices> {
  const cloud = given as CloudApi;
  const [account, dropletNames, regions, sizes, coreos] = await Promise.all([
    cloud.getAccount(signal),
    listNames(cloud, signal),
    cloud.listRegions(signal),
    cloud.listSizes(signal),
    cloud.getImage(GUIDE.image, signal),
  ]);
  return {
    account,
    dropletNames,
    regions: regions.filter((region) => region.isAvailable && hasUserData(region)),
    sizes: sizes.filter(({ isAvailable }) => isAvailable).sort((a, b) => a.priceMonthly - b.priceMonthly),
    image: coreos === undefined ? DEBIAN_IMAGE : GUIDE.image,
  };
}

async function listNames(cloud: CloudApi, signal?: AbortSignal): Promise<readonly string[]> {
  try {
    return await cloud.listDropletNames(signal);
  } catch (error) {
    // The preflight warns about missing permissions.
    if (ClusterError.is(error, 'tokenForbidden')) return [];
    throw error;
  }
}

/**
 * Keeps the given values even if they are not available: the preflight reports that. Other values come from the
 * catalogue.
 */
export function suggest(provider: ProviderName, choices: Choices, preferences: Preferences): Suggestion {
  const image = preferences.image ?? choices.image;
  const base = baseOf(image);
  const regionSlug = preferences.regionSlug ?? suggestRegion(choices, preferences.sizeSlug);
  const sizeSlug = preferences.sizeSlug ?? suggestSize(choices, regionSlug) ?? GUIDE.sizeSlug;
  // The public discovery service is unreliable, so only practice clusters with CoreOS use one by default.
  const defaultBootstrap = !isSimulated({ provider }) || base.name === 'debian' ? 'static' : 'discovery';
  const bootstrap = preferences.bootstrap ?? defaultBootstrap;
  return { chosen: { image, regionSlug, sizeSlug, bootstrap }, baseTitle: base.title };
}

function suggestRegion(choices: Choices, sizeSlug: string | undefined): string {
  const slugs = choices.regions.map(({ slug }) => slug);
  const fits = (slug: string): boolean =>
    sizeSlug === undefined ? suggestSize(choices, slug) !== undefined : isAvailable(choices, sizeSlug, slug);
  const guideFirst = [...slugs.filter((slug) => slug === GUIDE.regionSlug), ...slugs];
  return guideFirst.find(fits) ?? guideFirst[0] ?? GUIDE.regionSlug;
}

function suggestSize(choices: Choices, regionSlug: string): string | undefined {
  return isAvailable(choices, GUIDE.sizeSlug, regionSlug)
    ? GUIDE.sizeSlug
    : cheapestFitting(choices.sizes, regionSlug)?.slug;
}

/** A size has no regions if the token's scopes hide them. */
const isAvailable = ({ sizes }: Choices, sizeSlug: string, regionSlug: string): boolean =>
  sizes.some(
    ({ slug, regionSlugs }) => slug === sizeSlug && (regionSlugs.length === 0 || regionSlugs.includes(regionSlug)),
  );
