import type { ReservedIpCalls } from '../core/ports/cloud';
import { digitalOceanCalls } from './digitalocean/reservedIpCalls';
import type { ProviderName } from '../core/model/machines/providers';

/** The vendors whose reserved IP the nodes can move by themselves. The agent imports no other file of this folder. */
export const RESERVED_IP_CALLS: ReadonlyMap<string, ReservedIpCalls> = new Map<ProviderName, ReservedIpCalls>([
  ['digitalocean', digitalOceanCalls],
]);
