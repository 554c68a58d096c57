/** The command of deis-update.service. It runs beside the agent's service, so that a restart of that does not cut dpkg off. */
import { existsSync } from 'node:fs';
import { POSTGRES_VERSION } from '../../core/defaults/database';
import { formatSize, joinNames } from '../../core/model/format';
import { DATABASE_SETTINGS, DATABASE_UNITS } from '../../protocol/database/server';
import { OLD_TIME_ZONES } from '../../protocol/packages';
import { REDIS_PACKAGE, REDIS_SETTINGS } from '../../protocol/redis';
import { messageOf } from '../errors';
import { UNITS, type Input, type Result } from '../../protocol';
import { LIMITS } from '../../protocol/rules';
import { callOwnAgent } from '../system/callOwnAgent';
import { readDisk } from '../system/files';
import { mustRun } from '../system/program';
import { every, log, MINUTE, SECOND } from '../system/timing';
import { TURN } from '../../protocol/upkeep';
import { aptGet, findAbsent, finishInstalls, readPackageLists, refuseNextDebian, simulate } from './apt';
import { findCommandDelay } from './turn';
import { planUpgrade, readBlacklist, UPGRADE } from './upgradePlan';
import { storeUpdateFailure } from './upkeepStatus';
import { reportIfUnexpected } from '../system/unexpected';

/** An upgrade of these may stop containers. Debian's scripts reload HAProxy without a gap. */
const ENGINE = ['docker.io', 'containerd'];
/** An upgrade of these may cost the node its vote for a moment: they restart Docker, the firewall or a private network. */
const DISRUPTIVE = [...ENGINE, 'nftables', 'firewalld', 'tailscale', 'zerotier-one', 'netbird', 'openvpn'];
/** Debian does not restart the database's units, which would go on running the deleted programs. */
const isOfDatabase = (name: string): boolean =>
  existsSync(DATABASE_SETTINGS) &&
  ['etcd-server', 'patroni', `postgresql-${POSTGRES_VERSION}`, `postgresql-${POSTGRES_VERSION}-pgvector`].includes(
    name,
  );
const isOfRedis = (name: string): boolean => name === REDIS_PACKAGE && existsSync(REDIS_SETTINGS);
const isDisruptive = (name: string): boolean => DISRUPTIVE.includes(name) || isOfDatabase(name) || isOfRedis(name);
const needsDrain = (name: string): boolean => ENGINE.includes(name) || isOfDatabase(name) || isOfRedis(name);
const WAIT_MS = 30 * MINUTE;

/** Resolves when the node may go down. `endsCommands`: the containers will stop. A reboot decides that by itself. */
async function waitForTurn(turn: Input<'takeTurn'>, endsCommands = false): Promise<Result<'takeTurn'>> {
  let shown = '';
  let askedUntil = 0;
  for await (const waited of every(2 * SECOND)) {
    const answer: Result<'takeTurn'> = await callOwnAgent('takeTurn', turn).catch((error: unknown) => ({
      purposes: [],
      waitsFor: messageOf(error),
    }));
    const sparesCommands = endsCommands && !answer.purposes.includes('reboot');
    const waitsFor = answer.waitsFor ?? (sparesCommands ? await findCommandDelay() : undefined);
    if (waitsFor === undefined) return answer;
    if (waitsFor !== shown) log(`Waiting: ${(shown = waitsFor)}`);
    if (answer.purposes.length === 0) askedUntil = waited;
    if (waited > WAIT_MS || waited - askedUntil > TURN.drainMs) break;
  }
  throw new Error(`The update was postponed: ${shown}`);
}

async function waitUntilWell(): Promise<void> {
  for await (const waited of every(SECOND)) {
    const status = await callOwnAgent('status', {}).catch(reportIfUnexpected);
    const own = status?.members.find(({ id }) => id === status.nodeId);
    if (own?.isReachable === true && own.state === 'ready' && Object.values(status?.parts ?? {}).every(Boolean)) return;
    if (waited > 5 * MINUTE) throw new Error('The node did not return to the cluster after the update');
  }
}

