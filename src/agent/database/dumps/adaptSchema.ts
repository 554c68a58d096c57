/**
 * Fits a project's SQL files to one transaction in the app's own database. As with a dump, what passes here still runs with the app's
 * rights only, in a psql that refuses its own commands.
 */
import { blankOut, splitFile, type Piece } from '../../../core/deploy/sql/lexer';
import { APP_FILE } from '../../../core/model/apps/appFile';
import { joinNames } from '../../../core/model/format';
import type { SqlText } from '../../../core/model/deploys/tables';
import { AgentError } from '../../errors';
import { prepareModdatetime } from '../moddatetime';
import { quoteName } from '../sql';
import { CLEANING, CONCURRENTLY, countLineBreaks, CREATING_SCHEMA, LEFT_OUT, OF_OLD_SERVER } from './adaptSql';
import { DeferredChecks } from './deferredChecks';
import { CREATING_EXTENSION } from './extensions';
import { LIMIT_WAITING, LOCK_SECONDS, mayLiftLimit } from './lockLimit';
import { bytesOfParts, decode, NAME, starting } from './names';
import { SavedText } from './savedText';
import { CREATING_DATABASE } from './sorting';
import { describeBinary, hasLostLetter, isDumpInUtf8 } from './textOfFile';

export interface Place {
  readonly file: string;
  readonly line: number;
}

export interface Statement extends Place {
  /** One character for each byte. That of a COPY includes its rows. */
  text: string;
}

const UNCHANGED = 'The database was not changed, and nothing was released.';

export const failureAt = ({ file, line }: Place, cause: string, advice?: string): AgentError =>
  new AgentError('failed', [`Line ${line} of ${file} failed: ${cause}.`, UNCHANGED, advice ?? []].flat().join(' '));

/** psql's \c is left out, so the rest of such a file would change the app's own tables. */
const OTHER_DATABASE = [
  "it connects to a database by name, so the file may not be meant for the app's tables",
  'Dismiss the file, or remove that line if the rest should change them.',
] as const;

const NOT_INCLUDED = [
  "the file that it includes was not found among the app's SQL files",
  `Check its path, and that "sql" of "init" in ${APP_FILE} covers the file that includes it.`,
] as const;

const OTHER_ENCODING = [
  'the file is not saved as UTF-8, but perhaps as Windows-1252, so a letter there would be damaged',
  'Open it in that encoding, and save it as UTF-8.',
] as const;

/** Without the word, it would lock a table that the app uses. An empty database has no such table. */
const IN_TRANSACTION = [
  "CONCURRENTLY can't run in the transaction that all files share",
  'Run the file with Open psql and then dismiss it, or remove that word if the table may be locked meanwhile.',
] as const;

/** The files get one transaction together, and arrive as UTF-8. */
const UNNECESSARY = starting(
  String.raw`(?:BEGIN|START|COMMIT|END|VACUUM)\b`,
  String.raw`SET (?:client_encoding|NAMES|TRANSACTION)\b`,
  String.raw`SELECT pg_terminate_backend\b`,
  ';',
);
const UNDOING = starting(String.raw`(?:ROLLBACK|ABORT)\b(?!.*\sTO\s)`, 'PREPARE TRANSACTION');
/** Leaving these out changes nothing that their author relies on. */
const IMPLIED = starting(String.raw`(?:BEGIN|START|COMMIT|END)\s*(?:TRANSACTION|WORK)?\s*;`, 'SET client_encoding');
/** A file that its author has run many times may drop what only an earlier run has created. With tables, such a name is a mistake. */
const DROPPING = starting(
  String.raw`DROP (?:TABLE|(?:MATERIALIZED )?VIEW|SEQUENCE|TYPE|INDEX|SCHEMA|FUNCTION|TRIGGER) (?!\s|IF\s)`,
);
const ADDING_EXTENSION = starting(String.raw`CREATE EXTENSION (?!\s|IF\s)`);
const SETTING_OF_DATABASE = starting(String.raw`ALTER DATABASE ${NAME} (SET "?(?:search_path|time\s*zone)\b.*)`);
/** These only print, or set what does not matter here. */
const HARMLESS_COMMAND = /^\\(?:(?:un)?restrict|encoding|q?echo|timing|pset|set|x|l|list|d[a-zA-Z]{0,3})\+?[\s;]/;

