/**
 * Fits a dump from another server to an empty database that the app owns. It is a convenience, not a defence: what passes here still runs
 * with the app's rights only, in a psql that refuses its own commands.
 */
import { BYTE_ORDER_MARK, type Piece } from '../../../core/deploy/sql/lexer';
import { takeApart } from './createTable';
import { badDump } from './dumpFile';
import { DumpedRows } from './dumpedRows';
import { Extensions } from './extensions';
import { ExtensionTables } from './extensionTables';
import { AFTER_ROWS, GeneratedColumns } from './generatedColumns';
import { call } from './helper';
import { LateRows } from './lateRows';
import { bytesOfParts, FULL_NAME, literal, NAME, starting } from './names';
import { NewerFunctions } from './newerFunctions';
import { RowGuards } from './rowGuards';
import { SavedText } from './savedText';
import { EMPTYING, SearchPath } from './searchPath';
import { fitCollation, prepareCollations } from './sorting';
import { POLICY_OF_API, Supabase } from './supabase';

const extension = (names: string): string => `CREATE EXTENSION (?:IF NOT EXISTS )?"?(?:${names})\\b`;

/** Owners, rights and places of the old server, and what every new database has. */
export const OF_OLD_SERVER = starting(
  // In RENAME COLUMN owner TO author, "owner" is a name.
  `ALTER .*\\s(?<!\\s(?:RENAME|COLUMN|CONSTRAINT|ATTRIBUTE) )OWNER TO ${NAME}\\s*;$`,
  '(?:GRANT|REVOKE|ALTER DEFAULT PRIVILEGES) ',
  '(?:RE)?SET (?:SESSION AUTHORIZATION|ROLE|default_tablespace|default_with_oids)\\b',
  '(?:CREATE|DROP|COMMENT ON) DATABASE ',
  '(?:CREATE|ALTER|DROP) (?:ROLE|USER) (?!MAPPING )',
  'COMMENT ON EXTENSION ',
  'CREATE SCHEMA "?public"?[\\s;]',
);
/** What --clean puts first. It fails in an empty database. */
export const CLEANING = starting(
  'DROP ',
  'ALTER .*\\sDROP ',
  'CREATE OR REPLACE VIEW .*\\sSELECT NULL::',
  'SELECT pg_catalog.lo_unlink',
);
export const LEFT_OUT: readonly (readonly [RegExp, string])[] = [
  [
    starting('ALTER DATABASE '),
    "The dump's ALTER DATABASE settings were left out. Set them in psql if the app needs them.",
  ],
  [
    starting('(?:CREATE|ALTER|COMMENT ON) EVENT TRIGGER '),
    'Event triggers were left out, because they need a superuser.',
  ],
  [
    starting('(?:CREATE|ALTER|COMMENT ON) (?:PUBLICATION|SUBSCRIPTION) '),
    'Publications and subscriptions were left out.',
  ],
  [
    starting(
      extension(
        'pg_stat_statements|pg_buffercache|pgstattuple|pg_repack|pgaudit|adminpack|pg_stat_monitor|pg_prewarm|amcheck|hypopg|index_advisor',
      ),
    ),
    'Extensions for monitoring and maintenance, such as pg_stat_statements, were left out, because they need a superuser.',
  ],
  [
    starting(
      extension('pg_graphql|supabase_vault|pgsodium|pgjwt|pg_net|neon|neon_utils|rds_tools|aws_commons|aiven_extras'),
    ),
    "Extensions of the former host's platform, such as pg_graphql or neon, were left out, because they don't exist here.",
  ],
  [
    POLICY_OF_API,
    "Policies for Supabase's roles, such as anon and authenticated, were left out. The app connects as the owner of the tables, and must check access itself.",
  ],
  [starting('SELECT \\* FROM pg_catalog.pg_restore_\\w+_stats'), "The planner's statistics were recomputed."],
];
/** pg_dump puts it before the rows, which only a superuser could then load. */
const FORCED_POLICIES = starting('ALTER TABLE ONLY .*\\sFORCE ROW LEVEL SECURITY;$');
export const CREATING_SCHEMA = starting(`CREATE SCHEMA (?:IF NOT EXISTS )?(${NAME})(?: AUTHORIZATION ${NAME})?\\s*;$`);
const SETTING = starting(
  '(?:SET|RESET|BEGIN|START|COMMIT|END|ROLLBACK|ABORT)\\b',
  String.raw`SELECT pg_catalog\.set_config\(`,
);
const ROWS = starting(`(?:COPY|INSERT INTO) (${FULL_NAME})`);
const TABLE_KIND = '(?:(?:GLOBAL|LOCAL|TEMP|TEMPORARY|UNLOGGED) )*(?:TABLE|SEQUENCE|SCHEMA)';
const CREATING_TABLE = starting(`CREATE ${TABLE_KIND} (?:IF NOT EXISTS )?(${FULL_NAME})`);
/** No row is lost if one of these fails. */
const WITHOUT_ROWS = starting(
  `CREATE (?!\\s|${TABLE_KIND}\\s)`,
  'ALTER (?!\\s|(?:TABLE|SEQUENCE|SCHEMA)\\s)',
  `ALTER TABLE (?:IF EXISTS )?(?:ONLY )?${FULL_NAME} (?:${[
    'ADD (?:CONSTRAINT|CHECK|UNIQUE|PRIMARY KEY|FOREIGN KEY|EXCLUDE)',
    `ALTER (?:COLUMN )?${NAME} SET (?:DEFAULT|STATISTICS|STORAGE|COMPRESSION)`,
    'CLUSTER ON|REPLICA IDENTITY|(?:DIS|EN)ABLE (?:ALWAYS |REPLICA )?(?:TRIGGER|RULE)',
  ].join('|')})\\b`,
  '(?:COMMENT|REFRESH|SECURITY LABEL) ',
);
/** A procedure can't run it, and no other session uses the database yet. */
export const CONCURRENTLY = /^((?:CREATE|DROP)\s+(?:UNIQUE\s+)?INDEX\s+|REINDEX\s+\w+\s+)CONCURRENTLY\s/i;

