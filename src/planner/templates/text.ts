/** What all templates write with. */

/** Nothing, a text, or lines. */
type Part = string | number | false | undefined | readonly Part[];

const linesOf = (part: Part): string[] =>
  part === false || part === undefined ? [] : typeof part === 'object' ? part.flatMap(linesOf) : [String(part)];

/** No name from a folder contains this character. */
const LEFT_OUT = '\0';

/**
 * Lines as they stand in the template, without the indentation of the first. Backslashes stay as they are. A line whose part is false,
 * undefined or an empty list is left out.
 */
export function lines({ raw }: TemplateStringsArray, ...parts: readonly Part[]): string {
  const indentation = /^\n */.exec(raw[0] ?? '')?.[0] ?? '\n';
  const filled = raw.map((text, index) => {
    const before = index === 0 ? [''] : linesOf(parts[index - 1]);
    return (before.length === 0 ? LEFT_OUT : before.join('\n')) + text.replaceAll(indentation, '\n');
  });
  const all = filled.join('').split('\n').slice(1, -1);
  return all.filter((line) => !line.includes(LEFT_OUT)).join('\n');
}

/** One instruction, with a line for each assignment. */
export const env = (assignments: readonly string[]): string | false =>
  assignments.length > 0 && `ENV ${assignments.join(' \\\n    ')}`;

export const cmd = (words: readonly string[]): string =>
  `CMD [${words.map((word) => JSON.stringify(word)).join(', ')}]`;

/** Deis V1 sets no PORT, and reads no Procfile. */
export const expose = (port: number): string => lines`
  ENV PORT=${port}
  EXPOSE ${port}
`;

/** Enough for the headers that the router passes on. Node and the servers of Python accept less by default. */
export const HEADER_BYTES = 65_536;
