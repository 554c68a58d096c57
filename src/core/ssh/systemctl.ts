import { splitLines } from '../parse/lines';
import { badReply } from '../parse/reply';
import type { NodeConnection } from '../ports/nodeConnection';
import { runCommand, writeFile } from './command';

const asRoot = (...args: string[]): string[] => ['sudo', 'systemctl', ...args];

/** The arguments of systemctl. `start` and `restart` don't wait: a unit may take minutes to start. */
export const systemctl = {
  start: (...units: string[]) => asRoot('start', '--no-block', ...units),
  startAndWait: (unit: string) => asRoot('start', unit),
  restart: (unit: string) => asRoot('restart', '--no-block', unit),
  restartAndWait: (unit: string) => asRoot('restart', unit),
  stop: (unit: string) => asRoot('stop', unit),
  daemonReload: () => asRoot('daemon-reload'),
  resetFailed: (unit: string) => asRoot('reset-failed', unit),
  isFailed: (unit: string) => ['systemctl', 'is-failed', '-q', unit],
  show: (units: readonly string[], properties: readonly string[]) => [
    'systemctl',
    'show',
    ...units,
    ...properties.flatMap((property) => ['-p', property]),
  ],
  /** Starts a transient unit. */
  run: (name: string, ...args: string[]) => ['sudo', 'systemd-run', `--unit=${name}`, ...args],
};

/** What `systemctl show` prints about one unit. */
export const parseProperties = (text: string): Partial<Record<string, string>> =>
  Object.fromEntries(splitLines(text).map((line) => [line.replace(/=.*$/, ''), line.replace(/^[^=]*=/, '')]));

/** Such as `active` or `failed`. Empty if systemd does not answer. */
export async function activeState(node: NodeConnection, unit: string, signal: AbortSignal): Promise<string> {
  const { stdout } = await node.exec(systemctl.show([unit], ['ActiveState']), { signal });
  return parseProperties(stdout)['ActiveState'] ?? '';
}

/** Also true while the unit starts or stops, because its name and its files are in use then. */
export const isRunning = async (node: NodeConnection, unit: string, signal: AbortSignal): Promise<boolean> =>
  ['active', 'activating', 'deactivating', 'reloading'].includes(await activeState(node, unit, signal));

export async function writeDropIn(
  node: NodeConnection,
  file: string,
  text: string,
  signal: AbortSignal,
): Promise<void> {
  await writeFile(node, file, text, signal);
  await runCommand(node, systemctl.daemonReload(), { signal });
}

/** Since when a unit is active, by the clock of its node. systemd knows the moment exactly. */
export const readUnitStart = async (
  node: NodeConnection,
  unit: string,
  signal: AbortSignal,
): Promise<number | undefined> =>
  parseStartTime((await node.exec(systemctl.show([unit], ['ActiveEnterTimestamp']), { signal })).stdout);

/** `ActiveEnterTimestamp=Mon 2016-12-21 08:43:56 UTC`. Undefined for other time zones, whose names are ambiguous. */
export function parseStartTime(property: string): number | undefined {
  const [, day, time] = /=\w{3} (\d{4}-\d\d-\d\d) (\d\d:\d\d:\d\d) UTC\s*$/.exec(property) ?? [];
  return day === undefined || time === undefined ? undefined : Date.parse(`${day}T${time}Z`);
}

const UP_TIMES_MS = 10_000;

/** How long units have been active, in milliseconds by name. systemd of 2016 does not count restarts. */
export async function readUpTimes(
  node: NodeConnection,
  units: readonly string[],
  signal: AbortSignal,
): Promise<Map<string, number>> {
  const limits = { signal, timeoutMs: UP_TIMES_MS };
  const shown = await node.exec(systemctl.show(units, ['Id', 'ActiveState', 'ActiveEnterTimestampMonotonic']), limits);
  const seconds = Number.parseFloat((await node.exec(['cat', '/proc/uptime'], limits)).stdout);
  if (Number.isNaN(seconds)) throw badReply('/proc/uptime', 'it does not begin with a number');
  const upTimes = new Map<string, number>();
  for (const { Id, ActiveState, ActiveEnterTimestampMonotonic } of shown.stdout.split(/\n\s*\n/).map(parseProperties)) {
    const enteredMs = Number(ActiveEnterTimestampMonotonic) / 1_000;
    if (Id !== undefined && ActiveState === 'active' && enteredMs > 0)
      upTimes.set(Id, Math.max(0, seconds * 1_000 - enteredMs));
  }
  return upTimes;
}
