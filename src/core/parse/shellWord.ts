import { invalidInput } from '../model/errors';

/** Words without special characters for a shell. */
const PLAIN = /^[\w@%+=:,./-]+$/;

/**
 * Quotes one word for a POSIX shell. Single quotes protect everything except a single quote, which is written outside of them.
 * @throws ClusterError invalidInput for a NUL, which an argument can't contain
 */
export function quote(word: string): string {
  if (word.includes('\0')) {
    throw invalidInput('A command cannot contain a NUL character.');
  }
  return PLAIN.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}