/** The usual way to create a role unless it exists. */
const isBlockForRoles = (text: string): boolean =>
  /^DO\b/i.test(text) &&
  /\bCREATE\s+(?:ROLE|USER|DATABASE)\s/i.test(text) &&
  !/\b(?:CREATE|ALTER|INSERT)\s+(?!\s|ROLE|USER|DATABASE)/i.test(text);

const isCreatingDatabase = ({ text }: Piece): boolean =>
  CREATING_DATABASE.test(text) || (isBlockForRoles(text) && /\bCREATE\s+DATABASE\s/i.test(text));

/** psql would read past the end of such a statement, or change its text. */
function findDamage(bare: string): string | undefined {
  if (bare.split('(').length !== bare.split(')').length) return 'the parentheses of this statement do not match';
  if (bare.includes('\\')) return 'this statement lacks its semicolon, or has a command of psql';
  return undefined;
}

/** Undefined if the statement runs as it is written. */
function describeDifference(text: string, adapted: string | undefined): string | undefined {
  if (adapted === undefined)
    return UNNECESSARY.test(text)
      ? 'These statements were left out, because all files share one session and one transaction'
      : 'These statements were left out, because they concern roles, rights or the server, and the app has only its own role and database';
  if (mayLiftLimit(text)) return `A statement waits at most ${LOCK_SECONDS} seconds for a lock, whatever these set`;
  if (SETTING_OF_DATABASE.test(text))
    return "These statements were applied to the app's own database, whichever they name";
  const isSame = adapted === text || (/\sIF\s+NOT\s+EXISTS\s/i.test(text) && !/\sAUTHORIZATION\s/i.test(text));
  return isSame ? undefined : "These statements ran with IF NOT EXISTS, and the app's role owns what they have created";
}

