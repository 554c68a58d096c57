import { clusterTag } from '../../../core/model/cluster/cluster';
import type { Run } from '../../../core/ports/step';
import { getKey } from '../clients/anyNode';
import type { EtcdMember } from '../clients/etcdApi';
import { hostOf, listForJoin, memberAt } from '../clients/etcdMembers';

/**
 * Resume Setup of earlier versions recorded a machine that was made by hand under the name of a deleted node. etcd and Ceph still have
 * that node at its old address. Resolves with these addresses by name.
 */
export async function findOldAddresses(run: Run, members: readonly EtcdMember[]): Promise<Map<string, string>> {
  const { nodes, nodeChange } = run.journal.data;
  const isAt = (member: EtcdMember, places: readonly { privateAddress?: string | undefined }[]): boolean =>
    places.some(({ privateAddress }) => memberAt([member], privateAddress) !== undefined);
  const unknown = members.filter(
    (member) => member.name !== '' && !isAt(member, [...nodes, nodeChange?.leaving ?? {}]),
  );
  if (unknown.length === 0) return new Map();
  const machines = await run.provider.cloud.listMachinesByTag(clusterTag(run.clusterId), run.signal);
  // A member with a machine was added on another computer.
  const lost = unknown.filter((member) => !isAt(member, machines)).map(hostOf);
  const outside = nodes
    .filter(({ name, instanceId }) => name !== nodeChange?.node && machines.some(({ id }) => id === instanceId))
    .filter(({ privateAddress }) => memberAt(members, privateAddress) === undefined)
    .map(({ name }) => name);
  const found = new Map<string, string>();
  for (const address of lost) {
    const key = `/deis/store/hosts/${address}`;
    const host = await getKey(run, key);
    // Without Ceph, it does not matter which node takes the place of which member.
    const name = outside.find((each) => !found.has(each) && (host === undefined || host.split('.')[0] === each));
    if (name !== undefined) found.set(name, address);
  }
  return found;
}

/** Records the old addresses again, so that a change of these nodes removes their members. False if there are none. */
export async function restoreOldAddresses(run: Run): Promise<boolean> {
  const found = await findOldAddresses(run, await listForJoin(run));
  if (found.size === 0) return false;
  await run.journal.change((journal) => {
    for (const node of journal.nodes) node.privateAddress = found.get(node.name) ?? node.privateAddress;
  });
  return true;
}
