import type { Droplet } from '../model/cloud';
import { clusterTag } from '../model/cluster';
import type { Journal } from '../model/journal';
import type { Machines } from '../ports/cloud';
import type { Run } from '../ports/step';

export const dropletIds = (journal: Pick<Journal, 'nodes'> | undefined): number[] =>
  journal?.nodes.flatMap(({ dropletId }) => dropletId ?? []) ?? [];

/** Those of the droplets that exist. */
const readByIds = async (cloud: Machines, ids: readonly number[], signal?: AbortSignal): Promise<Droplet[]> =>
  (await Promise.all(ids.map((id) => cloud.getDroplet(id, signal)))).filter((droplet) => droplet !== undefined);

/** The droplets of the journal that exist. */
export const readDroplets = ({ provider, journal, signal }: Run): Promise<Droplet[]> =>
  readByIds(provider.cloud, dropletIds(journal.data), signal);

/** The droplets with the cluster's tag, and the `others` among `ids`: a deleted tag is removed from every droplet. */
export async function readByTagAndIds(
  cloud: Machines,
  clusterId: string,
  ids: readonly number[],
  signal?: AbortSignal,
): Promise<{ tagged: Droplet[]; others: Droplet[] }> {
  const tagged = await cloud.listDropletsByTag(clusterTag(clusterId), signal);
  const unlisted = ids.filter((id) => !tagged.some((droplet) => droplet.id === id));
  return { tagged, others: await readByIds(cloud, unlisted, signal) };
}