const JOIN_FILES =
  'If the schema is in another file, as with Supabase, join the two with the schema first, and restore the result: "cat schema.sql data.sql > all.sql", or on Windows "cmd /c copy /b schema.sql+data.sql all.sql".';

export function countLineBreaks(text: string): number {
  let count = 0;
  for (let at = text.indexOf('\n'); at >= 0; at = text.indexOf('\n', at + 1)) count += 1;
  return count;
}

/** One for each dump. Its fields are complete when `adapt` has ended. */
export class Adapter {
  /** What the user may miss. */
  readonly notes = new Set<string>();
  readonly rows = new DumpedRows();
  readonly path = new SearchPath();
  readonly saved = new SavedText();
  readonly newer = new NewerFunctions(this.notes);
  private readonly extensionTables = new ExtensionTables();
  private readonly extensions = new Extensions(this.path, this.notes);
  private readonly supabase = new Supabase(this.notes);
  private readonly guards = new RowGuards();
  private readonly generated = new GeneratedColumns();
  private readonly late = new LateRows();
  private readonly seen = { dumps: 0, ends: 0, hasCreated: false, hasDumpedTables: false, hasRows: false };
  private readonly collations = new Set<string>();
  private readonly databases = new Set<string>();
  /** Whether the latest pg_dump in the file has created nothing so far. */
  private isDataOnly = false;
  private hasSeparateData = false;
  private line = 1;

  async *adapt(script: AsyncIterable<readonly Piece[]>): AsyncGenerator<Buffer> {
    for await (const pieces of script)
      yield Buffer.from(pieces.map((piece) => this.adaptPiece(piece)).join(''), 'latin1');
    const { dumps, ends, hasCreated, hasDumpedTables, hasRows } = this.seen;
    if (ends < dumps)
      throw badDump(
        'The file is incomplete: it lacks the closing line "PostgreSQL database dump complete". Copy it again, or dump again.',
      );
    if (dumps === 0 && !hasCreated) throw badDump('The file creates no tables. Choose a dump of a whole database.');
    if (this.guards.isInTransaction) throw badDump('The file is incomplete: it has a BEGIN without a COMMIT.');
    if (hasDumpedTables && !hasRows)
      this.notes.add(`The file has tables, but no rows. ${JOIN_FILES.replace('schema is', 'data is')}`);
    // Neither --schema-only nor --data-only fills materialized views.
    const refresh = this.hasSeparateData ? call('refresh_later') : '';
    const ending =
      this.late.before() +
      this.fillGenerated() +
      this.extensions.prepareBodies() +
      this.newer.prepareBodies() +
      call('silence_triggers', false) +
      refresh;
    yield Buffer.from(ending + call('finish', ...this.path.lists.map(literal)), 'latin1');
  }

  private adaptPiece(piece: Piece): string {
    const { kind, text } = piece;
    const line = this.line;
    const breaks = countLineBreaks(text);
    this.line += breaks;
    this.rows.see(piece, breaks);
    if (this.saved.takes(piece)) return '\n'.repeat(breaks);
    if (kind === 'command') return this.adaptCommand(text);
    if (kind === 'statement') {
      const late = this.late.before(this.guards.isInDump ? text : '');
      const filling = late + (AFTER_ROWS.test(text) ? this.fillGenerated() : '');
      const [before, instead] = this.adaptStatement(text, line);
      // The line breaks stay, so that an error names the line of the user's file.
      return filling + before + (instead === undefined ? text : '\n'.repeat(breaks) + instead);
    }
    const comment = kind === 'gap' ? text.trimEnd() : '';
    if (comment === '-- PostgreSQL database dump') {
      this.seen.dumps += 1;
      this.beginDump();
    } else if (comment === '-- PostgreSQL database dump complete') {
      this.seen.ends += 1;
      this.guards.isInDump = false;
    }
    return comment === BYTE_ORDER_MARK ? '' : text;
  }

  private get hasSchema(): boolean {
    return this.guards.isInDump && !this.isDataOnly;
  }

  private beginDump(): void {
    this.guards.isInDump = this.isDataOnly = true;
  }

