/** What the heavy work of one client costs the others. */
import { buildExtension } from '../../scripts/build/build.mjs';
import { runInRig } from '../../scripts/cluster/runInRig.mjs';

/** It needs root, and the whole computer. */
export const isOnRequest = true;

export async function measure() {
  await buildExtension();
  return await runInRig('test/bench/cluster/databaseLoad.ts', []);
}
