import { effect, ensureSameAccount } from '../provision/account';
import { REFUSED } from '../provision/deletions';
import { ClusterError, ignoring } from '../model/errors';
import type { Journal } from '../model/cluster/journal';
import { describeOtherIps } from '../model/cluster/reservedIp';
import { machineWord, vendorWord } from '../model/machines/providers';
import { readExactTime } from '../steps/poll';
import { Stopwatch } from '../steps/stopwatch';
import { tryAgain } from '../steps/tryAgain';
import { partOf } from '../ports/cloud';
import { record, type Run } from '../ports/step';
import { chooseHolder } from './chooseHolder';
import { PENDING_MS, readReservedIp } from './readReservedIp';

/** For this long after a creation request, the list may lack the address. */
const INVISIBLE_MS = 60_000;
/** A creation request takes effect within this time, or never. */
const EFFECT_MS = 2 * 60_000;
/** A new machine may refuse an address for this long, because of a "pending event". A full quota is refused with the same status. */
const BUSY_MS = 2 * 60_000;
const PAUSE_MS = 5_000;

/**
 * Gives the cluster a reserved IP, unless it has one. The address may still be locked afterwards.
 * @throws ClusterError tokenForbidden, cloudRefused if the token or the account allows none
 */
export async function obtainReservedIp(run: Run): Promise<void> {
  await findRequested(run);
  if ((await readReservedIp(run)) !== undefined) return;
  const stopwatch = new Stopwatch(run.provider.clock);
  for (;;) {
    const instanceId = await chooseMachine(run);
    try {
      await create(run, instanceId);
      return;
    } catch (error) {
      if (!ClusterError.is(error, 'cloudRefused') || stopwatch.elapsedMs >= BUSY_MS) throw error;
      await ensureQuota(run, error);
      run.report(`Waiting until a ${machineWord(run.journal.data.spec)} can take the reserved IP`);
      await run.provider.clock.sleep(PAUSE_MS, run.signal);
    }
  }
}

async function ensureQuota({ provider, journal, signal }: Run, cause: unknown): Promise<void> {
  const cloud = partOf(provider, 'reservedIps');
  const [ips, limit] = await Promise.all([cloud.listReservedIps(signal), cloud.getReservedIpLimit(signal)]);
  if (limit === undefined || ips.length < limit) return;
  const message = `${vendorWord(journal.data.spec)}'s limit on reserved IPs has been reached (${ips.length} of ${limit}). Delete one, or ask for a higher limit.`;
  throw new ClusterError(message, { code: 'cloudRefused', cause });
}

async function chooseMachine(run: Run): Promise<number> {
  const target = await chooseHolder(run);
  if (target === undefined) {
    const message = `No node can get a reserved IP: each is off or has one already. ${tryAgain(run)}`;
    throw new ClusterError(message, { code: 'cloudRefused', remedy: 'powerOnNode' });
  }
  return target.instanceId;
}

async function create(run: Run, instanceId: number): Promise<void> {
  const cloud = partOf(run.provider, 'reservedIps');
  await effect(run, async (signal) => {
    const others = (await cloud.listReservedIps(signal)).map(({ address }) => address);
    // An address that is new may have been missing a moment ago.
    if (others.includes(run.journal.data.reservedIp?.address ?? '')) return;
    await record(run, {
      reservedIpRequest: { instanceId, others, at: await readExactTime(run.provider.clock, signal) },
    });
    const { address } = await cloud.createReservedIp(instanceId, signal).catch(async (error: unknown) => {
      if (ClusterError.is(error, ...REFUSED)) await run.journal.change((data) => delete data.reservedIpRequest);
      throw error;
    });
    await run.journal.change((journal) => adopt(journal, address));
  });
}

function adopt(journal: Journal, address: string): void {
  const { reservedIp: earlier } = journal;
  const replaces = earlier === undefined ? [] : [...(earlier.replaces ?? []), earlier.address];
  journal.reservedIp = { address, ...(replaces.length > 0 && { replaces }) };
  journal.spec = { ...journal.spec, reservedIp: true };
  delete journal.reservedIpRequest;
  if (journal.otherReservedIps === undefined) delete journal.reservedIpProblem;
}

/** Whether the address is as old as the create call. If the call had no effect, the user may have made one by hand since. */
async function datesFrom({ provider, signal }: Run, address: string, requestedAt: number): Promise<boolean> {
  const isClose = (time: number | undefined): boolean => time !== undefined && Math.abs(time - requestedAt) < EFFECT_MS;
  // The first comparison also holds if this computer's clock is wrong.
  return (
    isClose(await readExactTime(provider.clock, signal)) ||
    isClose(await partOf(provider, 'reservedIps').getReservationTime(address, signal).catch(ignoring('notFound')))
  );
}

/**
 * Looks for the result of a creation request whose reply was lost. An address is adopted only if its machine and creation time match
 * the request. Any other new address may be the user's, so it is only reported, once it is unassigned.
 */
export async function findRequested(run: Run): Promise<void> {
  const { reservedIpRequest: request, spec } = run.journal.data;
  if (request === undefined) return;
  const { clock } = run.provider;
  const stopwatch = new Stopwatch(clock);
  for (;;) {
    const fresh = (await partOf(run.provider, 'reservedIps').listReservedIps(run.signal)).filter(
      ({ address, regionSlug }) => regionSlug === spec.regionSlug && !request.others.includes(address),
    );
    const found = fresh.find(({ instanceId }) => instanceId === request.instanceId);
    if (found !== undefined && (await datesFrom(run, found.address, request.at))) {
      await run.journal.change((journal) => adopt(journal, found.address));
      return;
    }
    const unassigned = fresh.filter(({ instanceId }) => instanceId === undefined);
    const mayAppear = Math.abs(clock.now() - request.at) < INVISIBLE_MS || unassigned.some(({ isLocked }) => isLocked);
    if (!mayAppear || stopwatch.elapsedMs >= PENDING_MS) {
      await ensureSameAccount(run); // Another team's token shows none of ours.
      await giveUpRequest(
        run,
        unassigned.map(({ address }) => address),
      );
      return;
    }
    run.report('Checking whether an earlier request created a reserved IP');
    await clock.sleep(2_000, run.signal);
  }
}

const giveUpRequest = (run: Run, unclear: readonly string[]): Promise<void> =>
  run.journal.change((journal) => {
    delete journal.reservedIpRequest;
    if (unclear.length === 0) return;
    journal.otherReservedIps = [...(journal.otherReservedIps ?? []), ...unclear];
    journal.reservedIpProblem = `A reserved IP was requested, but the reply was lost. ${describeOtherIps(unclear, run.journal.data.spec)}`;
  });
