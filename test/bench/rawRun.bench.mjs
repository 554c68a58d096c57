/** How fast `run --raw` carries bytes beside ssh and `docker run`, and how much of a node's memory it takes. */
import { buildExtension } from '../../scripts/build/build.mjs';
import { runInRig } from '../../scripts/cluster/runInRig.mjs';

/** It needs root, and the whole computer. */
export const isOnRequest = true;

export async function measure() {
  await buildExtension();
  return await runInRig('test/bench/cluster/rawRun.ts', []);
}
