import { existsSync } from 'node:fs';
import { readdir, readFile, rm, stat } from 'node:fs/promises';
import { uptime } from 'node:os';
import * as v from 'valibot';
import type { Agent } from '../apps/agent';
import { readIfPresent, replaceFile, RUN_FOLDER, STATE_FOLDER } from '../system/files';
import { SECOND } from '../system/timing';
import { UpdateFailure, type UpkeepStatus } from '../../protocol/upkeep';
import { findMissingPackages } from './apt';
import { findAppsWithData } from './dataOnNode';
import { fallBackTo, reportIfUnexpected } from '../system/unexpected';

/** Lists the files that the last install has held back. */
export const SETTINGS_DUE = `${STATE_FOLDER}/settings-due`;
/** Lists the units whose new settings are written, but not in use before the next boot. */
export const REBOOT_DUE = `${RUN_FOLDER}/reboot-due`;

/** The second file is used when the disk is full. */
const FAILURE_FILES = [STATE_FOLDER, RUN_FOLDER].map((folder) => `${folder}/update-failure.json`);

export async function readUpdateFailure(): Promise<UpkeepStatus['updateFailure']> {
  const texts = await Promise.all(FAILURE_FILES.map(readIfPresent));
  const parsed = v.safeParse(v.pipe(v.string(), v.parseJson(), UpdateFailure), texts.findLast(Boolean));
  return parsed.success ? parsed.output : undefined;
}

/** Undefined: the update has succeeded. */
export async function storeUpdateFailure(reason: string | undefined): Promise<void> {
  const text = JSON.stringify({ since: (await readUpdateFailure())?.since ?? Date.now(), reason });
  for (const file of FAILURE_FILES)
    await (reason === undefined ? rm(file) : replaceFile(file, text)).catch(reportIfUnexpected);
}

/** Debian sets no flag for a new kernel, unless unattended-upgrades is installed. */
async function hasNewKernel(): Promise<boolean> {
  // In hundredths of a second after the boot. In a container, that is the computer's boot.
  const initStart = Number((await readFile('/proc/1/stat', 'utf8')).split(') ').at(-1)?.split(' ')[19]);
  const startedAt = Date.now() - (uptime() - initStart / 100) * SECOND;
  const kernels = (await readdir('/boot')).filter((name) => name.startsWith('vmlinuz-'));
  const files = await Promise.all(kernels.map((name) => stat(`/boot/${name}`)));
  return files.some(({ ctimeMs }) => ctimeMs > startedAt);
}

/** Whether a process still runs a program or a library that an update has replaced. */
const runsOldCode = async (pid: string): Promise<boolean> =>
  / \/usr\/.* \(deleted\)$/m.test(await readFile(`/proc/${pid.trim()}/maps`, 'utf8'));

async function isRebootDue(): Promise<boolean> {
  // The agent represents all programs that use the C library or OpenSSL.
  const signs = [hasNewKernel(), runsOldCode('self'), readFile('/run/docker.pid', 'utf8').then(runsOldCode)];
  const found = await Promise.all(signs.map((sign) => sign.catch(fallBackTo(false))));
  return found.includes(true) || existsSync('/run/reboot-required') || existsSync(REBOOT_DUE);
}

/** Since when a reboot is due, if it is. The file outlasts a restart of the agent, but not a boot. */
export async function readRebootDueSince(): Promise<number | undefined> {
  const file = `${RUN_FOLDER}/reboot-due-since`;
  if (!(await isRebootDue())) {
    await rm(file, { force: true });
    return undefined;
  }
  const stored = Number(await readIfPresent(file));
  if (stored > 0) return stored;
  const since = Date.now();
  await replaceFile(file, `${since}`);
  return since;
}

export async function readUpkeepStatus(agent: Agent): Promise<UpkeepStatus> {
  const { address, view, images } = agent;
  const { turn } = view.known.state;
  return {
    isRebootDue: await isRebootDue(),
    areSettingsDue: existsSync(SETTINGS_DUE),
    updateFailure: await readUpdateFailure(),
    areUpdatesWaiting: turn?.waitingSince?.[address] !== undefined && findAppsWithData(agent, address).length > 0,
    swarmFailure: view.failure,
    isDiskFull: await images.isFull(),
    missingPackages: await findMissingPackages().catch(fallBackTo([])),
    turn:
      turn?.address === undefined ? undefined : { address: turn.address, purposes: turn.purposes, drains: turn.drains },
  };
}
