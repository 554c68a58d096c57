import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { databaseNameOf } from '../../../protocol/database/apps';
import { POSTGRES_PROGRAMS } from '../../../protocol/database/server';
import { callOwnAgent } from '../../system/callOwnAgent';
import { SOCKET_ENV } from '../sql';
import { chooseLogin } from '../../apps/variables/spareLogin';

/** Runs in the process that has the terminal, as the node's login user. Resolves with the exit code. */
export async function runPsql(app: string): Promise<number> {
  const { password, sparePassword } = await callOwnAgent('databaseLogin', { app });
  const name = databaseNameOf(app);
  const chosen = await chooseLogin(SOCKET_ENV, { user: name, password }, sparePassword);
  const login = { PGUSER: chosen.user, PGDATABASE: name, PGPASSWORD: chosen.password };
  const env = { ...process.env, ...SOCKET_ENV, ...login, LC_ALL: 'C.UTF-8', PSQL_HISTORY: '/dev/null' };
  const options = process.stdin.isTTY ? ['--pset=pager=off'] : ['--quiet', '--csv', '--set=ON_ERROR_STOP=1'];
  const child = spawn(`${POSTGRES_PROGRAMS}/psql`, ['--no-psqlrc', '--no-password', ...options], {
    stdio: 'inherit',
    env,
  });
  // Ctrl+C reaches both processes, and must only cancel the query.
  process.on('SIGINT', () => undefined);
  await once(child, 'exit');
  return child.exitCode ?? 128;
}
