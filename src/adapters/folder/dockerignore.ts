import path from 'node:path';
import { invalidInput } from '../../core/model/errors';
import { describeDamage } from '../../core/parse/text';
import { compilePattern, type IgnorePattern } from './ignorePattern';

const MAX_PATTERN_LENGTH = 1000;

interface Rule extends IgnorePattern {
  /** It begins with `!`, and brings back what earlier lines have excluded. */
  readonly isException: boolean;
}

/** What a .dockerignore says about one file or folder. */
export interface Verdict {
  readonly isIgnored: boolean;
  /** False: nothing in this folder is sent, so it need not be read. */
  maySendBelow(): boolean;
  /** The verdict on an entry of this folder. */
  of(entry: string): Verdict;
}

/**
 * The verdict on the folder that has the file. As in Docker, a backslash separates folders on Windows, and escapes elsewhere.
 * @throws ClusterError invalidInput
 */
export function parseDockerignore(text: string, fileName: string, separator: string = path.sep): Verdict {
  const lines = text.split(text.includes('\n') ? '\n' : '\r');
  const rules = lines.flatMap((line, index) => {
    try {
      return line.startsWith('#') || line.trim() === '' ? [] : [parseRule(line.trim().replaceAll(separator, '/'))];
    } catch (error) {
      if (!(error instanceof SyntaxError)) throw error;
      throw invalidInput(`Line ${index + 1} of ${fileName} is not valid: ${error.message}.`);
    }
  });

  const verdict = (name: string, isIgnored: boolean, matched: ReadonlySet<Rule>): Verdict => ({
    isIgnored,
    maySendBelow: () =>
      !isIgnored || rules.some((rule) => rule.isException && (matched.has(rule) || rule.mayMatchBelow(name))),
    of(entry) {
      const inner = name === '' ? entry : `${name}/${entry}`;
      const found = new Set<Rule>();
      let ignores = false;
      for (const rule of rules) {
        // As in Docker, a rule is tried only where it would change the verdict. It then holds for everything below.
        if (matched.has(rule) || (rule.isException === ignores && rule.matches(inner))) {
          found.add(rule);
          ignores = !rule.isException;
        }
      }
      return verdict(inner, ignores, found);
    },
  });
  return verdict('', false, new Set());
}

function parseRule(line: string): Rule {
  const damage = describeDamage(line);
  if (damage !== undefined) throw new SyntaxError(`it ${damage}`);
  if (line.length > MAX_PATTERN_LENGTH) {
    throw new SyntaxError(`it has ${line.length} characters, at most ${MAX_PATTERN_LENGTH} allowed`);
  }
  // Docker cleans a line twice: without its `!` when it reads the file, and with it when it makes the pattern.
  const sign = line.startsWith('!') ? '!' : '';
  const name = line.slice(sign.length).trim();
  const pattern = clean(sign + (name === '' ? '' : clean(name).replace(/^\/(?=.)/, '')));
  if (pattern === '!') throw new SyntaxError('a ! needs a name after it');
  return { ...compilePattern(pattern.replace(/^!/, '')), isException: pattern.startsWith('!') };
}

const clean = (name: string): string => path.posix.normalize(name.trim()).replace(/(?<=.)\/$/, '');
