/** Swarm on real nodes, each figure beside the same work by plain `docker` commands. docs/development/performance.md has the method. */
import { spawnSync } from 'node:child_process';
import { whyNoMachines } from '../../scripts/base/needs.mjs';
import { buildExtension } from '../../scripts/build/build.mjs';
import { runInRig } from '../../scripts/cluster/runInRig.mjs';

/** It needs root, and the whole computer for about 35 minutes. BENCH_RUNS=1 and BENCH_SKIP=refresh,memory shorten it. */
export const isOnRequest = true;

export const measure = () => measureCluster(process.env.BENCH_SKIP?.match(/\w+/g) ?? []);

export async function measureCluster(skipped) {
  const reason = whyNoMachines();
  if (reason !== undefined) throw new Error(`Can't measure a cluster: ${reason}.`);
  if (!skipped.includes('rate') && !skipped.includes('apps') && spawnSync('wrk', ['--version']).error !== undefined)
    throw new Error("The router's rate is measured with wrk. Install it, or set BENCH_SKIP=rate.");
  const needs = skipped.includes('first') ? [] : ['node:24-trixie-slim'];
  if (needs.length > 0 && spawnSync('micromamba', ['--version']).error !== undefined)
    throw new Error("The replica of Node's image is made with micromamba. Install it, or set BENCH_SKIP=first.");
  await buildExtension();
  return await runInRig('test/bench/cluster/main.ts', [process.env.BENCH_RUNS ?? 3, ...skipped], needs);
}