  private adaptCommand(text: string): string {
    const [name = '', ...words] = text.trim().split(/\s+/);
    if (['\\c', '\\connect'].includes(name)) this.databases.add(words.join());
    else if (!/^\\(?:(?:un)?restrict|encoding|echo|timing|set\s+ON_ERROR_STOP)\s/.test(text))
      throw badDump(
        `The file has the psql command ${name.slice(0, 20)}, and a restore runs only SQL. Remove that line.`,
      );
    if (this.databases.size > 1) throw badDump('The file holds several databases. Dump one of them with pg_dump.');
    return '\n';
  }

  /** The SQL to run first, and what replaces the statement, if anything does. */
  private adaptStatement(text: string, line: number): [before: string, instead?: string | undefined] {
    const table = ROWS.exec(text)?.[1];
    if (table !== undefined) {
      const [before = '', instead] = (this.guards.isInDump ? this.late.defer(text, table, line) : undefined) ?? [];
      return [this.prepareRows(text, table) + before, instead];
    }
    // Supabase's schema file has lost pg_dump's comments.
    if (EMPTYING.test(text)) this.beginDump();
    if (this.path.takes(text) || this.guards.takes(text) || OF_OLD_SERVER.test(text)) return ['', ''];
    if (!this.seen.hasCreated && CLEANING.test(text)) return ['', ''];
    this.extensionTables.see(text);
    const [, note] = LEFT_OUT.find(([pattern]) => pattern.test(text)) ?? [];
    if (note !== undefined) {
      this.notes.add(note);
      return ['', ''];
    }
    if (SETTING.test(text)) return [''];
    if (FORCED_POLICIES.test(text)) return ['', call('postpone', line, literal(text), "'last'")];
    if (!/^(?:CREATE|ALTER|DO)\s/i.test(text)) {
      const before = this.guards.beforeOther() + this.path.prepare() + this.supabase.prepareSequence(text);
      if (WITHOUT_ROWS.test(text)) return [before, call('attempt', line, literal(text))];
      return [before, this.extensionTables.replaceSequence(text, this.hasSchema)];
    }
    this.seen.hasCreated ||= !/^ALTER/i.test(text);
    this.isDataOnly &&= /^ALTER/i.test(text);
    const before = this.guards.beforeOther(true);
    const [more, instead] = this.adaptDefinition(text, line);
    return [before + more, instead];
  }

  private adaptDefinition(text: string, line: number): [before: string, instead?: string | undefined] {
    this.late.see(text);
    const extension = this.extensions.replace(text);
    if (extension !== undefined) return ['', call('attempt', line, literal(extension))];
    const before =
      this.supabase.prepare(text) +
      this.extensions.prepare(text) +
      this.newer.prepare(text) +
      prepareCollations(text, this.collations);
    const schema = CREATING_SCHEMA.exec(text)?.[1];
    if (schema !== undefined) {
      this.path.addSchema(bytesOfParts(schema).join());
      return [before, `CREATE SCHEMA IF NOT EXISTS ${schema};`];
    }
    if (WITHOUT_ROWS.test(text))
      return [
        before + this.path.prepare(),
        call('attempt', line, literal(fitCollation(text).replace(CONCURRENTLY, '$1'))),
      ];

    const name = CREATING_TABLE.exec(text)?.[1];
    if (name === undefined || !this.guards.isInDump) return [before + this.path.prepare()];
    this.seen.hasDumpedTables = true;
    // PostgreSQL looks into the functions of a generated column when it creates the table.
    const ready =
      before + (text.includes(' GENERATED ALWAYS AS (') ? this.prepareFunctions(name) : this.path.prepare());
    const whole = this.generated.defer(text, line);
    const { bare = whole, parts = [], hasVirtualColumns = false } = takeApart(whole) ?? {};
    if (hasVirtualColumns)
      this.notes.add('Virtual generated columns are stored now, because PostgreSQL 17 has no others.');
    if (bare === text) return [ready];
    return [
      ready,
      call('create_table', line, literal(whole), literal(bare), `ARRAY[${parts.map(literal).join()}]::text[]`),
    ];
  }

  private fillGenerated(): string {
    const deferred = this.generated.take();
    return deferred
      .map(({ table, line, statement }) => this.prepareFunctions(table) + call('attempt', line, literal(statement)))
      .join('');
  }

  private prepareFunctions(table: string): string {
    return this.extensions.prepareBodies() + this.newer.prepareBodies() + this.path.prepare(bytesOfParts(table)[0]);
  }

  private prepareRows(text: string, table: string): string {
    if (!this.seen.hasCreated)
      throw badDump(
        `The file has rows, but creates no tables before them. ${JOIN_FILES} Otherwise dump again without --data-only.`,
      );
    this.seen.hasRows = true;
    this.hasSeparateData ||= this.guards.isInDump && this.isDataOnly;
    const isCopy = this.guards.isInDump || this.guards.isReplica;
    const standIn = isCopy
      ? this.supabase.prepareRows(text) + this.extensionTables.prepareRows(text, this.hasSchema)
      : '';
    return standIn + this.prepareFunctions(table) + this.guards.beforeRows();
  }
}