/** Resolves with a sentence if packages had to wait for the quorum. Those that wait for an app's data are no failure. */
async function upgrade(
  address: string,
  planned: readonly string[],
  isBlacklisted: (name: string) => boolean,
): Promise<string | undefined> {
  const turn: Input<'takeTurn'> = { address, purpose: 'updates', drains: false };
  let isWell = false;
  let isWaiting: boolean | undefined;
  let renewing: NodeJS.Timeout | undefined;
  let renewed: Promise<unknown> | undefined;
  try {
    const { neededBecause, hasData = false } = await waitForTurn(turn);
    renewing = setInterval(() => {
      renewed = callOwnAgent('takeTurn', turn).catch(reportIfUnexpected);
    }, TURN.renewMs);
    const postponed = neededBecause === undefined ? [] : planned.filter(isDisruptive);
    const isHeld = (name: string): boolean =>
      (neededBecause !== undefined && isDisruptive(name)) || (hasData && needsDrain(name));
    const packages = planned.some(isHeld)
      ? (await planUpgrade((name) => isBlacklisted(name) || isHeld(name))).packages
      : planned;
    const waiting = hasData ? planned.filter(needsDrain) : [];
    isWaiting = waiting.length > 0;
    if (isWaiting) log(`The update of ${joinNames(waiting)} waits, because a drain would erase the data of an app.`);
    const isOfEngine = packages.some((name) => ENGINE.includes(name));
    // Before the drain too, so that a long command does not keep the node drained in vain.
    if (isOfEngine) await waitForTurn(turn, true);
    turn.drains = packages.some(needsDrain);
    if (turn.drains) await waitForTurn(turn, isOfEngine);
    log(`Upgrading ${packages.join(', ') || 'nothing'}`);
    await finishInstalls();
    await aptGet(...UPGRADE);
    // Debian leaves the old Docker running. The turn may have been lost while the node was cut off.
    if (packages.includes('docker.io') && !(await waitForTurn(turn)).purposes.includes('reboot'))
      await mustRun(['systemctl', 'restart', UNITS.docker]);
    if (packages.some(isOfDatabase) && !(await waitForTurn(turn)).purposes.includes('reboot'))
      await mustRun(['systemctl', 'try-restart', ...Object.values(DATABASE_UNITS)]);
    if (packages.some(isOfRedis) && !(await waitForTurn(turn)).purposes.includes('reboot'))
      await mustRun(['systemctl', 'try-restart', 'deis-redis-server-*', 'deis-redis-sentinel-*']);
    await waitUntilWell();
    isWell = true;
    return postponed.length === 0
      ? undefined
      : `The update of ${joinNames(postponed)} could cause a loss of quorum, because ${neededBecause ?? ''}`;
  } finally {
    clearInterval(renewing);
    await renewed;
    await callOwnAgent('endTurn', { ...turn, isWell, isWaiting }).catch((error: unknown) =>
      log(`The leader will end the turn: ${messageOf(error)}`),
    );
  }
}

/** For a database that an earlier release has set up. PostgreSQL needs no restart, and runs without them. Resolves with the reason of a failure. */
async function addOldTimeZones(): Promise<string | undefined> {
  if (!existsSync(DATABASE_SETTINGS) || (await findAbsent([OLD_TIME_ZONES])).length === 0) return undefined;
  await finishInstalls();
  return await aptGet('install', '--no-remove', OLD_TIME_ZONES).then(
    () => undefined,
    (error: unknown) => `The database lacks the time zones of ${OLD_TIME_ZONES}, because ${messageOf(error)}`,
  );
}

/** Resolves with the reasons why some updates were left out. */
async function update(address: string): Promise<string[]> {
  const { freeBytes } = await readDisk('/usr');
  if (freeBytes < LIMITS.diskReserveBytes) throw new Error(`The disk is full: ${formatSize(freeBytes)} are free`);
  // One source that fails does not hold up the updates of the others.
  const deadSource = await readPackageLists().then(() => undefined, messageOf);
  await refuseNextDebian();
  const isBlacklisted = await readBlacklist();
  const { packages, unavailable } = await planUpgrade(isBlacklisted);
  const postponed = packages.length > 0 ? await upgrade(address, packages, isBlacklisted) : undefined;
  const noZones = [OLD_TIME_ZONES, 'tzdata'].some(isBlacklisted) ? undefined : await addOldTimeZones();
  // apt keeps the running kernel and the newest.
  const oldKernels = (await simulate('autoremove')).filter(
    (name) => /^linux-image-\d/.test(name) && !isBlacklisted(name),
  );
  if (oldKernels.length > 0) await aptGet('purge', ...oldKernels);
  const undelivered = unavailable.length > 0 ? `apt can't download ${unavailable.join(', ').slice(0, 200)}` : undefined;
  return [deadSource, undelivered, postponed, noZones].filter((reason) => reason !== undefined);
}

const withoutPeriod = (sentence: string): string => sentence.replace(/\.$/, '');

/** Installs what apt's sources offer. The agent's `status` reports a failure, and also what was left out. */
export async function installUpdates(address: string): Promise<void> {
  const gaps = await update(address).catch(async (error: unknown) => {
    await storeUpdateFailure(withoutPeriod(messageOf(error)));
    throw error;
  });
  for (const gap of gaps) log(gap);
  await storeUpdateFailure(
    gaps.length === 0 ? undefined : [...gaps.map(withoutPeriod), 'Other updates are not affected'].join('. '),
  );
}
