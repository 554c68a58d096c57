/** A configuration value may refer to a database of its app, as in `${{database.host}}` or `${{database.cache.host}}`, or to its Redis. */
import { additionalNameProblem } from '../../core/model/data/databaseNames';

export const FIELDS = ['host', 'port', 'name', 'user', 'password', 'url'] as const;

/** No database has such a name. */
export const OF_REDIS = ':redis';

export interface Reference {
  /** The name of an additional database, empty for the app's own, or `OF_REDIS`. */
  readonly name: string;
  readonly field: (typeof FIELDS)[number];
}

/** It also matches misspelt references, so that they are refused instead of reaching the app as text. */
const MARK = /(?<!\$)(\$+)(\{\{\s*(?:database|redis)(?![\w-])[^{}$]*(?:\}\})?)/gi;

/** Whether the value has a reference, or the escaped text of one. */
export const isTemplate = (value: string): boolean => value.search(MARK) >= 0;

/** The template that stands for this text, and has no reference. */
export const escapeReferences = (text: string): string => text.replaceAll(MARK, '$1$1$2');

function parse(braces: string): Reference | undefined {
  const ofRedis = FIELDS.find((each) => each !== 'name' && each === /^\{\{\s*redis\.(\w+)\s*\}\}$/.exec(braces)?.[1]);
  if (ofRedis !== undefined) return { name: OF_REDIS, field: ofRedis };
  const [, name = '', word] = /^\{\{\s*database\.(?:(\w+)\.)?(\w+)\s*\}\}$/.exec(braces) ?? [];
  const field = FIELDS.find((each) => each === word);
  return field === undefined || (name !== '' && additionalNameProblem(name) !== undefined)
    ? undefined
    : { name, field };
}

/** Before `{{database` or `{{redis`, two dollar signs stand for one, and a single one begins a reference. `fill` gets undefined for a misspelt one. */
export const fillTemplate = (value: string, fill: (reference: Reference | undefined) => string): string =>
  value.replaceAll(
    MARK,
    (_, dollars: string, braces: string) =>
      '$'.repeat(Math.floor(dollars.length / 2)) + (dollars.length % 2 === 0 ? braces : fill(parse(braces))),
  );

export function referencesIn(value: string): (Reference | undefined)[] {
  const found: (Reference | undefined)[] = [];
  fillTemplate(value, (reference) => {
    found.push(reference);
    return '';
  });
  return found;
}
