import { MB } from '../model/measures';
import { badReply } from './reply';
import { splitLines } from './lines';

export interface FileSystemUse {
  readonly device: string;
  /** Empty if df was called with `--output` without this column. */
  readonly mountedOn: string;
  readonly totalMb: number;
  readonly freeMb: number;
}

/** `1K-blocks`, `1024-blocks`, `1B-blocks`, `1-blocks`, `1M-blocks`. */
const UNITS: Readonly<Record<string, number>> = { '': 1, B: 1, K: 1024, M: MB };
const isCount = (word: string | undefined): boolean => word !== undefined && /^\d{1,16}$/.test(word);

function bytesPerBlock(header: string): number {
  const match = /(\d{1,9})([BKM]?)-blocks/.exec(header);
  const unit = UNITS[match?.[2] ?? ''];
  if (match === null || unit === undefined) {
    throw badReply('df', 'its header has no block size');
  }
  return Number(match[1]) * unit;
}

/**
 * Parses `df -P`, with or without a type column. The columns are found by three numbers in a row, because devices and mount
 * points may contain spaces.
 */
export function parseDf(text: string): FileSystemUse[] {
  const all = splitLines(text);
  // A login's own scripts may print first.
  const [header, ...lines] = all.slice(all.findIndex((line) => line.includes('-blocks')));
  const toMb = bytesPerBlock(header ?? '') / MB;
  return lines.map((line) => {
    const words = line.trim().split(/\s+/);
    const at = words.findIndex((word, i) => isCount(word) && isCount(words[i + 1]) && isCount(words[i + 2]));
    if (at < 0) {
      throw badReply('df', 'a line has unexpected columns');
    }
    return {
      device: words.slice(0, at).join(' '),
      mountedOn: words.slice(at + 4).join(' '),
      totalMb: Math.floor(Number(words[at]) * toMb),
      freeMb: Math.floor(Number(words[at + 2]) * toMb),
    };
  });
}
