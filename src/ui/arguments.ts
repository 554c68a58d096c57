import path from 'node:path';
import { invalidInput } from '../core/model/errors';
import { joinNames } from '../core/model/format';
import { consentOf, DISMISS_OPTION, optionsOf, type Consent } from '../core/model/gate';

/** Every command accepts them, because many change an app or take nodes down on the way. */
const OF_CONSENT = [...optionsOf('api'), DISMISS_OPTION];

/**
 * The argument object of a command that a program calls. Invalid arguments throw immediately; the user is never asked.
 */
export class Arguments {
  constructor(private readonly values: Readonly<Record<string, unknown>>) {}

  /** Rejects unknown names: a misspelled argument would silently use its default. */
  allow(...names: string[]): this {
    const unknown = Object.keys(this.values).filter((name) => !names.includes(name) && !OF_CONSENT.includes(name));
    if (unknown.length > 0) {
      throw invalidInput(`Unknown argument ${joinNames(unknown)}. Valid arguments: ${names.join(', ') || 'none'}.`);
    }
    return this;
  }

  has(name: string): boolean {
    return this.values[name] !== undefined;
  }

  isNumber(name: string): boolean {
    return typeof this.values[name] === 'number';
  }

  /** The unchecked value; the caller validates it. */
  value(name: string): unknown {
    return this.values[name];
  }

  string(name: string, fallback?: string): string {
    const value = this.values[name] ?? fallback;
    if (typeof value !== 'string' || value.trim() === '') {
      throw invalidInput(`"${name}" must be a non-empty string${this.#describeActual(value)}.`);
    }
    return value;
  }

  /** The error leaves out the value, because errors are logged. */
  secret(name: string): string {
    const value = this.values[name];
    if (typeof value !== 'string' || value === '') throw invalidInput(`"${name}" must be a non-empty string.`);
    return value;
  }

  strings(name: string): string[] {
    const value = this.values[name];
    if (!Array.isArray(value) || !value.every((each) => typeof each === 'string')) {
      throw invalidInput(`"${name}" must be a list of strings${this.#describeActual(value)}.`);
    }
    return value;
  }

  absolutePath(name: string): string {
    const value = this.string(name);
    if (!path.isAbsolute(value))
      throw invalidInput(`"${name}" must be an absolute path${this.#describeActual(value)}.`);
    return value;
  }

  integer(name: string, limits: { min: number; max: number; fallback: number }): number {
    const value = this.values[name] ?? limits.fallback;
    if (typeof value !== 'number' || !Number.isInteger(value) || value < limits.min || value > limits.max) {
      throw invalidInput(
        `"${name}" must be an integer from ${limits.min} to ${limits.max}${this.#describeActual(value)}.`,
      );
    }
    return value;
  }

  boolean(name: string, fallback: boolean): boolean {
    const value = this.values[name] ?? fallback;
    if (typeof value !== 'boolean') {
      throw invalidInput(`"${name}" must be true or false${this.#describeActual(value)}.`);
    }
    return value;
  }

  oneOf<T extends string>(name: string, allowed: readonly T[], fallback: T): T {
    const value = this.values[name] ?? fallback;
    const found = allowed.find((each) => each === value);
    if (found === undefined) {
      throw invalidInput(`"${name}" must be one of ${allowed.join(', ')}${this.#describeActual(value)}.`);
    }
    return found;
  }

  /** Required for commands that cost money or delete something. */
  confirmed(action: string): void {
    if (this.values['confirmed'] !== true) {
      throw invalidInput(`${action} needs "confirmed": true, because calls from programs show no confirmation dialog.`);
    }
  }

  /** What the caller allows the gate. */
  consent(): Consent {
    const dismiss = this.has(DISMISS_OPTION) ? [this.string(DISMISS_OPTION)] : [];
    const has = (option: string): boolean => {
      const [name = '', value] = option.split('=');
      return value === undefined ? this.boolean(name, false) : this.values[name] === value;
    };
    return consentOf('api', has, dismiss);
  }

  #describeActual(value: unknown): string {
    return value === undefined ? ', but is missing' : `, not ${JSON.stringify(value)}`;
  }
}

export function readArguments(value: unknown): Arguments {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    throw invalidInput(`The argument of a command must be an object, not ${JSON.stringify(value)}.`);
  }
  return new Arguments({ ...value });
}
