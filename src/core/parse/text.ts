/** Where the bytes of a user's file become text. */

/** Windows PowerShell writes UTF-16 with a byte-order mark. Every other file is taken for UTF-8. */
export function encodingOf([first, second]: Uint8Array): string {
  if (first === 0xff && second === 0xfe) return 'utf-16le';
  return first === 0xfe && second === 0xff ? 'utf-16be' : 'utf-8';
}

/** The text has no byte-order mark, and U+FFFD for each byte that is not in the encoding. */
export const decodeText = (bytes: Uint8Array): string => new TextDecoder(encodingOf(bytes)).decode(bytes);

/** Why this part of a decoded file can't be applied. It follows a subject such as "Line 3", and has no full stop at its end. */
export function describeDamage(text: string): string | undefined {
  if (text.includes('\0'))
    return "has NUL bytes, as UTF-16 without a byte-order mark has, or a part that PowerShell's >> has added. Type it again, and save the file as UTF-8";
  if (text.includes('\uFFFD'))
    return 'has a character that is not UTF-8, or that is already damaged. Save the text as UTF-8, and type that character again';
  return undefined;
}
