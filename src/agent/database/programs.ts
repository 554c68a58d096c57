import { POSTGRES_PROGRAMS } from '../../protocol/database/server';
import { randomBytes } from 'node:crypto';
import { runProgram, type RunOptions } from '../system/program';

/** Children inherit the agent's high priority. A backup or a restore must give way to the database instead. */
const IN_BACKGROUND = ['nice', '-n', '10', 'choom', '-n', '500', '--'];
const KEPT_LINES = 20;

/** For the programs that read a user's dump. */
export const unprivileged = (program: string): string[] => [
  'setpriv',
  '--reuid=nobody',
  '--regid=nogroup',
  '--clear-groups',
  '--no-new-privs',
  `${POSTGRES_PROGRAMS}/${program}`,
];

/** Runs a user's SQL from its input, up to the first error. */
export const restrictedPsql = (): string[] => [
  ...unprivileged('psql'),
  '-Xqw',
  '--output=/dev/null',
  '--set=ON_ERROR_STOP=1',
  // From here on psql refuses its own commands, such as \! and \copy.
  `--command=\\restrict ${randomBytes(12).toString('hex')}`,
  '--file=-',
];

/** Dumps the database that PGDATABASE names. */
export const PG_DUMP = [`${POSTGRES_PROGRAMS}/pg_dump`, '--format=custom', '--no-password', '--lock-wait-timeout=60s'];

/** If the program fails, `explain` makes the error from its last lines and its exit code. */
export async function runInBackground(
  command: readonly string[],
  options: RunOptions,
  explain: (lines: string[], code: number) => Error,
): Promise<void> {
  const last: string[] = [];
  const code = await runProgram([...IN_BACKGROUND, ...command], {
    ...options,
    env: { LC_ALL: 'C', HOME: '/nonexistent', ...options.env },
    onLine(line) {
      if (line.trim() !== '' && last.push(line.slice(0, 400)) > KEPT_LINES) last.shift();
      return options.onLine?.(line);
    },
  });
  if (code !== 0) throw explain(last.length > 0 ? last : [`exit code ${code}`], code);
}
