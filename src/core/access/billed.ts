import { clusterIdOfTag } from '../model/names';
import type { Droplet } from '../model/cloud';
import { clusterTag } from '../model/cluster';
import type { Billed } from '../model/requests';
import type { Journal } from '../model/journal';
import type { Cloud } from '../ports/cloud';

/** The ids of all clusters with a tag in the account, including unknown ones. */
export async function taggedClusters(cloud: Cloud, signal?: AbortSignal): Promise<string[]> {
  return [...new Set(((await cloud.listTags?.(signal)) ?? []).flatMap((tag) => clusterIdOfTag(tag) ?? []))];
}

/** Finds droplets by tag and by the ids in the journal. If the tag was deleted in the control panel, they are still billed. */
export async function billedFor(
  cloud: Cloud,
  cluster: { readonly id: string; readonly journal?: Journal | undefined },
  signal?: AbortSignal,
): Promise<Billed> {
  const tagged = await cloud.listDropletsByTag(clusterTag(cluster.id), signal);
  const listed = new Set(tagged.map(({ id }) => id));
  const others = (cluster.journal?.nodes ?? [])
    .flatMap(({ dropletId }) => dropletId ?? [])
    .filter((id) => !listed.has(id));
  const untagged = await Promise.all(others.map((id) => cloud.getDroplet(id, signal)));
  return toBilled(cluster.id, [...tagged, ...untagged.filter((droplet) => droplet !== undefined)]);
}

const toBilled = (clusterId: string, droplets: readonly Droplet[]): Billed => ({
  clusterId,
  droplets: droplets.length,
  hourly: droplets.reduce((sum, { priceHourly }) => sum + priceHourly, 0),
  monthly: droplets.reduce((sum, { priceMonthly }) => sum + priceMonthly, 0),
});

/** The billed droplets of all clusters in the account, including clusters of other computers. */
export async function listBilled(cloud: Cloud, journals: readonly Journal[], signal?: AbortSignal): Promise<Billed[]> {
  const ids = new Set([...journals.map(({ id }) => id), ...(await taggedClusters(cloud, signal))]);
  const billed = await Promise.all(
    [...ids].map((id) => billedFor(cloud, { id, journal: journals.find((journal) => journal.id === id) }, signal)),
  );
  return billed.filter(({ droplets }) => droplets > 0);
}
