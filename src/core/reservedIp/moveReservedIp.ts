import { effect } from '../provision/account';
import type { ReservedIp } from '../model/machines/cloud';
import { ClusterError } from '../model/errors';
import { readExactTime } from '../steps/poll';
import { Stopwatch } from '../steps/stopwatch';
import { tryAgain } from '../steps/tryAgain';
import { partOf } from '../ports/cloud';
import type { Run } from '../ports/step';
import { askForFitness, chooseHolder, FITNESS, isLostToMajority, type Candidate } from './chooseHolder';
import { holderOf, readReservedIp, readSettled } from './readReservedIp';

const ATTEMPTS = 5;
/** A machine refuses the address while it has an action of its own. */
const PAUSE_MS = 3_000;
/** An action that has neither locked nor moved the address by then has failed. */
const SHOWN_MS = 15_000;

/** When the provider was first asked to move the address, by its clock. Undefined: no move was needed or possible. */
type RequestedAt = number | undefined;

/** Before nodes go off, reboot or leave: moves the reserved IP if `name` has it, and not to one of `others`. */
export const moveAway = (run: Run, name: string, others: readonly string[] = []): Promise<RequestedAt> =>
  move(run, async (ip) => (holderOf(run, ip)?.name === name ? await chooseHolder(run, others) : undefined));

/** Moves the reserved IP if it has no node, or if its node can't serve visitors. `known`: as just read. True: it has moved. */
export const moveIfLost = async (run: Run, known?: ReservedIp): Promise<boolean> =>
  (await move(run, (ip) => findBetterHolder(run, ip), known)) !== undefined;

/**
 * Returns undefined if the current holder is healthy, no node is better, or the user has assigned the address to a machine outside
 * the cluster.
 */
export async function findBetterHolder(run: Run, ip: ReservedIp): Promise<Candidate | undefined> {
  if (ip.instanceId === undefined) return await chooseHolder(run);
  const holder = holderOf(run, ip);
  if (holder === undefined) return undefined;
  const machine = await run.provider.cloud.getMachine(ip.instanceId, run.signal);
  if (machine?.status !== 'active') return await chooseHolder(run);
  if (!run.journal.data.spec.installPlatform) return undefined;
  if ((await askForFitness(run, holder)) === FITNESS.routesInQuorum) return undefined;
  const best = (await isLostToMajority(run, holder)) ? await chooseHolder(run) : undefined;
  return best !== undefined && best.fitness >= FITNESS.routes ? best : undefined;
}

/** Decides anew for each attempt: a reply may be lost, and another window or the cluster may be faster. */
async function move(
  run: Run,
  decide: (ip: ReservedIp) => Promise<Candidate | undefined>,
  known?: ReservedIp,
): Promise<RequestedAt> {
  let requestedAt: RequestedAt;
  for (let attempt = 1; ; attempt++) {
    const ip = (attempt === 1 ? known : undefined) ?? (await readSettled(run));
    const target = ip && (await decide(ip));
    if (ip === undefined || target === undefined) return requestedAt;
    requestedAt ??= await readExactTime(run.provider.clock, run.signal);
    try {
      await assign(run, ip, target);
      return requestedAt;
    } catch (error) {
      if (attempt === ATTEMPTS || !ClusterError.is(error, 'cloudRefused', 'outcomeUnknown', 'notFound')) throw error;
      run.log.info(`${run.clusterId}: ${error.message}`);
      await run.provider.clock.sleep(PAUSE_MS, run.signal);
    }
  }
}

async function assign(run: Run, { address, instanceId: before }: ReservedIp, target: Candidate): Promise<void> {
  const failure = (why: string): ClusterError =>
    new ClusterError(`The reserved IP ${address} did not move to ${target.name}: ${why}. ${tryAgain(run)}`, {
      code: 'cloudRefused',
      remedy: 'tryAgain',
    });
  run.report(`Moving the reserved IP to ${target.name}`);
  await effect(run, async (signal) => {
    const now = await readReservedIp(run);
    if (now?.isLocked !== false || now.instanceId !== before) throw failure('another move came first');
    await partOf(run.provider, 'reservedIps').assignReservedIp(address, target.instanceId, signal);
  });
  const stopwatch = new Stopwatch(run.provider.clock);
  while ((await readSettled(run))?.instanceId !== target.instanceId) {
    if (stopwatch.elapsedMs >= SHOWN_MS) throw failure('the action had no effect');
    await run.provider.clock.sleep(1_000, run.signal);
  }
  run.log.info(`${run.clusterId}: the reserved IP ${address} has moved to ${target.name}`);
}
