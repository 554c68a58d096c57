import { stat } from 'node:fs/promises';
import pLimit from 'p-limit';
import { joinNames } from '../../core/model/format';
import { NODE_PACKAGES } from '../../protocol/packages';
import { runProgram } from '../system/program';
import { reportIfUnexpected } from '../system/unexpected';

/** With `nice`, because the agent's service has a higher priority than Docker. */
const UNATTENDED = ['nice', 'env', 'DEBIAN_FRONTEND=noninteractive', 'APT_LISTCHANGES_FRONTEND=none', 'LC_ALL=C'];
const APT_GET = [
  ...UNATTENDED,
  'apt-get',
  '-qy',
  '--no-install-recommends',
  // Without confold, dpkg asks about a file that was changed on the node, and fails.
  ...['DPkg::Options::=--force-confold', 'DPkg::Lock::Timeout=300', 'APT::Keep-Downloaded-Packages=false'].flatMap(
    (option) => ['-o', option],
  ),
];

async function read(command: readonly string[]): Promise<{ code: number; lines: string[] }> {
  const lines: string[] = [];
  return { code: await runProgram(command, { onLine: (line) => void lines.push(line) }), lines };
}

/** @throws Error with apt's first complaint */
export async function aptGet(...words: string[]): Promise<string[]> {
  const { code, lines } = await read([...APT_GET, ...words]);
  if (code === 0) return lines;
  const reason = lines.find((line) => line.startsWith('E: '))?.slice(3) ?? lines.at(-1) ?? `exit code ${code}`;
  const [broken] = lines.flatMap((line) => /^dpkg: error processing (?:package|archive) (\S+)/.exec(line)?.[1] ?? []);
  throw new Error(`apt failed: ${broken === undefined ? reason.slice(0, 300) : `${broken} can't be installed`}`);
}

/** The entries of a list in apt's settings. */
export async function readAptList(name: string): Promise<string[]> {
  const { lines } = await read(['apt-config', 'dump', '--no-empty', '--format', 'entry %v%n', name]);
  return lines.flatMap((line) => /^entry (.+)/.exec(line)?.[1] ?? []);
}

/** Without the option, a mirror that does not answer is only a warning. */
export const readPackageLists = (): Promise<unknown> => aptGet('update', '--error-on=any');

/** The name `stable` moves on to each new Debian, whose packages would break the node. @throws Error */
export async function refuseNextDebian(): Promise<void> {
  const sources = await aptGet('indextargets', '--format', '$(RELEASE) $(CODENAME)', 'Origin: Debian');
  if (sources.some((line) => /^stable\S* (?!trixie)/.test(line)))
    throw new Error("apt's sources lead to a later Debian than 13. Replace stable with trixie in /etc/apt");
}

/** Finishes an install that a loss of power has cut off. If that fails, the next install tells why. */
export const finishInstalls = (): Promise<unknown> =>
  runProgram([...UNATTENDED, 'dpkg', '--force-confold', '--configure', '-a']);

const installs = pLimit(1);

/** Prepares apt, and runs `install`. Installs take turns, because apt waits only for dpkg's lock, not for that of its downloads. */
export const withApt = (install: () => Promise<unknown>): Promise<void> =>
  installs(async () => {
    await finishInstalls();
    // The node's existing package lists may be good enough.
    await readPackageLists().catch(reportIfUnexpected);
    await refuseNextDebian();
    await install();
  });

const additions = new Map<string, Promise<void>>();

/** A package's program exists before the package is configured. */
export const isBeingAdded = (name: string): boolean => additions.has(name);

/** Installs the package unless its program exists, or waits for the install that has begun. Changes no package that the node has. */
export async function addPackage(name: string, hasProgram: boolean, helpers: readonly string[] = []): Promise<void> {
  if (!hasProgram && !isBeingAdded(name)) {
    const adding = withApt(() => aptGet('install', '--no-upgrade', '--no-remove', name, ...helpers));
    additions.set(
      name,
      adding.finally(() => additions.delete(name)),
    );
  }
  await additions.get(name);
}

/** The packages that the command would install, configure or remove. */
export async function simulate(...words: string[]): Promise<string[]> {
  const lines = await aptGet('--simulate', ...words);
  return [...new Set(lines.flatMap((line) => /^(?:Inst|Conf|Remv) ([^\s:]+)/.exec(line)?.[1] ?? []))];
}

export async function findAbsent(packages: readonly string[]): Promise<string[]> {
  const { lines } = await read(['dpkg-query', '--show', '--showformat=${Package} ${db:Status-Status}\n', ...packages]);
  // A package that is being upgraded is in one of the other states.
  const isThere = (name: string): boolean =>
    lines.some((line) => line.startsWith(`${name} `) && !/ (not-installed|config-files)$/.test(line));
  return packages.filter((name) => !isThere(name));
}

let known = { changedAt: NaN, missing: [] as string[] };

/** Asks dpkg only if its database has changed. */
export async function findMissingPackages(): Promise<string[]> {
  const changedAt = (await stat('/var/lib/dpkg/status')).mtimeMs;
  if (changedAt !== known.changedAt) known = { changedAt, missing: await findAbsent(NODE_PACKAGES) };
  return known.missing;
}

/** For a node that an earlier version has set up. */
export async function addMissingPackages(): Promise<void> {
  const missing = await findMissingPackages();
  if (missing.length === 0) return;
  await withApt(() => aptGet('install', ...missing)).catch((error: unknown) => {
    throw new Error(`The node lacks ${joinNames(missing)}, and ${(error as Error).message}.`);
  });
}
