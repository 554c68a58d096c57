/** Creates the extensions that a dump names, and those that it only uses: pg_dump --schema=public leaves them out. */
import { blankOut } from '../../../core/deploy/sql/lexer';
import { call } from './helper';
import { bytesOfParts, FULL_NAME, literal, NAME, oneOf, starting } from './names';
import type { SearchPath } from './searchPath';

/** Patterns for the names that give an extension away. */
const KNOWN = Object.entries({
  citext: { types: 'citext|citext_pattern_ops' },
  vector: { types: '(?:vector|halfvec|sparsevec)(?:_\\w+_ops)?|bit_(?:hamming|jaccard)_ops' },
  pg_trgm: { types: 'gi(?:n|st)_trgm_ops', functions: '(?:strict_)?(?:word_)?similarity|show_trgm' },
  hstore: { types: 'hstore' },
  'uuid-ossp': { functions: 'uuid_generate_v(?:[1345]|1mc)|uuid_nil' },
  pgcrypto: { types: 'gen_random_uuid', functions: 'gen_random_bytes|gen_salt|crypt|digest|hmac|pgp_(?:sym|pub)_\\w+' },
  unaccent: { functions: 'unaccent' },
  ltree: { types: 'ltree|lquery|gist_ltree_ops' },
  cube: { types: 'cube' },
  intarray: { types: 'gi(?:n|st)__int(?:big)?_ops' },
  isn: { types: 'ean13|is[bms]n(?:13)?|upc' },
  lo: { types: 'lo|lo_manage' },
  fuzzystrmatch: { functions: 'levenshtein|soundex|d?metaphone' },
  tablefunc: { functions: 'crosstab' },
  moddatetime: { functions: 'moddatetime' },
} as Record<string, { types?: string; functions?: string }>);

const FUNCTIONS = KNOWN.flatMap(([, { functions }]) => functions ?? []).join('|');
const ALL = KNOWN.flatMap(([, names]) => Object.values(names)).join('|');
const PLACE = String.raw`(?<![\w."])${oneOf('public|extensions|heroku_ext')}\.`;
const USED = new RegExp(`${PLACE}${oneOf(ALL)}`, 'g');
const CALLED = new RegExp(String.raw`(?:${PLACE}|(?<![\w."]))${oneOf(FUNCTIONS)}(?=\s*\()`, 'gi');
const OF_EXTENSION = KNOWN.map(([name, names]) => [name, starting(`(?:${Object.values(names).join('|')})$`)] as const);

export const CREATING_EXTENSION = starting(`CREATE EXTENSION (?:IF NOT EXISTS )?(${NAME})(?:.*\\sSCHEMA (${NAME}))?`);
const CREATING_ROUTINE = starting('CREATE (?:OR REPLACE )?(?:FUNCTION|PROCEDURE) ');
const KINDS = 'TABLE|VIEW|SEQUENCE|TYPE|DOMAIN|FUNCTION|PROCEDURE|AGGREGATE|CLASS|FAMILY|DICTIONARY|CONFIGURATION';
const DEFINING = starting(`CREATE (?:[a-z]+ ){0,3}?(?:${KINDS}) (?:IF NOT EXISTS )?(${FULL_NAME})`);

const extensionWith = (name: string): string | undefined => OF_EXTENSION.find(([, names]) => names.test(name))?.[0];

export class Extensions {
  private readonly created = new Set<string>();
  /** The dump's own objects that have one of the known names. */
  private readonly own = new Set<string>();
  /** The schema for each function that a body calls. The dump may still define it. */
  private readonly called = new Map<string, string>();
  private hasDeclared = false;

  constructor(
    private readonly path: SearchPath,
    private readonly notes: Set<string>,
  ) {}

  /** What to run instead of a CREATE EXTENSION. */
  replace(text: string): string | undefined {
    const [, name, schema] = CREATING_EXTENSION.exec(text) ?? [];
    if (name === undefined) return undefined;
    this.hasDeclared = true;
    return this.create(bytesOfParts(name).join(), bytesOfParts(schema ?? '')[0]);
  }

  /** The SQL that must precede a definition. */
  prepare(text: string): string {
    const defined = bytesOfParts(DEFINING.exec(text)?.[1] ?? '').at(-1) ?? '';
    if (extensionWith(defined) !== undefined) this.own.add(defined);
    if (CREATING_ROUTINE.test(text))
      for (const [name = '', schema = 'public'] of (text.match(CALLED) ?? []).map((each) =>
        bytesOfParts(each).reverse(),
      ))
        if (schema !== 'public' || !this.called.has(name)) this.called.set(name, schema);
    const used = (blankOut(text).match(USED) ?? []).map(bytesOfParts);
    return used.map(([schema = '', name = '']) => this.provide(name, schema)).join('');
  }

  /** The SQL that must precede the first statement that may run a function. A dump that has some extensions has all. */
  prepareBodies(): string {
    const calls = this.hasDeclared ? [] : [...this.called].map(([name, schema]) => this.provide(name, schema));
    this.called.clear();
    return calls.join('');
  }

  private provide(name: string, schema: string): string {
    const extension = extensionWith(name);
    if (extension === undefined || this.own.has(name) || this.created.has(extension)) return '';
    this.notes.add(
      `The dump uses the extension ${extension} without creating it, so it was created in the schema ${schema}.`,
    );
    return this.create(extension, schema);
  }

  private create(extension: string, schema?: string): string {
    this.created.add(extension);
    if (schema !== undefined) this.path.addSchema(schema, true);
    return call('create_extension', literal(extension), schema === undefined ? 'NULL' : literal(schema));
  }
}
