/** What the router's rules cost. docs/development/performance.md has the method. */
import { existsSync } from 'node:fs';
import { runInRig } from '../../scripts/cluster/runInRig.mjs';

/** It needs root. */
export const isOnRequest = true;

export async function measure() {
  if (!existsSync('/usr/bin/valgrind.bin'))
    throw new Error("The router's instructions are counted by Debian's valgrind. Install it.");
  return await runInRig('test/bench/cluster/routerRules.ts', []);
}
