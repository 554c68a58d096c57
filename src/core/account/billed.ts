import { clusterIdOfTag } from '../model/cluster/names';
import type { Billed } from '../model/cluster/requests';
import type { Journal } from '../model/cluster/journal';
import type { Cloud } from '../ports/cloud';
import { instanceIds, readByTagAndIds } from '../provision/readMachines';

/** The ids of all clusters with a tag in the account, including unknown ones. */
export async function taggedClusters(cloud: Cloud, signal?: AbortSignal): Promise<string[]> {
  return [...new Set(((await cloud.listTags?.(signal)) ?? []).flatMap((tag) => clusterIdOfTag(tag) ?? []))];
}

/** Finds machines by tag and by the ids in the journal. If the tag was deleted in the control panel, they are still billed. */
export async function billedFor(
  cloud: Cloud,
  cluster: { readonly id: string; readonly journal?: Journal | undefined },
  signal?: AbortSignal,
): Promise<Billed> {
  const { tagged, others } = await readByTagAndIds(cloud, cluster.id, instanceIds(cluster.journal), signal);
  const machines = [...tagged, ...others];
  return {
    clusterId: cluster.id,
    machines: machines.length,
    hourly: machines.reduce((sum, { priceHourly = 0 }) => sum + priceHourly, 0),
    monthly: machines.reduce((sum, { priceMonthly = 0 }) => sum + priceMonthly, 0),
  };
}

/** The billed machines of all clusters in the account, including clusters of other computers. */
export async function listBilled(cloud: Cloud, journals: readonly Journal[], signal?: AbortSignal): Promise<Billed[]> {
  const ids = new Set([...journals.map(({ id }) => id), ...(await taggedClusters(cloud, signal))]);
  const billed = await Promise.all(
    [...ids].map((id) => billedFor(cloud, { id, journal: journals.find((journal) => journal.id === id) }, signal)),
  );
  return billed.filter(({ machines }) => machines > 0);
}
