/** What all hiders share. */

/** Scripts and the stored logs of running clusters have this text, so it never changes. */
export const HIDDEN = '[hidden]';

export type Hide = (text: string) => string;

/** A secret as it is, and as it stands in a string of JSON. */
export const withJsonForm = (secret: string): string[] => [secret, JSON.stringify(secret).slice(1, -1)];

/** The longest form goes first, because hiding a part of it would leave the rest readable. */
export function hiderOf(
  forms: Iterable<string>,
  hideForm = (text: string, form: string): string => text.replaceAll(form, HIDDEN),
): Hide {
  const longestFirst = [...new Set(forms)].sort((a, b) => b.length - a.length);
  return (text) => longestFirst.reduce((rest, form) => hideForm(rest, form), text);
}
