/** The command of deis-update.service. It runs beside the agent's service, so that a restart of that does not cut dpkg off. */
import { messageOf } from '../errors';
import { UNITS, type Input, type Result } from '../protocol';
import { LIMITS } from '../rules';
import { callOwnAgent } from '../system/callOwnAgent';
import { megabytes, readDisk } from '../system/files';
import { mustRun } from '../system/program';
import { every, log, MINUTE, SECOND } from '../system/timing';
import { TURN } from '../upkeepProtocol';
import { aptGet, finishInstalls, readPackageLists, simulate } from './apt';
import { storeUpdateFailure } from './upkeepStatus';

/** A new kernel is a new package. Nothing is removed. */
const UPGRADE = ['upgrade', '--with-new-pkgs'];
/** An upgrade of these may stop containers. Debian's scripts reload HAProxy without a gap. */
const ENGINE = ['docker.io', 'containerd'];
const WAIT_MS = 30 * MINUTE;

/** Resolves when the node may go down. */
async function waitForTurn(turn: Input<'takeTurn'>): Promise<Result<'takeTurn'>> {
  let [shown, askedUntil] = ['', 0];
  for await (const waited of every(2 * SECOND)) {
    const answer = await callOwnAgent('takeTurn', turn).catch((error: unknown) => ({
      purposes: [],
      waitsFor: messageOf(error),
    }));
    if (answer.waitsFor === undefined) return answer;
    if (answer.waitsFor !== shown) log(`Waiting: ${(shown = answer.waitsFor)}`);
    if (answer.purposes.length === 0) askedUntil = waited;
    if (waited > WAIT_MS || waited - askedUntil > TURN.drainMs) break;
  }
  throw new Error(`The update was put off: ${shown}`);
}

async function waitUntilWell(): Promise<void> {
  for await (const waited of every(SECOND)) {
    const status = await callOwnAgent('status', {}).catch(() => undefined);
    const own = status?.members.find(({ id }) => id === status.nodeId);
    if (own?.isReachable === true && own.state === 'ready' && Object.values(status?.parts ?? {}).every(Boolean)) return;
    if (waited > 5 * MINUTE) throw new Error('The node did not return to the cluster after the update');
  }
}

async function upgrade(address: string, packages: readonly string[]): Promise<void> {
  const turn = { address, purpose: 'updates', drains: packages.some((name) => ENGINE.includes(name)) } as const;
  let renewing: NodeJS.Timeout | undefined;
  let renewed: Promise<unknown> | undefined;
  try {
    await waitForTurn(turn);
    renewing = setInterval(() => {
      renewed = callOwnAgent('takeTurn', turn).catch(() => undefined);
    }, TURN.renewMs);
    log(`Upgrading ${packages.join(', ')}`);
    await finishInstalls();
    await aptGet(...UPGRADE);
    // Debian leaves the old Docker running. The turn may have been lost while the node was cut off.
    if (packages.includes('docker.io') && !(await waitForTurn(turn)).purposes.includes('reboot'))
      await mustRun(['systemctl', 'restart', UNITS.docker]);
    await waitUntilWell();
  } finally {
    clearInterval(renewing);
    await renewed;
    await callOwnAgent('endTurn', turn).catch((error: unknown) =>
      log(`The leader will end the turn: ${messageOf(error)}`),
    );
  }
}

async function update(address: string): Promise<void> {
  const { freeBytes } = await readDisk('/usr');
  if (freeBytes < LIMITS.diskReserveBytes) throw new Error(`The disk is full: ${megabytes(freeBytes)} are free`);
  const lists = readPackageLists();
  // One source that fails does not hold up the updates of the others.
  await lists.catch(() => undefined);
  const packages = await simulate(...UPGRADE);
  if (packages.length > 0) await upgrade(address, packages);
  // apt keeps the running kernel and the newest.
  const oldKernels = (await simulate('autoremove')).filter((name) => /^linux-image-\d/.test(name));
  if (oldKernels.length > 0) await aptGet('purge', ...oldKernels);
  await lists;
}

/** Installs what apt's sources offer. The agent's `status` tells of a failure. */
export async function installUpdates(address: string): Promise<void> {
  try {
    await update(address);
  } catch (error) {
    await storeUpdateFailure(messageOf(error).replace(/\.$/, ''));
    throw error;
  }
  await storeUpdateFailure(undefined);
}
