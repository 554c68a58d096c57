/** What is wrong with the way in which a project's SQL file was saved. It arrives decoded, with U+FFFD for each byte that is no UTF-8. */
import { withoutComments, type Piece } from '../../../core/deploy/sql/lexer';
import { DUMP_ARCHIVE } from '../../../core/model/deploys/tables';
import { starting } from './names';

const LOST_LETTER = '\xef\xbf\xbd';
const WITH_BODY = starting(String.raw`DO\b`, 'CREATE (?:OR REPLACE )?(?:FUNCTION|PROCEDURE) ');

/** What follows the name of a file that is no SQL at all. */
export function describeBinary(text: string): string | undefined {
  if (DUMP_ARCHIVE.test(text))
    return 'is an archive of pg_dump, and not SQL. Load it with Restore Database, or convert it with pg_restore --file';
  return text.includes('\0')
    ? 'has NUL bytes, so it is compressed, damaged or no text. Save it as plain SQL'
    : undefined;
}

/** Rows may have U+FFFD from their source. A file that was not saved as UTF-8 has lost all letters outside ASCII, and not only some. */
export const isDumpInUtf8 = (text: string): boolean =>
  /^SET client_encoding = 'UTF8';/m.test(text) && /[^\p{ASCII}\ufffd]/u.test(text);

/** A letter that is lost in a comment does no harm, also in the body of a function. */
export function hasLostLetter({ kind, text }: Piece): boolean {
  if (kind === 'gap' || kind === 'command' || !text.includes(LOST_LETTER)) return false;
  if (kind === 'rows') return true;
  return withoutComments(WITH_BODY.test(text) ? text.replaceAll(/\$\w{0,63}\$/g, ' ') : text).includes(LOST_LETTER);
}
