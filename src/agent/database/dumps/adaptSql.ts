/**
 * Fits a dump from another server to an empty database that the app owns. It is a convenience, not a defence: what passes here still runs
 * with the app's rights only, in a psql that refuses its own commands.
 */
import { quoteText } from '../sql';
import { badDump } from './dumpFile';
import type { DumpedRows } from './dumpedRows';
import { NAME, starting } from './names';
import { splitSql, type Piece } from './splitSql';

/** Creates pgvector with the superuser's rights. It exists only during a restore. */
export const HELPER_SCHEMA = 'deis_restore';
export const CREATE_HELPER = `CREATE SCHEMA ${HELPER_SCHEMA};
GRANT USAGE ON SCHEMA ${HELPER_SCHEMA} TO PUBLIC;
CREATE PROCEDURE ${HELPER_SCHEMA}.create_vector(place text) LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp
  AS $$ BEGIN EXECUTE format('CREATE EXTENSION IF NOT EXISTS vector SCHEMA %s', place::regnamespace); END $$;`;

const extension = (names: string): string => `CREATE EXTENSION (?:IF NOT EXISTS )?"?(?:${names})\\b`;

/** Owners, rights and places of the old server, and what every new database has. */
const OF_OLD_SERVER = starting(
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
const CLEANING = starting(
  'DROP ',
  'ALTER .*\\sDROP ',
  'CREATE OR REPLACE VIEW .*\\sSELECT NULL::',
  'SELECT pg_catalog.lo_unlink',
);
const LEFT_OUT: readonly (readonly [RegExp, string])[] = [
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
    starting(extension('pg_stat_statements|pg_buffercache|pgstattuple|pg_repack|pgaudit|adminpack')),
    'Extensions for monitoring and maintenance, such as pg_stat_statements, were left out, because they need a superuser.',
  ],
  [starting('SELECT \\* FROM pg_catalog.pg_restore_\\w+_stats'), "The planner's statistics were recomputed."],
];
/** pg_dump puts it before the rows, which only a superuser could then load. */
const FORCED_POLICIES = starting('ALTER TABLE ONLY .*\\sFORCE ROW LEVEL SECURITY;$');
const VECTOR = starting(`${extension('vector')}(?:.*\\sSCHEMA (${NAME}))?`);
const SCHEMA_WITH_OWNER = starting(`(CREATE SCHEMA (?:IF NOT EXISTS )?${NAME}) AUTHORIZATION ${NAME}`);

/** So that an error names the line of the user's file. */
const lineBreaksOf = (text: string): string => text.replaceAll(/[^\n]+/g, '');

/** Adds to `notes` what the user may miss. */
export async function* adaptSql(
  script: AsyncIterable<string>,
  notes: Set<string>,
  rows?: DumpedRows,
): AsyncGenerator<Buffer> {
  const seen = { dumps: 0, ends: 0, hasCreated: false, databases: new Set<string>() };
  const postponed: string[] = [];

  function adaptCommand(text: string): string {
    const [name = '', ...words] = text.trim().split(/\s+/);
    if (['\\c', '\\connect'].includes(name)) seen.databases.add(words.join());
    else if (!/^\\(?:(?:un)?restrict|encoding|echo|timing|set\s+ON_ERROR_STOP)\s/.test(text))
      throw badDump(
        `The file has the psql command ${name.slice(0, 20)}, and a restore runs only SQL. Remove that line.`,
      );
    if (seen.databases.size > 1) throw badDump('The file holds several databases. Dump one of them with pg_dump.');
    return '\n';
  }

  function adaptStatement(text: string): string {
    if (OF_OLD_SERVER.test(text) || (!seen.hasCreated && CLEANING.test(text))) return lineBreaksOf(text);
    const [, note] = LEFT_OUT.find(([pattern]) => pattern.test(text)) ?? [];
    if (note !== undefined) {
      notes.add(note);
      return lineBreaksOf(text);
    }
    if (FORCED_POLICIES.test(text)) {
      postponed.push(text);
      return lineBreaksOf(text);
    }
    seen.hasCreated ||= /^(?:CREATE|DO)\s/i.test(text);
    if (!seen.hasCreated && /^(?:COPY|INSERT)\s/i.test(text))
      throw badDump('The file has rows, but creates no tables. Dump again without --data-only.');
    const vector = VECTOR.exec(text);
    if (vector === null) return text.replace(SCHEMA_WITH_OWNER, '$1');
    return `CALL ${HELPER_SCHEMA}.create_vector(${quoteText(vector[1] ?? 'public')});${lineBreaksOf(text)}`;
  }

  function adapt({ kind, text }: Piece): string {
    rows?.see({ kind, text });
    if (kind === 'gap' && text.trimEnd() === '-- PostgreSQL database dump') seen.dumps += 1;
    if (kind === 'gap' && text.trimEnd() === '-- PostgreSQL database dump complete') seen.ends += 1;
    return kind === 'statement' ? adaptStatement(text) : kind === 'command' ? adaptCommand(text) : text;
  }

  for await (const pieces of splitSql(script)) yield Buffer.from(pieces.map(adapt).join(''), 'latin1');
  yield Buffer.from(postponed.join('\n'), 'latin1');
  if (seen.ends < seen.dumps)
    throw badDump(
      'The file is incomplete: it lacks the closing line "PostgreSQL database dump complete". Copy it again, or dump again.',
    );
  if (seen.dumps === 0 && !seen.hasCreated)
    throw badDump('The file creates no tables. Choose a dump of a whole database.');
}
