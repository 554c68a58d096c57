import { ClusterError, isCancelled, messageOf } from '../model/errors';
import { isBilled, machineWord, type ProviderName, type AtProvider } from '../model/machines/providers';
import type { OperationContext } from '../model/cluster/requests';
import { describeOtherIps, unassignedCost } from '../model/cluster/reservedIp';
import { offers, partOf, type Cloud } from '../ports/cloud';
import type { Clock } from '../ports/host';
import { unverified, type Run, type Step } from '../ports/step';
import { ensureSameAccount } from '../provision/account';
import type { Deletions } from '../provision/deletions';
import { withOwnAddress, instanceIds, readByTagAndIds, readMachines } from '../provision/readMachines';
import { waitFor, waitUntil } from '../steps/poll';
import { withRetry } from '../steps/retry';
import { findRequested } from './obtainReservedIp';
import { PENDING_MS, readReservedIp, readSettled } from './readReservedIp';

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

const tellGivenIp = (teller: Teller, address: string): void =>
  tell(teller, `You assigned the reserved IP ${address} to another ${machineWord(teller)}, so it was kept.`);

const tellWithoutScopes = (teller: Teller, address: string): void =>
  tell(
    teller,
    `The token lacks the reserved_ip scopes, so the reserved IP ${address} was not deleted. Without a ${machineWord(teller)} it costs ${unassignedCost(teller)}: delete it in the control panel.`,
  );

const tellUnread = (teller: Teller): void =>
  tell(
    teller,
    `The account's reserved IPs could not be read. If the cluster had one, it now costs ${unassignedCost(teller)}: delete it in the control panel.`,
  );

