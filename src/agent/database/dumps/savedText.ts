/**
 * PowerShell's > decodes a program's output with the console's code page, and saves it as Unicode. The encoding that the dump names is
 * then out of date, and if the code page was another one, each letter outside ASCII has turned into other signs.
 */
import type { Piece } from '../../../core/deploy/sql/lexer';
import { starting } from './names';

const NAMING_ENCODING = starting(String.raw`SET (?:client_encoding\s*(?:=|TO)|NAMES)\s*'?([\w-]+)`);
const MAX_WORDS = 300;
const WORD = /[A-Za-z]{0,20}[\x80-\xff][A-Za-z\x80-\xff]*/g;
/** Sound text has these too, but in few of its words. */
const GARBLED = new RegExp(
  [
    '\ufffd',
    // Lines and blocks: K├╢ln, Stra▀e.
    String.raw`\p{L}[─-▟]|[─-▟]\p{L}|[├┬┼][^─-╿]`,
    // UTF-8 that was taken for Windows-1252: KÃ¶ln.
    String.raw`[ÂÃÅÐÑ][\x80-\xbf\p{P}\p{S}]|â€`,
    // A sign between letters, or a capital after a small one: K÷ln, cafΘ.
    String.raw`\p{L}[\p{Sm}\p{No}ⁿ]\p{Ll}|\p{Ll}(?![A-Z])\p{Lu}`,
  ].join('|'),
  'u',
);

export class SavedText {
  /** The file is in UTF-16 or begins with a byte-order mark, neither of which pg_dump writes. */
  isUnicode = false;
  isFromWindows = false;
  private named = 'UTF8';
  private readonly words: string[] = [];

  /** Whether the piece names an encoding that no longer holds. */
  takes({ kind, text }: Piece): boolean {
    if (!this.isUnicode && !this.isFromWindows) return false;
    const named = kind === 'statement' ? NAMING_ENCODING.exec(text)?.[1] : undefined;
    if (named !== undefined && this.isUnicode) return true;
    this.named = named ?? this.named;
    const encoding = /^UTF-?8$/i.test(this.named) ? 'utf8' : /^(?:WIN1252|LATIN1)$/i.test(this.named) && 'latin1';
    if (encoding === false || this.words.length >= MAX_WORDS || !/[\x80-\xff]/.test(text)) return false;
    for (const { 0: word, index } of text.matchAll(WORD)) {
      // Rows arrive in pieces that may end within a letter.
      const isWhole = /^[^\x80-\xbf]/.test(word) && index + word.length < text.length;
      if (isWhole && this.words.push(Buffer.from(word, 'latin1').toString(encoding)) >= MAX_WORDS) break;
    }
    return false;
  }

  /** A sentence, if the text is damaged. */
  findDamage(): string[] {
    const garbled = this.words.filter((word) => GARBLED.test(word));
    if (garbled.length * 3 <= this.words.length) return [];
    return [
      `Saving the dump as text has damaged its letters, as in "${garbled[0]?.slice(0, 20)}". Dump again with pg_dump --file=FILE instead of > FILE.`,
    ];
  }
}
