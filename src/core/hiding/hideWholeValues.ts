/**
 * Hides values in a drafted file, which has to stay usable. A draft is made only from what a clone of the repository shows, and the
 * rules for output would take words such as "production", or the key of an app, out of it.
 */
import { isSecretName } from '../model/buildValues';
import { HIDDEN, Redactor } from '../model/redact';
import type { NamedValue } from './hideValues';

/** A value of this length counts as a secret under any name. */
const LONG = 16;
/** A password such as "postgres", "node" or 80 is a word of the drafts too. */
const ORDINARY = /^(?:[a-z]{4,8}|.{0,3})$/s;
const PASSWORD_IN_URL = /:\/\/[^\s:/@]{0,100}:([^\s/@]{1,300})@/;

function secretsIn([name, value]: NamedValue): string[] {
  const password = PASSWORD_IN_URL.exec(value)?.[1] ?? [];
  return [isSecretName(name) || value.length >= LONG ? value : [], password].flat();
}

export function hideWholeValues(text: string, values: readonly NamedValue[]): string {
  const forms = new Set(values.flatMap(secretsIn).flatMap((secret) => [secret, JSON.stringify(secret).slice(1, -1)]));
  const longestFirst = [...forms].filter((form) => !ORDINARY.test(form)).sort((a, b) => b.length - a.length);
  return new Redactor().redact(longestFirst.reduce((rest, secret) => rest.replaceAll(secret, HIDDEN), text));
}
