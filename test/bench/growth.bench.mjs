/** A deploy and an idle node of a cluster with 40 apps, beside those of the same cluster with four. */
import { buildExtension } from '../../scripts/build/build.mjs';
import { runInRig } from '../../scripts/cluster/runInRig.mjs';

/** It needs root, and the whole computer for about twelve minutes. */
export const isOnRequest = true;

export async function measure() {
  await buildExtension();
  return await runInRig('test/bench/cluster/growth.ts', []);
}
