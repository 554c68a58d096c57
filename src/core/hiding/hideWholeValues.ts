/**
 * Hides values in a drafted file, which has to stay usable. A draft is made only from what a clone of the repository shows, and the
 * rules for output would take words such as "production", or the key of an app, out of it.
 */
import { HIDDEN, hiderOf, withJsonForm } from './mask';
import { Redactor } from './redact';
import type { EnvVariable } from './hideValues';
import { passwordsInUrl } from './passwordsInUrl';
import { showsSecret } from './showsSecret';

/** A value of this length counts as a secret under any name. */
const LONG = 16;
/** A password such as "postgres", "node" or 80 is a word of the drafts too, so it is hidden only after its name. */
const ORDINARY = /^(?:[a-z]{4,8}|.{0,3})$/s;

const secretsIn = ([name, value]: EnvVariable): string[] => [
  ...(showsSecret([name, value]) || value.length >= LONG ? [value] : []),
  ...passwordsInUrl(value),
];

const entryOf = (name: string, value: string): string => `${JSON.stringify(name)}: ${JSON.stringify(value)}`;

export function hideWholeValues(text: string, values: readonly EnvVariable[]): string {
  const forms = values.flatMap(secretsIn).flatMap(withJsonForm);
  const hideForms = hiderOf(forms.filter((form) => !ORDINARY.test(form)));
  const withoutEntries = values
    .filter((each) => each[1] !== '' && showsSecret(each))
    .reduce((rest, [name, value]) => rest.replaceAll(entryOf(name, value), () => entryOf(name, HIDDEN)), text);
  return new Redactor().redact(hideForms(withoutEntries));
}
