import { HIDDEN } from './mask';

/** A part of a path that is this long is hidden, whatever it looks like. */
const LONG = 20;
/** A shorter one is neither hard to guess nor easy to tell from a word. */
const SHORT = 8;

/** Random letters and digits are mixed, or have capitals side by side. Words and numbers stay. */
export const isToken = (part: string): boolean =>
  part.length >= LONG || (part.length >= SHORT && /[a-z]/i.test(part) && /\d|[A-Z]{2}/.test(part));

/** The link of a failed request, such as one that resets a password, is probably still valid. */
export const hideTokens = (path: string): string =>
  path
    .split('/')
    .map((part) => (isToken(part) ? HIDDEN : part))
    .join('/');
