import { execFileSync } from 'node:child_process';
import { proxySettings } from './mirror.mjs';

/**
 * How a program starts whose processes, mounts and network must never outlive this one, however it ends: the kernel ends all of it
 * with the first process of the container, and that one with its parent.
 */
export const contained = (...namespaces) => [
  'setpriv',
  '--pdeathsig',
  'KILL',
  'unshare',
  '--mount',
  '--pid',
  '--fork',
  '--kill-child',
  '--mount-proc',
  ...namespaces,
];

/** Runs a shell script in `folder`, with mounts of its own. When it fails, the error has its last lines. */
export function runContained(folder, script, ...parameters) {
  const [program, ...args] = [...contained(), 'bash', '-euc', `exec 2>&1\n${script}`, 'bash', ...parameters];
  const env = { PATH: '/usr/sbin:/usr/bin:/sbin:/bin', DEBIAN_FRONTEND: 'noninteractive', ...proxySettings() };
  try {
    execFileSync(program, args, { cwd: folder, env, stdio: ['ignore', 'pipe', 'pipe'], maxBuffer: 2 ** 26 });
  } catch (error) {
    const lines = `${error.stdout}${error.stderr}`.trimEnd().split('\n').slice(-15).join('\n');
    throw new Error(`Could not make ${folder}:\n${lines}`);
  }
}
