/** The cost of counting requests and keeping logs. docs/development/performance.md has the method. */
import { buildExtension } from '../../scripts/build/build.mjs';
import { runInRig } from '../../scripts/cluster/runInRig.mjs';

/** It needs root, and the whole computer. */
export const isOnRequest = true;

export async function measure() {
  await buildExtension();
  return await runInRig('test/bench/cluster/traffic.ts', []);
}
