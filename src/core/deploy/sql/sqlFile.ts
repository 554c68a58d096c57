/** What a SQL file does, judged by its content. */
import { hashOf } from '../../model/hash';
import { DUMP_ARCHIVE } from '../../model/deploys/tables';
import { mayHaveLogins } from './logins';
import { codeOf, outlineOf } from './statements';

export interface SqlFile {
  readonly name: string;
  /** Without the part that undoes a migration. */
  readonly text: string;
  /**
   * - `tables` creates some, `changes` creates or alters other things, and `rows` only writes rows.
   * - `unfit` is for another database, undoes a migration, or has queries with parameters.
   * - `unread` is too large, or can't be read.
   */
  readonly kind: 'tables' | 'changes' | 'rows' | 'other' | 'unfit' | 'unread';
  /** Why it is `unfit`, if its owner may expect it to run. */
  readonly flaw: 'archive' | 'markdown' | 'otherDialect' | undefined;
  /** Its name says that it undoes a migration. */
  readonly isDownward: boolean;
  readonly tables: readonly string[];
  /** Its tables, types, functions and indexes, and its columns as `table.column`. */
  readonly defines: readonly string[];
  /** The tables that it alters, fills or refers to without creating them. */
  readonly needs: readonly string[];
  /** Those, and the names that it indexes, reads or changes. */
  readonly uses: readonly string[];
  readonly hasRows: boolean;
  /** The tables into which it inserts them. */
  readonly fills: readonly string[];
  /** It writes a password that its own text shows, such as a hash. */
  readonly hasPasswords: boolean;
  /** One of its rows may be a name and a password, whatever the columns are called. */
  readonly mayHaveLogins: boolean;
  /** The functions and procedures that it runs. */
  readonly calls: readonly string[];
  /** The tables for which it turns on row level security, and those for which that also binds their owner. */
  readonly rowSecurity: { readonly enabled: readonly string[]; readonly forced: readonly string[] };
  readonly hasVector: boolean;
  /** It uses Supabase's own schemas. */
  readonly isForSupabase: boolean;
}

/** Of goose, sql-migrate, dbmate, node-pg-migrate and tern. */
const DOWN_PART =
  /^--[ \t]*(?:\+(?:goose|migrate) down|migrate:down|down(?: migration)?[ \t]*$|-- create above \/ drop below)/im;
const DOWN_FILE =
  /(?:^|[/._-])(?:down|undo|rollback|revert)(?:\.p?g?sql$|\/)|(?:^|\/)(?:downs|rollbacks|reverts)\/|\.undo\.|(?:^|\/)U\d+__/i;
/** The number of a step whose title ends with such a word, as that of `002_drill_down.sql` does. */
const TITLED_STEP =
  /^(?:.*\/)?(v?\d+(?:[._-]\d+)*)[_-][^/.]*(?<=[_-])(?:down|undo|rollback|revert)(?:\.p?g?sql|\/(?:up|migration)\.sql)$/i;

/** A title counts only if the step has a second file among `others`, in any folder, or only removes things. */
function undoesMigration(file: string, bare: string, others: readonly string[]): boolean {
  const step = TITLED_STEP.exec(file)?.[1];
  if (step === undefined) return DOWN_FILE.test(file);
  const folder = file.replace(/\/(?:up|migration)\.sql$/, '/');
  const hasNumber = (name: string): boolean => name.startsWith(step) && /^[._-]\D/.test(name.slice(step.length));
  const isTwin = (other: string): boolean => !other.startsWith(folder) && other.split('/').some(hasNumber);
  return others.some(isTwin) || (/\b(?:drop|delete|truncate)\b/.test(bare) && !/\b(?:create|add)\b/.test(bare));
}

