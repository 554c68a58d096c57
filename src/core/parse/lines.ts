/** Colours and other CSI sequences. Some programs write them even without a terminal. */
// eslint-disable-next-line no-control-regex -- the escape character is what we look for
const COLOURS = /\u001b\[[0-9;?]*[A-Za-z]/g;

export const stripColours = (text: string): string => text.replaceAll(COLOURS, '');

/**
 * Splits at LF, CR LF and single CR, with which a program rewrites its progress line. Removes colours, trailing spaces and
 * empty lines.
 */
export function splitLines(text: string): string[] {
  return stripColours(text)
    .split(/[\r\n]+/)
    .map((line) => line.trimEnd())
    .filter((line) => line !== '');
}

export interface LineReader {
  /** Returns the lines that are complete now. */
  push(chunk: string): string[];
  /** Returns the last line at the end of the stream. */
  end(): string[];
}

/** Splits output that arrives in chunks. A line is returned once its CR or LF has arrived. */
export function createLineReader(): LineReader {
  let rest = '';
  return {
    push(chunk) {
      rest += chunk;
      const end = Math.max(rest.lastIndexOf('\n'), rest.lastIndexOf('\r')) + 1;
      const complete = rest.slice(0, end);
      rest = rest.slice(end);
      return splitLines(complete);
    },
    end() {
      const last = rest;
      rest = '';
      return splitLines(last);
    },
  };
}
