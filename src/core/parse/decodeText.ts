/** A file of the user is in UTF-8, or in UTF-16 as Windows PowerShell writes it, with or without a byte-order mark. */
export function encodingOf([first, second]: Uint8Array): string {
  const isBigEndian = (first === 0xfe && second === 0xff) || (first === 0 && second !== 0);
  const isLittleEndian = (first === 0xff && second === 0xfe) || (first !== 0 && second === 0);
  return isBigEndian ? 'utf-16be' : isLittleEndian ? 'utf-16le' : 'utf-8';
}

export const decodeText = (bytes: Uint8Array): string => new TextDecoder(encodingOf(bytes)).decode(bytes);
