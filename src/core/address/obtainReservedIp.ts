import { effect, ensureSameAccount } from '../machines/account';
import { REFUSED } from '../machines/deletions';
import { ClusterError } from '../model/errors';
import type { Journal } from '../model/journal';
import { describeOtherIps } from '../model/reservedIp';
import { Stopwatch } from '../plan/stopwatch';
import { tryAgain } from '../plan/tryAgain';
import { partOf } from '../ports/cloud';
import { record, type Run } from '../ports/step';
import { chooseHolder } from './chooseHolder';
import { PENDING_MS, readReservedIp } from './readReservedIp';

/** For this long after a create call, the list may lack the address. */
const INVISIBLE_MS = 60_000;
/** A droplet with a pending action is refused with the same status as a full quota, but not for long. */
const ATTEMPTS = 3;
const PAUSE_MS = 3_000;

/**
 * Gives the cluster a reserved IP, unless it has one. The address may still be locked afterwards.
 * @throws ClusterError tokenForbidden, cloudRefused if the token or the account allows none
 */
export async function obtainReservedIp(run: Run): Promise<void> {
  await findRequested(run);
  if ((await readReservedIp(run)) !== undefined) return;
  for (let attempt = 1; ; attempt++) {
    try {
      await create(run);
      return;
    } catch (error) {
      if (attempt === ATTEMPTS || !ClusterError.is(error, 'cloudRefused')) throw error;
      await run.provider.clock.sleep(PAUSE_MS, run.signal);
    }
  }
}

async function create(run: Run): Promise<void> {
  const cloud = partOf(run.provider, 'reservedIps');
  const target = await chooseHolder(run);
  if (target === undefined) {
    const message = `No node can get a reserved IP: each is off or has one already. ${tryAgain(run)}`;
    throw new ClusterError(message, { code: 'cloudRefused', remedy: 'powerOnNode' });
  }
  const { dropletId } = target;
  await effect(run, async (signal) => {
    const others = (await cloud.listReservedIps(signal)).map(({ address }) => address);
    // An address that is new may have been missing a moment ago.
    if (others.includes(run.journal.data.reservedIp?.address ?? '')) return;
    await record(run, { reservedIpRequest: { dropletId, others, at: run.provider.clock.now() } });
    const { address } = await cloud.createReservedIp(dropletId, signal).catch(async (error: unknown) => {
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

/**
 * Ends a create call whose reply was lost. Its address is the new one at the droplet of the call. A new one without a droplet may be it
 * too, or one of the user: it is only named.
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
    const found = fresh.find(({ dropletId }) => dropletId === request.dropletId);
    if (found !== undefined) {
      await run.journal.change((journal) => adopt(journal, found.address));
      return;
    }
    const unassigned = fresh.filter(({ dropletId }) => dropletId === undefined);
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
    journal.reservedIpProblem = `The reply to creating a reserved IP was lost. ${describeOtherIps(unclear)}`;
  });
