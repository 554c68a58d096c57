import { invalidInput } from '../../core/model/errors';

/** Checks values that become part of an address, because the library does not escape them. */

/** Escapes one segment of a path. Refuses empty text, `.` and `..`, which would lead to another resource. */
export function segment(text: string): string {
  if (text === '' || text === '.' || text === '..') {
    throw invalidInput(`Invalid DigitalOcean name: "${text}".`);
  }
  // Tags contain ":", which needs no escaping; other clients of the API send it unescaped too.
  return encodeURIComponent(text).replaceAll('%3A', ':');
}

export function checkId(id: number): number {
  if (!Number.isSafeInteger(id) || id <= 0) {
    throw invalidInput(`Invalid DigitalOcean id: ${id}.`);
  }
  return id;
}

/** Refuses an empty tag, which would mean "every droplet in the account". */
export function checkedTag(tag: string): string {
  if (!/^[\w:-]{1,255}$/.test(tag)) {
    throw invalidInput(`Invalid tag "${tag}". Use at most 255 letters, digits, ":", "-" and "_".`);
  }
  return tag;
}
