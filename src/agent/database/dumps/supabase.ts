/** Supabase's schema file leaves out the platform's own schemas, but refers to them, and its data file has their rows. */
import { blankOut } from '../../../core/deploy/sql/lexer';
import { quoteName } from '../sql';
import { bytesOfParts, FULL_NAME, NAME, oneOf, starting } from './names';

const SCHEMA = oneOf('auth|storage|supabase_functions|supabase_migrations|realtime');
const ROLE = oneOf('anon|authenticated|service_role|dashboard_user|supabase_\\w+');

export const POLICY_OF_API = starting(
  `CREATE POLICY ${NAME} ON ${FULL_NAME} (?:AS \\w+ )?(?:FOR \\w+ )?TO ${ROLE}(?:, ${ROLE})*(?: USING| WITH|;)`,
);
const ROWS = starting(String.raw`(?:COPY|INSERT INTO) (${SCHEMA})\.(${NAME}) \(((?:${NAME}, )*${NAME})\)`);
const SEQUENCE = starting(String.raw`SELECT pg_catalog\.setval\('(${SCHEMA}\.${NAME})'`);
const DEFINING = starting(String.raw`CREATE (?:UNLOGGED )?TABLE (?:IF NOT EXISTS )?(${SCHEMA}\.${NAME})`);
const CREATING_AUTH = starting(`CREATE SCHEMA (?:IF NOT EXISTS )?${oneOf('auth')}`);
const CALLING_AUTH = new RegExp(String.raw`(?<![\w."])${oneOf('auth')}\.${oneOf('uid|role|email|jwt')}\(\)`);

/** Defaults and views can't be created without them. They read the setting in which PostgREST passes a request's token. */
const AUTH_FUNCTIONS = [
  'CREATE SCHEMA IF NOT EXISTS auth;',
  ...[
    ['jwt', 'jsonb', "nullif(current_setting('request.jwt.claims', true), '')::jsonb"],
    ['uid', 'uuid', "(auth.jwt() ->> 'sub')::uuid"],
    ['role', 'text', "auth.jwt() ->> 'role'"],
    ['email', 'text', "auth.jwt() ->> 'email'"],
  ].map(
    ([name = '', type = '', value = '']) => `CREATE FUNCTION auth.${name}() RETURNS ${type} STABLE RETURN ${value};`,
  ),
].join('');

/** Foreign keys and views of the app need these types in auth.users. Text holds any other value unchanged. */
const USER_COLUMNS = [
  [/^id$/, 'uuid PRIMARY KEY'],
  [/_at$|^banned_until$/, 'timestamptz'],
  [/^raw_\w+_meta_data$/, 'jsonb'],
  [/^is_/, 'boolean'],
] as const;

export class Supabase {
  private readonly tables = new Set<string>();
  private hasAuth = false;

  constructor(private readonly notes: Set<string>) {}

  /** The SQL that must precede a definition. */
  prepare(text: string): string {
    const table = DEFINING.exec(text)?.[1];
    if (table !== undefined) this.tables.add(bytesOfParts(table).join('.'));
    this.hasAuth ||= CREATING_AUTH.test(text);
    if (this.hasAuth || !CALLING_AUTH.test(text) || !CALLING_AUTH.test(blankOut(text))) return '';
    this.hasAuth = true;
    this.notes.add(
      "The dump uses Supabase's auth.uid() or its like. They were created, and return NULL unless the app sets request.jwt.claims.",
    );
    return AUTH_FUNCTIONS;
  }

  /** The SQL that must precede a COPY or INSERT. */
  prepareRows(text: string): string {
    const [, schema = '', table, columns = ''] = ROWS.exec(text) ?? [];
    const name = bytesOfParts(`${schema}.${table ?? ''}`).join('.');
    if (table === undefined || this.tables.has(name)) return '';
    this.tables.add(name);
    this.notes.add(
      "The rows of Supabase's own tables, such as auth.users, were kept in plain tables. Its services, such as sign-in and storage, don't run here.",
    );
    const typeOf = (column: string): string =>
      (name === 'auth.users' ? USER_COLUMNS.find(([names]) => names.test(column))?.[1] : undefined) ?? 'text';
    const definitions = bytesOfParts(columns).map((column) => `${quoteName(column)} ${typeOf(column)}`);
    return `CREATE SCHEMA IF NOT EXISTS ${schema}; CREATE TABLE IF NOT EXISTS ${schema}.${table} (${definitions.join(', ')});`;
  }

  /** The SQL that must precede a setval. */
  prepareSequence(text: string): string {
    const name = SEQUENCE.exec(text)?.[1];
    return name === undefined
      ? ''
      : `CREATE SCHEMA IF NOT EXISTS ${name.replace(/\..*/s, '')}; CREATE SEQUENCE IF NOT EXISTS ${name};`;
  }
}
