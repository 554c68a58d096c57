import { type ClusterError, invalidInput } from '../../../core/model/errors';

/** Quoted text, an escaped character, or one that means nothing to a shell. */
const PART = /'([^']*)'|"((?:[^"\\$`]|\\[^])*)"|\\([^])|([^\s'"\\$`|&;<>()*?])/gy;

/**
 * The program and the arguments of a command, for an image that has no shell to read it.
 * @throws ClusterError invalidInput if the command needs a shell
 */
export function commandWords(app: string, command: string): string[] {
  const words: string[] = [];
  for (let rest = command.trim(); rest !== '';) {
    const parts = [...rest.matchAll(PART)];
    if (parts.length === 0 || rest.startsWith('#') || (words.length === 0 && /^\w+=/.test(rest))) throw needsShell(app);
    words.push(
      parts
        .map(
          ([, single, double, escaped, plain]) => single ?? double?.replace(/\\(["\\$`])/g, '$1') ?? escaped ?? plain,
        )
        .join(''),
    );
    // A line break would begin another command.
    rest = rest.slice(parts.reduce((sum, [text]) => sum + text.length, 0)).replace(/^[ \t]+/, '');
  }
  return words;
}

const needsShell = (app: string): ClusterError =>
  invalidInput(
    `The image of ${app} has no shell (/bin/sh), so variables, patterns, pipes and redirections don't work. Enter one program of the image with its arguments, and put special characters in single quotes.`,
  );
