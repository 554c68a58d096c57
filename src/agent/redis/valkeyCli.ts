import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { REDIS_HOST } from '../../protocol/redis';
import { callOwnAgent } from '../system/callOwnAgent';

/** Runs in the process that has the terminal, with the rights of the app. Resolves with the exit code. */
export async function runValkeyCli(app: string): Promise<number> {
  const { port, password } = await callOwnAgent('redisLogin', { app });
  const env = { ...process.env, REDISCLI_AUTH: password, REDISCLI_HISTFILE: '/dev/null' };
  const child = spawn('/usr/bin/valkey-cli', ['-h', REDIS_HOST, '-p', `${port}`], { stdio: 'inherit', env });
  // Ctrl+C reaches both processes, and must only end a command that blocks.
  process.on('SIGINT', () => undefined);
  await once(child, 'exit');
  return child.exitCode ?? 128;
}
