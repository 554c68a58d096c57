import { HIDDEN, hiderOf } from './mask';
import { providersWithToken, tokenRulesOf } from '../model/machines/providers';

/** Patterns of secrets. */
const PATTERNS: readonly (readonly [RegExp, string])[] = [
  [/\bbearer\s+[\w.~+/=-]{8,}/gi, `Bearer ${HIDDEN}`],
  [/-----BEGIN [A-Z ]*PRIVATE KEY-----[\s\S]*?(?:-----END [A-Z ]*PRIVATE KEY-----|$)/g, HIDDEN],
  // The same in base64, as a platform may store and print it: it begins with "-----BEGIN".
  [/LS0tLS1CRUdJT[A-Za-z0-9+/=]*/g, HIDDEN],
  // The token with which a node joins Docker's cluster.
  [/\bSWMTKN-[\w-]+/g, HIDDEN],
  // The password of an app's database, alone or in a URL.
  [/(?<![0-9a-z])[0-9a-f]{48}(?![0-9a-z])/g, HIDDEN],
  // A discovery URL ends in 32 hex digits, or in a UUID for a private discovery service.
  [/(https?:\/\/[^\s"'<>]*\/)[0-9a-f]{32}(?![0-9a-f])/g, `$1${HIDDEN}`],
  [/(\/registry\/)[0-9a-f-]{32,36}/g, `$1${HIDDEN}`],
];

/** Shorter secrets would hide ordinary words. */
const MIN_SECRET_LENGTH = 6;

/** Removes secrets from text: known patterns, and secrets that were added at run time. */
export class Redactor {
  readonly #exact = new Set<string>();

  /** Hides this text, each of its lines, and its base64 and URL-encoded forms. */
  add(secret: string): void {
    for (const form of [
      secret,
      ...secret.split(/\r?\n/),
      Buffer.from(secret).toString('base64'),
      encodeURIComponent(secret),
    ]) {
      if (form.trim().length >= MIN_SECRET_LENGTH && !form.startsWith('-----')) {
        this.#exact.add(form);
      }
    }
  }

  redact(text: string): string {
    let clean = text;
    for (const provider of providersWithToken()) {
      const { pattern } = tokenRulesOf({ provider });
      if (pattern !== undefined) clean = clean.replace(pattern, HIDDEN);
    }
    for (const [pattern, replacement] of PATTERNS) {
      clean = clean.replace(pattern, replacement);
    }
    return hiderOf(this.#exact)(clean);
  }
}

/** Adds a secret to the redactor and returns it. */
export function rememberSecret<T extends string | undefined>(redactor: Redactor, secret: T): T {
  if (secret !== undefined) {
    redactor.add(secret);
  }
  return secret;
}
