import { age } from './words';

/** Data younger than this counts as current, because a few polls may be pending. */
const FRESH_MS = 45_000;

/** `3 min ago`. Undefined if the data is current, or was never received. */
export function lastSeen(thing: { readonly seenAt?: number }, now = Date.now()): string | undefined {
  if (thing.seenAt === undefined || now - thing.seenAt < FRESH_MS) {
    return undefined;
  }
  return `${age(now - thing.seenAt)} ago`;
}
