import { spawn } from 'node:child_process';
import { once } from 'node:events';

/** Runs a program with this process's output; resolves with its exit code. It ends when this process does. */
export async function runToEnd(program, args, options = {}) {
  const child = spawn(program, args, { stdio: 'inherit', ...options });
  const onExit = () => child.kill();
  process.once('exit', onExit);
  const [code] = await once(child, 'close');
  process.off('exit', onExit);
  return code;
}
