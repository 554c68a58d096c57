/** Turns a dump, as people have them, into plain SQL. The content tells the format, not the file's name. */
import { pipeline } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { POSTGRES_VERSION } from '../../../core/defaults/database';
import { encodingOf } from '../../../core/parse/text';
import { AgentError } from '../../errors';
import { outputOf } from '../../system/program';
import { runInBackground, unprivileged } from '../programs';
import { DUMP_ARCHIVE } from '../../../core/model/deploys/tables';

type Bytes = AsyncIterable<Buffer>;

const HEAD_BYTES = 4_096;
const UNPACK = 'Unpack it, and restore the dump that it contains.';
/** An archive names its format in its eleventh byte. Only the toc.dat of a folder names tar without being inside a tar archive. */
const isTableOfContents = (head: string): boolean => head.startsWith('PGDMP') && head.charCodeAt(10) === 3;
export const PART_OF_FOLDER =
  'The file is only one part of a dump that is a folder. Convert the whole folder with pg_restore --file=dump.sql FOLDER, and restore the result.';
const OTHER_FORMATS: readonly (readonly [RegExp, string])[] = [
  [/^(?:PK\W|BZh\d|\xfd7zXZ|7z\xbc|\(\xb5\/\xfd|."M\W|Rar!)/s, `The file is compressed, but not with gzip. ${UNPACK}`],
  [/^.{257}ustar[\0 ]/s, `The file is a tar archive that pg_dump did not write. ${UNPACK}`],
  [
    /^SQLite format|^PRAGMA |^-- (?:MySQL|MariaDB) dump/m,
    'The file is not from PostgreSQL. Convert it first, for example with pgloader.',
  ],
  [
    /^-- PostgreSQL database cluster dump/m,
    'The file is from pg_dumpall, and holds a whole server. Dump one database with pg_dump.',
  ],
  [/^-- File paths need to be edited\. Search for \$\$PATH/m, PART_OF_FOLDER],
  // The rows of an empty table.
  [/^\\\.\n/, PART_OF_FOLDER],
  [
    /^PGDMP/,
    'The dump was saved as text, which has damaged it. Dump again with pg_dump --file=FILE instead of > FILE.',
  ],
  [
    /\0/,
    "The file is not a dump, or is in UTF-16 without a byte-order mark. Choose a file in pg_dump's custom format, or plain or gzipped SQL in UTF-8.",
  ],
];

export const badDump = (message: string): AgentError => new AgentError('invalidInput', message);

/** The first bytes of a stream, one character for each, and the whole stream. */
async function peek(stream: Bytes): Promise<{ head: string; whole: Bytes }> {
  const rest = stream[Symbol.asyncIterator]();
  let first = Buffer.alloc(0);
  while (first.length < HEAD_BYTES) {
    const next = await rest.next();
    if (next.done === true) break;
    first = Buffer.concat([first, next.value]);
  }
  async function* whole(): Bytes {
    yield first;
    yield* { [Symbol.asyncIterator]: () => rest };
  }
  return { head: first.toString('latin1', 0, HEAD_BYTES), whole: whole() };
}

async function* gunzip(stream: Bytes): Bytes {
  try {
    yield* pipeline(stream, createGunzip(), () => undefined) as Bytes;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code?.startsWith('Z_') !== true) throw error;
    throw badDump('The gzip file is incomplete or damaged. Copy it again.');
  }
}

function readArchive(stdin: Bytes, signal: AbortSignal): Bytes {
  // --create also prints the settings of the database, so that the user learns of them. The grants show whether it has had roles.
  const command = [...unprivileged('pg_restore'), '--file=-', '--create', '--no-owner'];
  const explain = ([line = '']: string[]): AgentError =>
    badDump(
      line.includes('unsupported version')
        ? `The dump is too new for PostgreSQL ${POSTGRES_VERSION}. Dump again with pg_dump --format=plain.`
        : `The dump is incomplete or damaged (${line.replace('pg_restore: error: ', '')}). Copy it again, or dump again.`,
    );
  return outputOf(signal, (options) => runInBackground(command, { ...options, stdin }, explain));
}

async function* toUtf8(stream: Bytes, encoding: string): Bytes {
  const decoder = new TextDecoder(encoding);
  for await (const chunk of stream) yield Buffer.from(decoder.decode(chunk, { stream: true }));
}

/** Yields one character for each byte, because the dump itself names its encoding. `saved` learns how the file was saved. */
export async function* readSql(
  file: Bytes,
  signal: AbortSignal,
  saved: { isUnicode: boolean; isFromWindows: boolean },
): AsyncGenerator<string> {
  let { head, whole } = await peek(file);
  if (head.startsWith('\x1f\x8b')) ({ head, whole } = await peek(gunzip(whole)));
  if (isTableOfContents(head)) throw badDump(PART_OF_FOLDER);
  if (DUMP_ARCHIVE.test(head)) ({ head, whole } = await peek(readArchive(whole, signal)));
  const encoding = encodingOf(Buffer.from(head, 'latin1'));
  if (encoding !== 'utf-8') ({ head, whole } = await peek(toUtf8(whole, encoding)));
  const mark = head.startsWith('\xef\xbb\xbf') ? 3 : 0;
  const [, refusal] = OTHER_FORMATS.find(([pattern]) => pattern.test(head.slice(mark))) ?? [];
  if (refusal !== undefined) throw badDump(refusal);

  // In a file with Unix line ends, a carriage return is a part of the data.
  const isFromWindows = /^[^\n]*\r\n/.test(head);
  [saved.isUnicode, saved.isFromWindows] = [encoding !== 'utf-8' || mark > 0, isFromWindows];
  let start = mark;
  let held = '';
  for await (const chunk of whole) {
    const text = held + chunk.toString('latin1', start);
    [start, held] = [0, isFromWindows && text.endsWith('\r') ? '\r' : ''];
    // psql would silently drop the rest of that line.
    if (text.includes('\0')) throw badDump('The file is damaged: it contains NUL bytes. Copy it again.');
    yield isFromWindows ? text.replaceAll(/\r(?=\n|$)/g, '') : text;
  }
  yield '\n';
}
