const CONTROL = String.raw`\x1b\][^\x07\x1b\n]*(?:\x07|\x1b\\)?|\x1b\[[^@-~\n]*[@-~]?|[\x00-\x08\x0b-\x1f\x7f-\x9f]`;
const COLOUR = String.raw`(\x1b\[[\d;]{0,20}m)`;
const COLOUR_OR_CONTROL = new RegExp(`${COLOUR}|${CONTROL}`, 'g');

/** Colours are kept. Other control characters could move the cursor, change the title or write to the clipboard. */
export const printable = (line: string): string => line.replace(COLOUR_OR_CONTROL, '$1');

/** For a document, which shows no colours. */
export const withoutControls = (line: string): string => line.replace(COLOUR_OR_CONTROL, '');
