import type { Machine } from '../model/machines/cloud';
import { clusterTag } from '../model/cluster/cluster';
import type { Journal } from '../model/cluster/journal';
import type { Machines } from '../ports/cloud';
import type { Run } from '../ports/step';

export const instanceIds = (journal: Pick<Journal, 'nodes'> | undefined): number[] =>
  journal?.nodes.flatMap(({ instanceId }) => instanceId ?? []) ?? [];

/** Those of the machines that exist. */
const readByIds = async (cloud: Machines, ids: readonly number[], signal?: AbortSignal): Promise<Machine[]> =>
  (await Promise.all(ids.map((id) => cloud.getMachine(id, signal)))).filter((machine) => machine !== undefined);

/** The machines of the journal that exist. */
export const readMachines = ({ provider, journal, signal }: Run): Promise<Machine[]> =>
  readByIds(provider.cloud, instanceIds(journal.data), signal);

/** The machines with the cluster's tag, and the `others` among `ids`: a deleted tag is removed from every machine. */
export async function readByTagAndIds(
  cloud: Machines,
  clusterId: string,
  ids: readonly number[],
  signal?: AbortSignal,
): Promise<{ tagged: Machine[]; others: Machine[] }> {
  const tagged = await cloud.listMachinesByTag(clusterTag(clusterId), signal);
  const unlisted = ids.filter((id) => !tagged.some((machine) => machine.id === id));
  return { tagged, others: await readByIds(cloud, unlisted, signal) };
}

/** Keeps the address that a node is known by while its machine lists it. Otherwise SSH could follow a reserved IP to another node. */
export function withOwnAddress(
  machine: Machine,
  nodes: readonly { readonly instanceId?: number | undefined; readonly publicAddress?: string | undefined }[],
): Machine {
  const known = nodes.find(({ instanceId }) => instanceId === machine.id)?.publicAddress;
  return known !== undefined && machine.publicAddresses?.includes(known) === true
    ? { ...machine, publicAddress: known }
    : machine;
}
