/**
 * fleet accepts some units that it then can't read back. Such a unit disappears from every list, and only deleting its key in
 * etcd helps. So units are checked before they are sent.
 */
import { invalidInput } from '../../../core/model/errors';
import type { DesiredState, UnitOption } from '../model/units';

const NAME = /^[A-Za-z0-9:_.@\\-]{1,255}$/;
const SUFFIXES = ['service', 'socket', 'timer', 'path', 'device', 'mount', 'automount'];
const STATES: readonly string[] = ['inactive', 'loaded', 'launched'] satisfies DesiredState[];
/** The maximum line length of fleet's parser for unit files (go-systemd, unit/deserialize.go). */
const MAX_LINE_BYTES = 2048;

export function checkUnitName(name: string): void {
  const dot = name.lastIndexOf('.');
  if (!NAME.test(name) || dot < 1 || !SUFFIXES.includes(name.slice(dot + 1))) {
    throw invalidInput(`fleet does not accept the unit name "${name.slice(0, 80)}".`);
  }
}

export function checkDesiredState(name: string, state: string): void {
  if (!STATES.includes(state)) {
    throw invalidInput(`Invalid state "${state.slice(0, 40)}" for ${name}. Use inactive, loaded or launched.`);
  }
}

/** A line break in a value would add further options, and a backslash at its end would join the next line. */
export function checkOptions(name: string, options: readonly UnitOption[]): void {
  if (options.length === 0) {
    throw invalidInput(`The unit ${name} is empty.`);
  }
  for (const { section, name: option, value } of options) {
    if (!/^[A-Za-z0-9-]+$/.test(section) || !/^[A-Za-z0-9-]+$/.test(option)) {
      throw invalidInput(`${name} has an option with an invalid name.`);
    }
    if (/[\r\n\0]/.test(value) || value.endsWith('\\')) {
      throw invalidInput(`The option ${option} of ${name} must be a single line.`);
    }
    if (Buffer.byteLength(`${option}=${value}`) > MAX_LINE_BYTES) {
      throw invalidInput(`The option ${option} of ${name} is longer than fleet's limit of ${MAX_LINE_BYTES} bytes.`);
    }
  }
}

/** fleet returns the parsed text of a unit, without spaces around values. */
export function haveSameContents(a: readonly UnitOption[], b: readonly UnitOption[]): boolean {
  return (
    a.length === b.length &&
    a.every(({ section, name, value }, i) => {
      const other = b[i];
      return section === other?.section && name === other.name && value.trim() === other.value.trim();
    })
  );
}
