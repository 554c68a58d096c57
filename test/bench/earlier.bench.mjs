/** A new cluster on this computer and its first deploy with a database, beside those of version 0.9.0. docs/development/performance.md has the method. */
import { buildExtension } from '../../scripts/build/build.mjs';
import { runInRig } from '../../scripts/cluster/runInRig.mjs';

/** It needs root, micromamba, and the whole computer for a quarter of an hour. BENCH_RUNS=1 shortens it. */
export const isOnRequest = true;

export async function measure() {
  await buildExtension();
  return await runInRig('test/bench/cluster/earlier.ts', [process.env.BENCH_RUNS ?? 3], ['node:24-trixie-slim']);
}
