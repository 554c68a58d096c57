/** Explains a mistake in the syntax of a deis.jsonc by what stands at its place. */
import { printParseErrorCode, type ParseError } from 'jsonc-parser';
import { quoted } from '../../model/nameRules';

type Code = ReturnType<typeof printParseErrorCode>;

const BACKSLASH = 'A backslash in a text must be doubled. Write a path with forward slashes.';

/** These are about a whole text or comment. */
const OF_TOKEN: Partial<Record<Code, string>> = {
  UnexpectedEndOfString: 'A closing double quote is missing. A text must be on one line, with \\n for a line break.',
  UnexpectedEndOfComment: 'A comment is not closed. End it with */.',
  InvalidEscapeCharacter: BACKSLASH,
  InvalidUnicode: BACKSLASH,
};

const MISSING: Partial<Record<Code, string>> = {
  CommaExpected: 'A comma is missing before this entry.',
  ColonExpected: 'A colon is missing after the key.',
  ValueExpected: 'A value is missing.',
  EndOfFileExpected: 'There is more text after the last closing brace.',
};

const INVISIBLE: Readonly<Record<string, string>> = {
  '\t': 'a tab',
  '\u00A0': 'a no-break space',
  '\u200B': 'a zero-width space',
  '\uFEFF': 'a byte-order mark',
};

function describeInvisible(character: string): string {
  if (character === '\0')
    return "A part of the file is in UTF-16, as PowerShell's >> writes it. Type that part again, and save the file as UTF-8.";
  const code = (character.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0');
  const advice = character === '\t' ? 'In a text, write \\t or a space.' : 'Remove it, or type a plain space instead.';
  return `The line has ${INVISIBLE[character] ?? 'an invisible character'} (U+${code}). ${advice}`;
}

/** For something that JSON does not have at all. */
function describeSymbol(found: string): string | undefined {
  if (/^(?:<{7}|={7}|>{7}|\|{7})/.test(found))
    return 'This is a conflict marker of git. Keep one side of the conflict, and remove its markers.';
  if (found.startsWith('```')) return 'This is a code fence of Markdown. Remove the lines that begin with ```.';
  if (/^(?:true|false)$/i.test(found)) return `Write ${found.toLowerCase()} in lowercase.`;
  if (/^(?:true|false)?;/.test(found)) return 'Write a comma in place of the semicolon.';
  if (found.startsWith('=')) return 'Write a colon in place of the equals sign.';
  if (found.startsWith('#')) return 'A comment begins with //, and not with #.';
  const quote = /^['`‘’‚“”„«»]/.exec(found)?.[0];
  return quote && `${quoted(quote)} is not a quote in JSON. Put keys and texts in straight double quotes.`;
}

export function explainSyntax(text: string, { error, offset, length }: ParseError): string {
  const code = printParseErrorCode(error);
  const found = text.slice(offset, offset + length);
  const before = text.slice(0, offset);
  if (OF_TOKEN[code] !== undefined) return OF_TOKEN[code];
  if (found === '') return 'The file ends before all its braces and brackets are closed. Add the missing one.';

  const isSymbol = code === 'InvalidSymbol';
  // The parser ends a symbol at a slash, and JSON allows all but the control characters inside a text.
  const invisible = isSymbol
    ? /[\p{C}\p{Z}]/u.exec(found + (text[offset + length] === '\0' ? '\0' : ''))
    : code === 'InvalidCharacter' && /\p{Cc}/u.exec(found);
  if (invisible) return describeInvisible(invisible[0]);
  const ofSymbol = isSymbol ? describeSymbol(found) : undefined;
  if (ofSymbol !== undefined) return ofSymbol;

  if (/^[\]}]$/.test(found) && (code === 'CommaExpected' || code === 'PropertyNameExpected'))
    return `This ${found} does not match the brace or bracket that is open. Close that one first.`;
  if (found === ',' && /[,[{]$/.test(before.trimEnd())) return 'There is a comma too many. Remove it.';
  if (/^\d/.test(found) && before.endsWith('0')) return 'A number must not begin with a zero.';
  if (before.endsWith('"') && !/^[",\]}]/.test(found))
    return `A text ends at the quote before ${quoted(found)}. If that quote belongs to the text, write \\". Otherwise a quote, a colon or a comma is missing.`;
  return MISSING[code] ?? `${quoted(found)} is not expected here. Keys and texts must be in double quotes.`;
}
