import type { NodeConnection } from '../../../core/ports/nodeConnection';

/** Since when a unit is active, by the clock of its node. systemd knows the moment exactly, while fleet reports it seconds later. */
export async function readUnitStart(
  node: NodeConnection,
  unit: string,
  signal: AbortSignal,
): Promise<number | undefined> {
  const { stdout } = await node.exec(['systemctl', 'show', unit, '-p', 'ActiveEnterTimestamp'], { signal });
  return parseStartTime(stdout);
}

/** `ActiveEnterTimestamp=Mon 2016-12-21 08:43:56 UTC`. Undefined for other time zones, whose names are ambiguous. */
export function parseStartTime(property: string): number | undefined {
  const [, day, time] = /=\w{3} (\d{4}-\d\d-\d\d) (\d\d:\d\d:\d\d) UTC\s*$/.exec(property) ?? [];
  return day === undefined || time === undefined ? undefined : Date.parse(`${day}T${time}Z`);
}
