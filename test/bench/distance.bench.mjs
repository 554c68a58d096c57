/** What a distance between the window and its nodes adds to a deploy and to other commands, beside plain Docker over SSH. */
import { buildExtension } from '../../scripts/build/build.mjs';
import { runInRig } from '../../scripts/cluster/runInRig.mjs';

/** It needs root, and the whole computer for about eight minutes. */
export const isOnRequest = true;

export async function measure() {
  await buildExtension();
  return await runInRig('test/bench/cluster/distance.ts', [process.env.BENCH_RUNS ?? 3]);
}
