/** How long the console, `pg:psql`, a staging copy and maintenance take on three nodes, beside what a user would do by hand. */
import { buildExtension } from '../../scripts/build/build.mjs';
import { runInRig } from '../../scripts/cluster/runInRig.mjs';

/** It needs root, and the whole computer for about four minutes. */
export const isOnRequest = true;

export async function measure() {
  await buildExtension();
  return await runInRig('test/bench/cluster/commands.ts', []);
}
