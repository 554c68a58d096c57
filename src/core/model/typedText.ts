/** Soft hyphens, zero-width characters and direction marks, which copied text may contain. */
const INVISIBLE = /[\u00ad\u200b-\u200f\u202a-\u202e\u2060-\u2064\ufeff]/g;
const QUOTED = /^(?:"([^"]*)"|'([^']*)'|`([^`]*)`|“([^”]*)”|‘([^’]*)’)$/;

/** Removes surrounding spaces and quotes and all invisible characters from typed or pasted text. */
export function cleanText(given: string): string {
  const text = given.replaceAll(INVISIBLE, '').trim();
  const quoted = QUOTED.exec(text);
  return quoted === null ? text : quoted.slice(1).join('').trim();
}