/** By its first words, because its strings may be passwords. */
function nameStatement(text: string, { file, line }: Place): string {
  const words = decode(blankOut(text)).split(/['(;]/, 1).join().trim().split(/\s+/);
  return `${words.slice(0, 5).join(' ').slice(0, 80)} (line ${line} of ${file})`;
}

/** One for all files of an app. */
export class SchemaAdapter {
  readonly statements: Statement[] = [];
  /** What the user may miss. */
  readonly notes = new Set<string>();
  /** What is loaded although it seems to be damaged, or only in part. */
  private readonly damages: string[] = [];
  /** For a database with tables: the statements that don't run as they are written, by what happens to them. */
  private readonly differences = new Map<string, string[]>();
  private readonly deferred = new DeferredChecks<Place>();
  private connectedTo: string | undefined;
  /** Each file expects a session of its own, and pg_dump's leaves the search path empty. */
  private newSession = 'RESET search_path;';
  private hasCreated: boolean;

  /** If the database has tables already, a DROP at the start of a file is meant. */
  constructor(
    private readonly database: string,
    private readonly hasTables: boolean,
  ) {
    this.hasCreated = hasTables;
  }

  get warnings(): string[] {
    return [
      ...this.damages,
      ...[...this.differences].map(([what, statements]) => `${what}: ${joinNames(statements)}.`),
    ];
  }

  /** @throws AgentError failed */
  add({ file, firstLine, text }: SqlText): void {
    const binary = describeBinary(text);
    if (binary !== undefined) throw new AgentError('failed', `${file} ${binary}. ${UNCHANGED}`);
    const { pieces, hasQuit, unclosed, createsDatabase } = splitFile(text);

    // Its CREATE DATABASE and its \c are left out, so the rest would drop or fill the app's own tables.
    if (this.hasTables && (createsDatabase || pieces.some(isCreatingDatabase)))
      throw new AgentError(
        'failed',
        `${file} creates a database, so it is meant for an empty one, but the app's database has tables. ${UNCHANGED} Dismiss the file, or remove its CREATE DATABASE if the rest should change the app's tables.`,
      );

    // PowerShell may have saved a dump, whose text arrives decoded.
    const saved = Object.assign(new SavedText(), { isUnicode: true });
    for (const piece of pieces) if (piece.kind !== 'gap') saved.takes(piece);
    const hasSoundRows = isDumpInUtf8(text);
    if (/^SET client_encoding/m.test(text) && !text.includes('\ufffd'))
      this.damages.push(...saved.findDamage().map((damage) => `${file}: ${damage}`));

    let line = firstLine;
    if (line === 1) this.statements.push({ file, line, text: this.newSession });
    for (const piece of pieces) {
      if (hasLostLetter(piece) && !(piece.kind === 'rows' && hasSoundRows))
        throw failureAt({ file, line }, ...OTHER_ENCODING);
      this.addPiece(piece, { file, line });
      line += countLineBreaks(piece.text);
    }
    if (hasQuit && this.hasTables) this.damages.push(`Nothing after psql's \\q has run (line ${line} of ${file}).`);
    if (unclosed !== '') throw failureAt({ file, line }, 'a quote, a comment or a list of rows is never closed');
  }

  private addPiece({ kind, text }: Piece, place: Place): void {
    const last = this.statements.at(-1);
    if (kind === 'rows' && last !== undefined) last.text += text;
    if (kind === 'command') this.checkCommand(text, place);
    if (kind !== 'statement') return;
    this.statements.push(...this.deferred.before(text, place));
    const [, extension = '', schema = ''] = CREATING_EXTENSION.exec(text) ?? [];
    if (bytesOfParts(extension)[0] === 'moddatetime')
      this.statements.push({ ...place, text: prepareModdatetime(bytesOfParts(schema)[0]) });
    const adapted = this.adaptStatement(text, place);
    if (adapted !== undefined) this.statements.push({ ...place, text: adapted });
    if (mayLiftLimit(text)) this.statements.push({ ...place, text: LIMIT_WAITING });
    if (this.hasTables) this.noteDifference(text, adapted, place);
  }

  /** The notes have every statement, because a warning names only the first ones. */
  private noteDifference(text: string, adapted: string | undefined, place: Place): void {
    const what = describeDifference(text, adapted);
    if (what === undefined || text === ';') return;
    const name = nameStatement(text, place);
    this.notes.add(`${what}: ${name}.`);
    if (IMPLIED.test(text)) return;
    if (!this.differences.has(what)) this.differences.set(what, []);
    this.differences.get(what)?.push(name);
  }

  private checkCommand(text: string, place: Place): void {
    const [name = '', database] = text.split(/[\s;"']+/);
    if (HARMLESS_COMMAND.test(text)) {
      if (this.hasTables) this.notes.add(`psql's ${name} was left out (line ${place.line} of ${place.file}).`);
      return;
    }
    if (/^\\(?:ir?|include\w*)$/.test(name)) throw failureAt(place, ...NOT_INCLUDED);
    if (name !== '\\c' && name !== '\\connect')
      throw failureAt(place, `${name.slice(0, 20)} is a command of psql, and only SQL is run`);
    if (this.hasTables) throw failureAt(place, ...OTHER_DATABASE);
    if (this.hasCreated && database !== (this.connectedTo ?? database))
      throw failureAt(place, 'it connects to a second database, and the app has one');
    this.connectedTo = database;
  }

  /** Undefined: it is left out. */
  private adaptStatement(text: string, place: Place): string | undefined {
    const bare = blankOut(text, '_');
    const problem = UNDOING.test(bare) ? 'it ends the transaction without committing it' : findDamage(bare);
    if (problem !== undefined) throw failureAt(place, problem);
    if (this.hasTables && CONCURRENTLY.test(text)) throw failureAt(place, ...IN_TRANSACTION);
    // Such a statement is never left out, even if it has run into the one before it for lack of a semicolon.
    if (/\bCREATE\s+(?:UNLOGGED\s+)?TABLE\s/i.test(bare)) {
      this.hasCreated = true;
      return text;
    }

    const schema = CREATING_SCHEMA.exec(text)?.[1];
    if (schema !== undefined) return `CREATE SCHEMA IF NOT EXISTS ${schema};`;
    const setting = SETTING_OF_DATABASE.exec(text)?.[1];
    if (setting !== undefined) {
      if (/search_path/i.test(setting)) this.newSession = setting;
      return `ALTER DATABASE ${quoteName(this.database)} ${setting} ${setting}`;
    }
    if (UNNECESSARY.test(bare) || OF_OLD_SERVER.test(bare) || isBlockForRoles(text)) return undefined;
    if (!this.hasCreated && CLEANING.test(bare)) return undefined;
    const [, note] = LEFT_OUT.find(([pattern]) => pattern.test(text)) ?? [];
    if (note !== undefined) {
      this.notes.add(note);
      return undefined;
    }
    const adapted = text.replace(CONCURRENTLY, '$1').replace(ADDING_EXTENSION, '$&IF NOT EXISTS ');
    return this.hasTables ? adapted : adapted.replace(DROPPING, '$&IF EXISTS ');
  }
}
