/** Chooses the packages of an upgrade. Others are left out by pins that only these commands read, so apt's own settings never change. */
import { existsSync } from 'node:fs';
import { readIfPresent, replaceFile, RUN_FOLDER } from '../system/files';
import { aptGet, readAptList, simulate } from './apt';

const PINS = `${RUN_FOLDER}/update-pins`;
const BLACKLIST = 'Unattended-Upgrade::Package-Blacklist';
const ROUNDS = 10;

/** A new kernel is a new package. Nothing is removed. */
export const UPGRADE = ['-o', `Dir::Etc::Preferences=${PINS}`, 'upgrade', '--with-new-pkgs'];

interface Pin {
  readonly name: string;
  readonly version: string;
}

export interface UpgradePlan {
  readonly packages: readonly string[];
  /** The packages that a source lists, but does not deliver. */
  readonly unavailable: readonly string[];
}

/** As in unattended-upgrades, each entry is a regular expression for the start of a name. */
export async function readBlacklist(): Promise<(name: string) => boolean> {
  const patterns = (await readAptList(BLACKLIST)).map((entry) => {
    try {
      // In Python, the second plus of `libstdc++` only makes the first one possessive. Its author meant the name itself.
      return new RegExp(`^(?:${entry.replaceAll(/(?<!\\)\+\+/g, '\\+\\+')})`);
    } catch (cause) {
      throw new Error(
        `${JSON.stringify(entry.slice(0, 100))} in ${BLACKLIST} is not a regular expression. Correct it`,
        { cause },
      );
    }
  });
  return (name) => patterns.some((pattern) => pattern.test(name));
}

/** The file takes the place of the owner's, so it includes that one. The first pin that matches counts. */
async function writePins(pins: readonly Pin[]): Promise<void> {
  const own = pins.map(({ name, version }) => `Package: ${name}:any\nPin: version ${version}\nPin-Priority: -1\n\n`);
  await replaceFile(PINS, own.join('') + ((await readIfPresent('/etc/apt/preferences')) ?? ''));
}

/** Returns what could not be downloaded. apt keeps the last list of a dead source, and one missing file fails a whole upgrade. */
async function download(): Promise<Pin[]> {
  try {
    // Without the lock, an install that was cut off is no obstacle. It is finished later, in the node's turn.
    await aptGet(...UPGRADE, '--download-only', '-o', 'Debug::NoLocking=true');
    return [];
  } catch (error) {
    const missing = (await aptGet(...UPGRADE, '--print-uris')).flatMap((line) => {
      const [, uri = '', name, version = ''] = /^'(\S+)' ([^\s_]+)_([^\s_]+)_/.exec(line) ?? [];
      // Local files are never copied into the cache.
      if (name === undefined || (uri.startsWith('file:') && existsSync(new URL(uri)))) return [];
      return { name, version: decodeURIComponent(version) };
    });
    if (missing.length === 0) throw error;
    return missing;
  }
}

/** Downloads the upgrade. Until the next plan, `UPGRADE` installs just these packages. */
export async function planUpgrade(isHeld: (name: string) => boolean): Promise<UpgradePlan> {
  const held: Pin[] = [];
  const missing: Pin[] = [];
  // With each new pin, apt may choose other versions and other dependencies.
  for (let round = 0; round < ROUNDS; round++) {
    await writePins([...held, ...missing]);
    const packages = await simulate(...UPGRADE);
    const unwanted = packages.filter((name) => isHeld(name) && !held.some((pin) => pin.name === name));
    held.push(...unwanted.map((name) => ({ name, version: '*' })));
    if (unwanted.length > 0) continue;
    const failed = packages.length === 0 ? [] : await download();
    if (failed.length === 0) return { packages, unavailable: [...new Set(missing.map(({ name }) => name))] };
    missing.push(...failed);
  }
  throw new Error("apt can't download the updates. Check its sources");
}
