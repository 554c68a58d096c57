import path from 'node:path';
import * as v from 'valibot';
import { invalidInput } from '../core/model/errors';
import { joinNames } from '../core/model/format';
import { consentOf, DISMISS_OPTION, optionsOf, type Consent } from '../core/model/gate';

/** Every command accepts them, because many change an app or take nodes down on the way. */
const OF_CONSENT = [...optionsOf('api'), DISMISS_OPTION];

type Schema<Output> = v.GenericSchema<unknown, Output>;

// The message of an argument's schema ends the sentence "… must be". These are functions, so that the tree's bundle leaves Valibot out.
const text = (): Schema<string> => v.message(v.pipe(v.string(), v.regex(/\S/)), 'a non-empty string');

const flag = (): Schema<boolean> => v.boolean('true or false');

const integer = (min: number, max: number): Schema<number> =>
  v.message(v.pipe(v.number(), v.integer(), v.minValue(min), v.maxValue(max)), `an integer from ${min} to ${max}`);

const oneOf = <T extends string>(allowed: readonly T[]): Schema<T> =>
  v.picklist(allowed, `one of ${allowed.join(', ')}`);

const absolutePath = (): Schema<string> =>
  v.pipe(
    text(),
    v.check((value) => path.isAbsolute(value), 'an absolute path'),
  );

/** Valibot's objects would accept a list, and leave out a key such as "constructor". */
export const anyObject = (): Schema<object> =>
  v.custom<object>((value) => typeof value === 'object' && value !== null && !Array.isArray(value));

/** An object that has at least one key. */
export const objectOf = <T>(item: Schema<T>): Schema<Record<string, T>> =>
  v.pipe(
    anyObject(),
    v.transform((value): unknown => Object.entries(value)),
    v.array(v.tuple([v.string(), item])),
    v.nonEmpty(),
    v.transform((entries) => Object.fromEntries(entries)),
  );

/** `describe` makes a sentence of the schema's message. @throws ClusterError invalidInput */
export function parse<T>(schema: Schema<T>, value: unknown, describe = (message: string) => message): T {
  const result = v.safeParse(schema, value, { abortEarly: true });
  if (result.success) return result.output;
  throw invalidInput(describe(result.issues[0].message));
}

/**
 * The argument object of a command that an API caller calls. Invalid arguments throw immediately; the user is never asked.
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

  /** The fallback also takes the place of null. */
  read<T>(name: string, schema: Schema<T>, fallback?: T): T {
    const value = fallback === undefined ? this.values[name] : (this.values[name] ?? fallback);
    return parse(schema, value, (expected) => `"${name}" must be ${expected}${describeActual(value)}.`);
  }

  /** The error leaves out the value, because errors are logged. */
  readSecret<T>(name: string, schema: Schema<T>): T {
    return parse(schema, this.values[name], (expected) => `"${name}" must be ${expected}.`);
  }

  /** Checks which arguments come together. The schema's messages are whole sentences. */
  check(schema: v.GenericSchema): void {
    parse(schema, this.values);
  }

  string(name: string, fallback?: string): string {
    return this.read(name, text(), fallback);
  }

  secret(name: string): string {
    return this.readSecret(name, v.message(v.pipe(v.string(), v.nonEmpty()), 'a non-empty string'));
  }

  strings(name: string): string[] {
    return this.read(name, v.message(v.array(v.string()), 'a list of strings'));
  }

  absolutePath(name: string): string {
    return this.read(name, absolutePath());
  }

  integer(name: string, { min, max, fallback }: { min: number; max: number; fallback: number }): number {
    return this.read(name, integer(min, max), fallback);
  }

  boolean(name: string, fallback: boolean): boolean {
    return this.read(name, flag(), fallback);
  }

  oneOf<T extends string>(name: string, allowed: readonly T[], fallback: T): T {
    return this.read(name, oneOf(allowed), fallback);
  }

  /** Required for commands that cost money or delete something. */
  confirmed(action: string): void {
    if (this.values['confirmed'] !== true) {
      throw invalidInput(`${action} needs "confirmed": true, because calls from scripts show no confirmation dialog.`);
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
}

const describeActual = (value: unknown): string =>
  value === undefined ? ', but is missing' : `, not ${JSON.stringify(value)}`;

export function readArguments(value: unknown): Arguments {
  const describe = (): string => `The argument of a command must be an object, not ${JSON.stringify(value)}.`;
  return new Arguments({ ...parse(anyObject(), value, describe) });
}
