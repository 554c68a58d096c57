import { invalidInput } from '../../core/model/errors';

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

/** Converts an argument list to the command line that sshd passes to the user's shell. Nothing else builds command lines. */
export function commandLine(command: readonly string[]): string {
  if (command.length === 0) {
    throw invalidInput('There is no command to run.');
  }
  const [program = '', ...args] = command;
  // `A=b` in first place would be an assignment, not a program.
  const first = program.includes('=') ? `'${program.replaceAll("'", "'\\''")}'` : quote(program);
  return [first, ...args.map(quote)].join(' ');
}
