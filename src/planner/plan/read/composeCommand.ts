/** Turns the `command` or `entrypoint` of a Compose service into a line for a shell. */
import { quote } from '../../../core/parse/shellWord';
import { itemsOf, textOf } from './composeFiles';

/** `$$`, `$NAME`, or `${NAME}` with an operator and plain text. A shell means the same by the last two. */
const EXPRESSION = /\$\$|\$(\w+)|\$\{(\w+)(?::?[-+?][^{}"`$\\]*)?\}/g;
const PART_OF_WORD = /\\(.)|"((?:[^"\\]|\\.)*)"|'([^']*)'|\s+/gs;

interface ShellCommand {
  readonly line: string;
  /** The variables that are left to the shell. */
  readonly variables: readonly string[];
}

function splitWords(line: string): string[] {
  // A character that no command has separates the words.
  const unquote = (_: string, char?: string, double?: string, single?: string): string =>
    char ?? single ?? double?.replaceAll(/\\(.)/gs, '$1') ?? '\uFFFF';
  return line.trim().replaceAll(PART_OF_WORD, unquote).split('\uFFFF');
}

/** In `word`, each of the `expressions` stands as its index between two zero characters. */
function quoteWord(word: string, expressions: readonly string[]): string {
  const parts = word.split('\0');
  const quoted = parts.map((part, index) => {
    if (index % 2 === 1) return `"${expressions[Number(part)] ?? ''}"`;
    return part === '' && parts.length > 1 ? '' : quote(part);
  });
  return quoted.join('');
}

/** Compose uses no shell, so each word is quoted. */
export function parseCommand(value: unknown): ShellCommand | undefined {
  if (value === undefined || value === null) return undefined;
  const expressions: string[] = [];
  const variables: string[] = [];
  const mark = (expression: string, plain?: string, braced?: string): string => {
    if (expression === '$$') return '$';
    variables.push(plain ?? braced ?? '');
    return `\0${expressions.push(expression) - 1}\0`;
  };
  const marked = itemsOf(value).map((item) => textOf(item).replaceAll('\0', '').replaceAll(EXPRESSION, mark));
  const words = Array.isArray(value) ? marked : marked.filter(Boolean).flatMap(splitWords);
  return { line: words.map((word) => quoteWord(word, expressions)).join(' '), variables };
}
