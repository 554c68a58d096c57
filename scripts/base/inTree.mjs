import { execFileSync } from 'node:child_process';
import { proxySettings } from './mirror.mjs';

/** Runs a program of the Debian in `tree`. What it says is shown only when it fails. */
export const inTree = (tree, ...command) =>
  execFileSync('chroot', [tree, ...command], {
    stdio: ['ignore', 'ignore', 'pipe'],
    env: { PATH: '/usr/sbin:/usr/bin:/sbin:/bin', DEBIAN_FRONTEND: 'noninteractive', ...proxySettings() },
  });
