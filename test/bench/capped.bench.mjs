/** The first deploy with a database, on nodes that each have a share of the processor. docs/development/performance.md has the method. */
import { buildExtension } from '../../scripts/build/build.mjs';
import { runInRig } from '../../scripts/cluster/runInRig.mjs';

/** It needs root, micromamba, and the whole computer for a quarter of an hour. BENCH_RUNS=1 shortens it. */
export const isOnRequest = true;

export async function measure() {
  await buildExtension();
  return await runInRig('test/bench/cluster/capped.ts', [process.env.BENCH_RUNS ?? 3], ['node:24-trixie-slim']);
}
