import type { Machine } from '../model/cloud';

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
