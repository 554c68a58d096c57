/** A deploy of one changed line beside that of version 0.10.0, and beside one that skips the check of the home page. */
import { buildExtension } from '../../scripts/build/build.mjs';
import { runInRig } from '../../scripts/cluster/runInRig.mjs';

/** It needs root, and the whole computer for a quarter of an hour. BENCH_RUNS=1 shortens it. */
export const isOnRequest = true;

export async function measure() {
  await buildExtension();
  return await runInRig('test/bench/cluster/change.ts', [process.env.BENCH_RUNS ?? 3]);
}
