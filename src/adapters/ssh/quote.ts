import { invalidInput } from '../../core/model/errors';
import { quote } from '../../core/parse/shellWord';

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
