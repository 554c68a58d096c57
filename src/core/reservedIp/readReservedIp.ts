import type { ReservedIp } from '../model/machines/cloud';
import type { JournalNode } from '../model/cluster/journal';
import { tryAgain } from '../steps/tryAgain';
import { waitForValue } from '../steps/poll';
import { partOf } from '../ports/cloud';
import type { Run } from '../ports/step';

/** Users report up to 30 seconds for a move. */
export const PENDING_MS = 3 * 60_000;

/** The cluster's reserved IP. Undefined: it has none, or it was deleted. */
export async function readReservedIp({ journal, provider, signal }: Run): Promise<ReservedIp | undefined> {
  const { reservedIp } = journal.data;
  if (reservedIp === undefined) return undefined;
  const cloud = partOf(provider, 'reservedIps');
  return (
    (await cloud.getReservedIp(reservedIp.address, signal)) ??
    // The API may answer 404 for an address that is new.
    (await cloud.listReservedIps(signal)).find(({ address }) => address === reservedIp.address)
  );
}

/** The same, once no action is pending. Another window or the cluster may have begun one. */
export async function readSettled(run: Run): Promise<ReservedIp | undefined> {
  const first = await readReservedIp(run);
  if (first?.isLocked !== true) return first;
  const probe = async (): Promise<{ ip: ReservedIp | undefined } | undefined> => {
    const ip = await readReservedIp(run);
    return ip?.isLocked === true ? undefined : { ip };
  };
  const message = `The reserved IP ${first.address} is still locked by an action after 3 minutes. ${tryAgain(run)}`;
  return (await waitForValue(run, probe, { timeoutMs: PENDING_MS, maxWaitMs: 1_000, message })).ip;
}

export const holderOf = ({ journal }: Run, ip: ReservedIp | undefined): JournalNode | undefined =>
  journal.data.nodes.find(({ instanceId }) => instanceId !== undefined && instanceId === ip?.instanceId);
