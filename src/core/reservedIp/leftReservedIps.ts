import type { OperationContext } from '../model/requests';
import { describeOtherIps, unassignedCost } from '../model/reservedIp';
import { type AtProvider, machineWord } from '../model/providers';
import { offers, type Cloud } from '../ports/cloud';
import type { Run } from '../ports/step';

type Context = Pick<Run, 'clusterId' | 'log' | 'signal'>;

export type Teller = AtProvider & Pick<Run, 'clusterId' | 'log'> & Pick<OperationContext, 'onLeft'>;

function tell({ clusterId, log, onLeft }: Teller, note: string): void {
  log.warn(`${clusterId}: ${note}`);
  onLeft?.(note);
}

/** Reports reserved IPs that were kept because they may belong to the user. They are now unassigned, and therefore billed. */
export function tellOtherIps(teller: Teller, addresses: readonly string[]): void {
  if (addresses.length > 0) tell(teller, describeOtherIps(addresses, teller));
}

export const tellGivenIp = (teller: Teller, address: string): void =>
  tell(teller, `You assigned the reserved IP ${address} to another ${machineWord(teller)}, so it was kept.`);

export const tellWithoutScopes = (teller: Teller, address: string): void =>
  tell(
    teller,
    `The token lacks the reserved_ip scopes, so the reserved IP ${address} was not deleted. Without a ${machineWord(teller)} it costs ${unassignedCost(teller)}: delete it in the control panel.`,
  );

export const tellUnread = (teller: Teller): void =>
  tell(
    teller,
    `The account's reserved IPs could not be read. If the cluster had one, it now costs ${unassignedCost(teller)}: delete it in the control panel.`,
  );

/** The reserved IPs that these machines have. Undefined if they can't be read: that must not keep billed machines from being deleted. */
export async function findAtMachines(
  cloud: Cloud,
  readIds: () => Promise<readonly number[]> | readonly number[],
  { clusterId, log, signal }: Context,
): Promise<string[] | undefined> {
  if (!offers(cloud, 'reservedIps')) return [];
  try {
    const ips = await cloud.listReservedIps(signal);
    const ids = ips.length === 0 ? [] : await readIds();
    return ips.flatMap(({ address, instanceId }) =>
      instanceId !== undefined && ids.includes(instanceId) ? address : [],
    );
  } catch (error) {
    signal.throwIfAborted();
    log.info(`${clusterId}: can't look for reserved IPs at its machines: ${String(error)}`);
    return undefined;
  }
}

/** Returns the addresses that still exist and are unassigned, or all of them if the account can't be read. */
export async function findUnassigned(cloud: Cloud, addresses: readonly string[], signal: AbortSignal) {
  if (addresses.length === 0) return [];
  try {
    const unassigned: string[] = [];
    for (const { address, instanceId } of (await cloud.listReservedIps?.(signal)) ?? []) {
      if (!addresses.includes(address)) continue;
      // The list may still name a machine that was just deleted.
      if (instanceId === undefined || (await cloud.getMachine(instanceId, signal)) === undefined)
        unassigned.push(address);
    }
    return unassigned;
  } catch {
    return [...addresses];
  }
}
