import { MB } from './measures';

export const MAX_NAMES = 10;

/** For every list of names that can be long: `a, b, c and 10 more`. `max` is for places with less room than a message. */
export function joinNames(names: readonly string[], max = MAX_NAMES): string {
  const more = names.length - max;
  return more > 0 ? `${names.slice(0, max).join(', ')} and ${more} more` : names.join(', ');
}

/** `42 s`, `2 min 10 s`. */
export function formatDuration(ms: number): string {
  const total = Math.round(ms / 1000);
  if (total < 90) return `${total} s`;
  const rest = total % 60;
  return `${Math.floor(total / 60)} min${rest === 0 ? '' : ` ${rest} s`}`;
}

export const capitalize = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

/** `42 s`, `5 min`, `3 h`, `12 days`. */
export function formatAge(milliseconds: number): string {
  const seconds = Math.max(0, Math.round(milliseconds / 1000));
  if (seconds < 90) {
    return `${seconds} s`;
  }
  const minutes = Math.round(seconds / 60);
  if (minutes < 90) {
    return `${minutes} min`;
  }
  const hours = Math.round(minutes / 60);
  return hours < 48 ? `${hours} h` : `${Math.round(hours / 24)} days`;
}

/** From 1,000 to 1,023 of the smaller unit count as one. */
const toThreeDigits = (amount: number): number => Number(Math.max(1, amount).toPrecision(3));

/** Three digits at most: `12 kB`, `8 MB`, `1.25 GB`, `186 GB`. Not for a setting that users type in megabytes. */
export function formatSize(bytes: number): string {
  const kilobytes = Math.ceil(bytes / 1024);
  if (kilobytes > 0 && kilobytes < 1000) return `${kilobytes} kB`;
  const megabytes = Math.ceil(bytes / MB);
  if (megabytes < 1000) return `${megabytes} MB`;
  const gigabytes = megabytes / 1024;
  return Math.round(gigabytes) < 1000 ? `${toThreeDigits(gigabytes)} GB` : `${toThreeDigits(gigabytes / 1024)} TB`;
}

export const formatMb = (megabytes: number): string => formatSize(megabytes * MB);

/** Soft hyphens, zero-width characters and direction marks, which copied text may contain. */
const INVISIBLE = /[\u00ad\u200b-\u200f\u202a-\u202e\u2060-\u2064\ufeff]/g;
const QUOTED = /^(?:"([^"]*)"|'([^']*)'|`([^`]*)`|“([^”]*)”|‘([^’]*)’)$/;

/** Removes surrounding spaces and quotes and all invisible characters from typed or pasted text. */
export function cleanText(given: string): string {
  const text = given.replaceAll(INVISIBLE, '').trim();
  const quoted = QUOTED.exec(text);
  return quoted === null ? text : quoted.slice(1).join('').trim();
}