const OTHER_DIALECT =
  /`|\bauto_?increment\b|\) ?engine ?=|(?:^|;) ?(?:pragma|use) |[(,] ?(?!select |distinct )\w+ (?:datetime2?|tinyint|longtext|blob|nvarchar|varchar2)\b(?=[,)(]| (?:not|null|default)\b)|\bidentity ?\(\d|\[dbo\]/;
const QUERY_OF_SQLC = /^-- name: \w+ :\w/m;
const CHANGE = /\bcreate (?!extension|temp|database|user|role)|\b(?:add|alter|drop|rename) (?:column|constraint)/;
const PARAMETER = /[=(,] ?(?:\$[\d{]|%s|%\(|\?)/;

const NAME = String.raw`(?:if (?:not )?exists )?(?:only )?(?:[\p{L}\w]+\.)?([\p{L}\w]+)`;
const naming = (start: string): RegExp => new RegExp(String.raw`\b(?:${start}) ${NAME}`, 'gu');
const CREATED_TABLE = naming('create (?:unlogged )?table');
const ALTERED_TABLE = naming('alter table');
const CREATED_OTHER = naming(
  'create (?:or replace )?(?:unique |materialized )?(?:type|domain|function|procedure|trigger|index(?! on )|view|sequence|schema|extension)|constraint',
);
const USED_TABLE = naming('references|alter table(?! if)|insert into');
const READ_TABLE = naming(
  'create (?:unique )?index (?:[^ ;]+ ){0,5}?on|create trigger [^;]{0,200}? on|update|from|join|copy',
);
const FILLED_TABLE = naming('insert into|copy');
const CALLED = new RegExp(String.raw`(?:(?:^|;) ?select(?: \* from)?|\bcall|\bperform) ${NAME} ?\(`, 'gu');
const FILLED_COLUMNS = /\b(?:insert into|copy) [^;)]{0,2000}/g;
const securing = (verb: string): RegExp =>
  new RegExp(`${ALTERED_TABLE.source}[^;]{0,200}?(?<! no) ${verb} row level security`, 'gu');
const ADDED_COLUMN = naming('add(?: column)?(?! (?:constraint|primary|foreign|unique|check)\\b)');
const LISTED_COLUMN = /[(,] ?([\p{L}\w]+) /gu;

/** In the name of a column, a key or a variable. */
export const PASSWORD = /passw|(?<![a-z])(?:pass|pwd?|pin)(?![a-z])|pass_?(?:code|phrase|hash)|secret|api_?key/i;
/** A hash of bcrypt, Argon2, scrypt or PBKDF2, a call that makes one, or a setting such as `('admin_password', 'x')`. */
export const WRITTEN_PASSWORD =
  /\$2[abxy]\$\d\d\$|\$argon2|\b(?:scrypt|pbkdf2\w{0,10})[:$]|\bcrypt\('|\('\w{0,40}password', ?'/i;

const namesIn = (text: string, pattern: RegExp): string[] => [...text.matchAll(pattern)].map(([, name = '']) => name);

const normalize = (text: string): string => text.replaceAll('"', '').replaceAll(/\s+/g, ' ');

/** For SQL within source code. */
export const findCreatedTables = (code: string): string[] =>
  /create\s+table/i.test(code)
    ? namesIn(normalize(code.toLowerCase()), new RegExp(`${CREATED_TABLE.source} ?\\(`, 'gu'))
    : [];

function columnsOf(statement: string): string[] {
  const [created] = namesIn(statement, CREATED_TABLE);
  const table = created ?? namesIn(statement, ALTERED_TABLE)[0];
  if (table === undefined) return [];
  return namesIn(statement, created === undefined ? ADDED_COLUMN : LISTED_COLUMN).map((column) => `${table}.${column}`);
}

/** `content` is undefined if the file could not be read. `others` are the project's SQL files. */
export function describeSql(name: string, content: string | undefined, others: readonly string[] = []): SqlFile {
  const isArchive = DUMP_ARCHIVE.test(content ?? '');
  const written = isArchive ? '' : (content ?? '');
  const [text = ''] = written.replaceAll(written.includes('\n') ? '\r\n' : '\r', '\n').split(DOWN_PART, 1);
  const bare = outlineOf(text);
  const tables = [...new Set(namesIn(bare, CREATED_TABLE))];
  const objects = namesIn(bare, CREATED_OTHER);
  const hasRows = /\binsert into |\bfrom stdin;/.test(bare);
  const own = new Set(tables);

  function findFlaw(): SqlFile['flaw'] {
    if (isArchive) return 'archive';
    if (bare.includes('```')) return 'markdown';
    return OTHER_DIALECT.test(bare) ? 'otherDialect' : undefined;
  }
  const flaw = findFlaw();
  const isDownward = undoesMigration(name, bare, others);
  const needs = [...new Set(namesIn(bare, USED_TABLE))].filter((table) => !own.has(table));

  function judge(): SqlFile['kind'] {
    if (isDownward || QUERY_OF_SQLC.test(text) || flaw !== undefined) return 'unfit';
    if (content === undefined) return 'unread';
    if (tables.length > 0) return 'tables';
    if (CHANGE.test(bare)) return 'changes';
    if (PARAMETER.test(bare)) return 'unfit';
    if (hasRows) return 'rows';
    return objects.length > 0 || /\balter (?:table|type) /.test(bare) ? 'changes' : 'other';
  }
  return {
    name,
    text,
    kind: judge(),
    flaw,
    isDownward,
    tables,
    defines: [...tables, ...objects, ...bare.split(';').flatMap(columnsOf)],
    needs,
    uses: [...new Set([...needs, ...namesIn(bare, READ_TABLE)])].filter((table) => !own.has(table)),
    hasRows,
    fills: [...new Set(namesIn(bare, FILLED_TABLE))],
    hasPasswords: hasRows && (WRITTEN_PASSWORD.test(text) || PASSWORD.test(bare.match(FILLED_COLUMNS)?.join() ?? '')),
    mayHaveLogins: hasRows && mayHaveLogins(text),
    calls: namesIn(bare, CALLED),
    rowSecurity: { enabled: namesIn(bare, securing('enable')), forced: namesIn(bare, securing('force')) },
    hasVector: /\bcreate extension (?:if not exists )?vector\b/.test(bare),
    isForSupabase: /\bauth\.(?:users|uid)\b|\bstorage\.buckets\b/.test(bare) && !objects.includes('auth'),
  };
}

/** Databases have recorded these hashes, so they must never change. */
export const hashOfSql = (text: string): string => hashOf(text.trim());
export const hashOfCode = (text: string): string => hashOf(codeOf(text));

/** `ignored` are the files and folders that git ignores. */
export const isInIgnored = (file: string, ignored: readonly string[]): boolean =>
  ignored.some((name) => `${file}/`.startsWith(`${name}/`));
