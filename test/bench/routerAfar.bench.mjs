/** The router for distant visitors over HTTPS, beside Caddy. docs/development/performance.md has the method. */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import path from 'node:path';
import { cached } from '../../scripts/base/cache.mjs';
import { runInRig } from '../../scripts/cluster/runInRig.mjs';

/** It needs root, and about ten minutes. */
export const isOnRequest = true;

const CADDY = 'caddy=2.11';

export async function measure() {
  if (!existsSync('/usr/bin/valgrind.bin'))
    throw new Error("The router's instructions are counted by Debian's valgrind. Install it.");
  if (spawnSync('micromamba', ['--version']).status !== 0)
    throw new Error('Caddy is installed with micromamba. Install that.');
  const options = ['--yes', '--override-channels', '--channel=conda-forge'];
  const folder = cached('caddy', [CADDY], (into) =>
    execFileSync('micromamba', ['create', ...options, '--prefix', path.join(into, 'caddy'), CADDY]),
  );
  return await runInRig('test/bench/cluster/routerAfar.ts', [path.join(folder, 'caddy', 'bin', 'caddy')], []);
}
