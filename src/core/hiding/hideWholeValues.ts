/**
 * Hides values in a drafted file, which has to stay usable. A draft is made only from what a clone of the repository shows, and the
 * rules for output would take words such as "production", or the key of an app, out of it.
 */
import { isSecretName } from '../model/buildValues';
import { HIDDEN, Redactor } from '../model/redact';
import type { NamedValue } from './hideValues';

/** A value of this length counts as a secret under any name. */
const LONG = 16;
const SHORTEST = 4;
const PASSWORD_IN_URL = /:\/\/[^\s:/@]{0,100}:([^\s/@]{1,300})@/;
const OF_A_NAME = /[\w.-]/;

function secretsIn([name, value]: NamedValue): string[] {
  const password = PASSWORD_IN_URL.exec(value)?.[1] ?? [];
  return [isSecretName(name) || value.length >= LONG ? value : [], password].flat();
}

/** A short secret such as "password" is left alone inside a longer name, such as that of a reference. */
const hideOne = (text: string, secret: string): string =>
  text.replaceAll(secret, (found, at: number) =>
    found.length < LONG && OF_A_NAME.test(text.charAt(at - 1) + text.charAt(at + found.length)) ? found : HIDDEN,
  );

export function hideWholeValues(text: string, values: readonly NamedValue[]): string {
  const forms = new Set(values.flatMap(secretsIn).flatMap((secret) => [secret, JSON.stringify(secret).slice(1, -1)]));
  const longestFirst = [...forms].filter(({ length }) => length >= SHORTEST).sort((a, b) => b.length - a.length);
  return new Redactor().redact(longestFirst.reduce(hideOne, text));
}
