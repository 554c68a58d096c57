import type { Droplet } from '../model/cloud';

/** Keeps the address that a node is known by while its droplet lists it. Otherwise SSH could follow a reserved IP to another node. */
export function withOwnAddress(
  droplet: Droplet,
  nodes: readonly { readonly dropletId?: number | undefined; readonly publicAddress?: string | undefined }[],
): Droplet {
  const known = nodes.find(({ dropletId }) => dropletId === droplet.id)?.publicAddress;
  return known !== undefined && droplet.publicAddresses?.includes(known) === true
    ? { ...droplet, publicAddress: known }
    : droplet;
}