/** The reserved IPs that these machines have. Undefined if they can't be read: that must not keep billed machines from being deleted. */
async function findAtMachines(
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

const GONE_MS = 60_000;
const ATTEMPTS = 3;

async function findInstanceIds({ provider, clusterId, journal, signal }: Run): Promise<number[]> {
  const { tagged, others } = await readByTagAndIds(provider.cloud, clusterId, instanceIds(journal.data), signal);
  return [...tagged, ...others].map(({ id }) => id);
}

/**
 * This is the first step of a destroy, because a reserved IP is billed once its machine is gone. If the address can't be deleted,
 * the machines are kept. The exception is a token that can't read reserved IPs: the destroy then continues and reports the address.
 * The address is added to `addresses`.
 */
export const deleteReservedIpStep = (deletions: Deletions, addresses: Set<string>, teller: Teller): Step => ({
  id: 'deleteReservedIp',
  title: 'Delete the reserved IP',
  observe: () => Promise.resolve(false),
  async apply(run) {
    const context = { ...run, clock: run.provider.clock, what: 'Delete the reserved IP' };
    try {
      const kept = await withRetry(() => deleteOwn(run, deletions), context);
      const { reservedIp } = run.journal.data;
      if (kept !== undefined) tellGivenIp(teller, kept);
      else if (reservedIp !== undefined) addresses.add(reservedIp.address);
    } catch (error) {
      run.signal.throwIfAborted();
      if (isCancelled(error) || ClusterError.is(error, 'wrongAccount', 'tokenMissing', 'tokenRejected')) throw error;
      const { reservedIp, spec } = run.journal.data;
      if (!(await lacksAllScopes(run.provider.cloud, error, run.signal)))
        throw notDeleted(reservedIp?.address, spec, error);
      if (reservedIp === undefined) tellUnread(teller);
      else tellWithoutScopes(teller, reservedIp.address);
    }
  },
  verify: unverified, // `apply` has waited until the account no longer shows it.
});

/** Such a token would not even see that the user has deleted the address, so the machines would stay and be billed for good. */
async function lacksAllScopes(cloud: Cloud, failure: unknown, signal: AbortSignal): Promise<boolean> {
  const isForbidden = (error: unknown): boolean => ClusterError.is(error, 'tokenForbidden');
  return isForbidden(failure) && (await cloud.listReservedIps?.(signal).then(() => false, isForbidden)) === true;
}

function notDeleted(address: string | undefined, spec: AtProvider, cause: unknown): ClusterError {
  const lacksScope = ClusterError.is(cause, 'tokenForbidden');
  const advice = lacksScope
    ? 'Set a token with the reserved_ip scopes, or delete the reserved IP in the control panel. Then run Destroy Cluster again.'
    : 'Run Destroy Cluster again, or first delete the reserved IP in the control panel.';
  return new ClusterError(
    `The reserved IP ${address ?? 'of the cluster'} could not be deleted (${messageOf(cause)}). It would be billed without its ${machineWord(spec)}, so the ` +
      `${machineWord(spec)}s were kept${isBilled(spec) ? ' and are still billed' : ''}. ${advice}`,
    { code: 'stillBilled', remedy: lacksScope ? 'setToken' : 'destroyCluster', cause },
  );
}

/** Resolves with the address if the user has given it to another machine. */
async function deleteOwn(run: Run, deletions: Deletions): Promise<string | undefined> {
  await findRequested(run);
  for (let attempt = 1; ; attempt++) {
    const ip = await readSettled(run);
    if (ip === undefined) break;
    if (ip.instanceId !== undefined && !(await findInstanceIds(run)).includes(ip.instanceId)) return ip.address;
    try {
      await deletions.effect(run, (signal) => partOf(run.provider, 'reservedIps').deleteReservedIp(ip.address, signal));
    } catch (error) {
      // The cluster may have begun a move.
      if (attempt < ATTEMPTS && (await readReservedIp(run))?.isLocked === true) continue;
      throw error;
    }
    const message = 'the account still lists it';
    await waitFor(run, async () => (await readReservedIp(run)) === undefined, { timeoutMs: GONE_MS, message });
    break;
  }
  await ensureSameAccount(run); // With another team's token it looks deleted.
  return undefined;
}

/** A machine lists its reserved IP as a second public address, also for a token that can't read reserved IPs. */
async function findSecondAddresses(run: Run): Promise<string[]> {
  // If the machines can't be read either, the step that deletes them says so.
  const machines = await readMachines(run).catch(() => []);
  return machines
    .map((machine) => withOwnAddress(machine, run.journal.data.nodes))
    .flatMap(({ publicAddress, publicAddresses = [] }) => publicAddresses.filter((each) => each !== publicAddress));
}

/** Stores which reserved IPs of the user will lose their machines: afterwards nothing ties them to the cluster. */
export async function rememberOtherIps(run: Run): Promise<void> {
  const found =
    (await findAtMachines(run.provider.cloud, () => findInstanceIds(run), run)) ?? (await findSecondAddresses(run));
  if (found.length === 0) return;
  await run.journal.change((journal) => {
    const others = found.filter((address) => address !== journal.reservedIp?.address);
    journal.otherReservedIps = [...new Set([...(journal.otherReservedIps ?? []), ...others])];
  });
}

/**
 * For a cluster whose journal is damaged or missing. Call it before the machines `ids` are deleted. It deletes only an address that
 * the journal still names, because any other may belong to the user.
 */
export async function deleteWithoutJournal(
  { cloud, clock, provider }: { readonly cloud: Cloud; readonly clock: Clock; readonly provider: ProviderName },
  lost: { readonly id: string; readonly ids: readonly number[]; readonly reservedIp: string | undefined },
  context: Omit<Teller, 'clusterId' | 'provider'> & Pick<Run, 'signal'>,
): Promise<void> {
  const { id: clusterId, ids, reservedIp: address } = lost;
  const { signal } = context;
  const teller = { ...context, clusterId, provider };
  if (address !== undefined && offers(cloud, 'reservedIps')) {
    const isSettled = async (): Promise<true | undefined> => {
      const ip = await cloud.getReservedIp(address, signal);
      if (ip === undefined) return true;
      if (ip.instanceId !== undefined && !ids.includes(ip.instanceId)) {
        tellGivenIp(teller, address);
        return true;
      }
      if (!ip.isLocked) await cloud.deleteReservedIp(address, signal);
      return undefined;
    };
    const onTimeout = () => ({ message: 'the account still lists it' });
    await waitUntil(isSettled, { clock, signal, timeoutMs: PENDING_MS, onTimeout }).catch(async (error: unknown) => {
      signal.throwIfAborted();
      if (!(await lacksAllScopes(cloud, error, signal))) throw notDeleted(address, { provider }, error);
      tellWithoutScopes(teller, address);
    });
  }
  const others = await findAtMachines(cloud, () => ids, teller);
  if (others !== undefined) tellOtherIps(teller, others);
  else if (address === undefined) tellUnread(teller);
}
