/** Swarm on real nodes, each figure beside the same work by plain `docker` commands. docs/swarm.md has the method. */
import { whyNoMachines } from '../../scripts/base/needs.mjs';
import { buildExtension } from '../../scripts/build/build.mjs';
import { runInRig } from '../../scripts/cluster/runInRig.mjs';

/** It needs root, and the whole computer for a quarter of an hour. */
export const isOnRequest = true;

export async function measure() {
  const reason = whyNoMachines();
  if (reason !== undefined) throw new Error(`Can't measure a cluster: ${reason}.`);
  await buildExtension();
  return await runInRig('test/bench/cluster/main.ts');
}
