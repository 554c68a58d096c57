/** Chooses how a restored database sorts, and fits the dump's collations to the nodes. */
import * as v from 'valibot';
import { blankOut } from '../../../core/deploy/sql/lexer';
import { collationLike, DEFAULT_COLLATION, type Collation } from '../collation';
import { quoteText, readRows, type SqlOptions } from '../sql';
import { call } from './helper';
import { decode, FULL_NAME, literal, NAME, partsOf, starting } from './names';

export const CREATING_DATABASE = starting(`CREATE DATABASE ${NAME}`);
const OPTION = /\b(\w+)\s*(?:=\s*)?((?:'[^']*')+)|\b((?:locale_)?provider)\s*(?:=\s*)?(\w+)/gi;

type Options = Readonly<Partial<Record<string, string>>>;

const optionsOf = (text: string): Options =>
  Object.fromEntries(
    [...text.matchAll(OPTION)].map(([, name, quoted, provider = '', word]) => [
      (name ?? provider).toLowerCase(),
      word ??
        decode(quoted ?? '')
          .slice(1, -1)
          .replaceAll("''", "'"),
    ]),
  );

/** The locale that the options of CREATE DATABASE or CREATE COLLATION name, and what sorts like it here. */
function readOptions(options: Options): { name?: string | undefined; collation?: Collation | undefined } {
  const provider = (options['locale_provider'] ?? options['provider'] ?? 'libc').toLowerCase();
  const name = options[provider === 'libc' ? 'lc_collate' : `${provider}_locale`] ?? options['locale'];
  if (name === undefined) return {};
  if (provider === 'icu') return { name, collation: { provider, locale: name, rules: options['icu_rules'] } };
  return { name, collation: collationLike(name, provider === 'libc' ? options['lc_ctype'] : name) };
}

const OF_DATABASE = `SELECT jsonb_strip_nulls(jsonb_build_object('lc_collate', datcollate, 'lc_ctype', datctype, 'locale', datlocale,
  'provider', CASE datlocprovider WHEN 'i' THEN 'icu' WHEN 'b' THEN 'builtin' END, 'icu_rules', daticurules)) AS options FROM pg_database`;

/** As the dump's CREATE DATABASE says, or else as the database `replaced` does. */
export async function chooseCollation(
  statement: string,
  replaced: string,
  notes: Set<string>,
  place: SqlOptions,
): Promise<Collation> {
  const { name, collation } = readOptions(optionsOf(statement.replace(CREATING_DATABASE, '')));
  if (collation !== undefined) return collation;
  const row = v.object({ options: v.record(v.string(), v.string()) });
  const [{ options } = { options: undefined }] = await readRows(
    row,
    `${OF_DATABASE} WHERE datname = ${quoteText(replaced)}`,
    place,
  );
  if (name !== undefined)
    notes.add(
      `The dump's locale ${JSON.stringify(name.slice(0, 60))} is unknown here, so the database sorts text as before.`,
    );
  else if (options?.['provider'] === 'builtin')
    notes.add(
      'The dump does not say how it sorts text, so the database still sorts by code point, with Z before a. To get the order of the source, dump with --format=custom or --create.',
    );
  return readOptions(options ?? {}).collation ?? DEFAULT_COLLATION;
}

const CREATING_COLLATION = starting(String.raw`(CREATE COLLATION [^(]*)\((.*)\)\s*;$`);
const DEFINING = starting(`CREATE COLLATION (?:IF NOT EXISTS )?(${FULL_NAME})`);
const USED = new RegExp(String.raw`\bCOLLATE\s+(${FULL_NAME})`, 'gi');

/** A collation of the dump's own may be based on a locale of its operating system. */
export function fitCollation(text: string): string {
  const [, head, list = ''] = CREATING_COLLATION.exec(text) ?? [];
  const options = optionsOf(list);
  const { collation } = head === undefined || options['provider']?.toLowerCase() === 'icu' ? {} : readOptions(options);
  if (collation === undefined) return text;
  return `${head ?? ''}(provider = ${collation.provider}, locale = '${collation.locale}');`;
}

/** The SQL that creates the other system's collations that a definition names. `known` collects those that need nothing more. */
export function prepareCollations(text: string, known: Set<string>): string {
  const own = partsOf(DEFINING.exec(text)?.[1] ?? '').at(-1);
  if (own !== undefined) known.add(own);
  if (!/\bCOLLATE\b/i.test(text)) return '';
  let sql = '';
  for (const [, full = ''] of blankOut(text).matchAll(USED)) {
    const [name = '', schema = 'pg_catalog'] = partsOf(full).reverse();
    if (schema !== 'pg_catalog' || known.has(name)) continue;
    known.add(name);
    const like = /^[ -~]+$/.test(name) ? collationLike(name) : undefined;
    if (like !== undefined) sql += call('add_collation', ...[name, like.provider, like.locale].map(literal));
  }
  return sql;
}
