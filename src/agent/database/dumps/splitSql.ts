/** Splits a dump as it arrives. */
import { Splitter, type Piece } from '../../../core/deploy/sql/lexer';
import { formatSize } from '../../../core/model/format';
import { badDump, PART_OF_FOLDER } from './dumpFile';

/** A statement is held in memory. The rows of COPY are not, so they have no limit. */
const MAX_STATEMENT_BYTES = 2 ** 24;

/** Yields batches of pieces that together are the whole script. */
export async function* splitSql(script: AsyncIterable<string>): AsyncGenerator<Piece[]> {
  const splitter = new Splitter();
  let scanned = 0;
  for await (const chunk of script) {
    splitter.rest += chunk;
    // A long statement is scanned again only when it has doubled.
    if (splitter.rest.length < Math.min(2 * scanned, MAX_STATEMENT_BYTES)) continue;
    yield [...splitter.takeComplete()];
    scanned = splitter.rest.length;
    if (scanned > MAX_STATEMENT_BYTES)
      throw badDump(
        `A statement is longer than ${formatSize(MAX_STATEMENT_BYTES)}. Dump again without --inserts, or with Supabase's --use-copy.`,
      );
  }
  yield [...splitter.takeComplete()];
  // Rows without their COPY, as in the .dat files of such a dump.
  if (!splitter.isInRows && /^(?!.*\sFROM stdin;).*\n\\\.\n+$/s.test(splitter.rest)) throw badDump(PART_OF_FOLDER);
  if (splitter.rest !== '')
    throw badDump(
      `The file is incomplete or damaged: it ends in ${splitter.isInRows ? 'the rows of a table' : 'a statement that lacks its semicolon or a closing quote'}. Copy it again, or dump again.`,
    );
}
