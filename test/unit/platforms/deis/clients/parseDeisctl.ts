import { splitLines } from '../../../../../src/core/parse/lines';
import { parseDeisctlLine, type DeisctlEvent } from '../../../../../src/platforms/deis/clients/deisctl';

/** The whole output at once, with which the reader of chunks has to agree. */
export const parseDeisctl = (text: string): DeisctlEvent[] =>
  splitLines(text).flatMap((line) => parseDeisctlLine(line) ?? []);
