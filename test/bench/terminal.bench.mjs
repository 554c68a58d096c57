/** How long the terminal's `info` takes, from the start of OpenSSH's client to its end, on an idle cluster of five nodes. */
import { buildExtension } from '../../scripts/build/build.mjs';
import { runInRig } from '../../scripts/cluster/runInRig.mjs';

/** It needs root, and the whole computer. */
export const isOnRequest = true;

export async function measure() {
  await buildExtension();
  return await runInRig('test/bench/cluster/terminal.ts', []);
}
