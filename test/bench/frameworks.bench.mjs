/** The memory of new projects, for the table in docs/account.md. */
import { buildExtension } from '../../scripts/build/build.mjs';
import { runInRig } from '../../scripts/cluster/runInRig.mjs';

/** It needs root, and the whole computer. */
export const isOnRequest = true;

export async function measure() {
  await buildExtension();
  return await runInRig('test/bench/cluster/frameworks.ts', [], ['svelte', 't3', 'next', 'nest']);
}
