/** Swarm on real nodes, each figure beside the same work by plain `docker` commands. docs/swarm.md has the method. */
import { execFile } from 'node:child_process';
import path from 'node:path';
import { promisify } from 'node:util';
import { whyNoMachines } from '../../scripts/base/needs.mjs';
import { buildExtension, buildModule } from '../../scripts/build/build.mjs';
import { enter, withRig } from '../../scripts/cluster/rig.mjs';
import { ROOT } from '../../scripts/shared/root.mjs';

/** It needs root, and the whole computer for a quarter of an hour. */
export const isOnRequest = true;

export async function measure() {
  const reason = whyNoMachines();
  if (reason !== undefined) throw new Error(`Can't measure a cluster: ${reason}.`);
  const bundle = path.join(ROOT, 'dist', 'test', 'bench', 'cluster.mjs');
  await buildExtension();
  await buildModule('test/bench/cluster/main.ts', bundle);
  return await withRig(async (rig) => {
    const [program, ...args] = [...enter(rig), process.execPath, '--enable-source-maps', bundle];
    const running = promisify(execFile)(program, args);
    running.child.stderr.pipe(process.stderr);
    return JSON.parse((await running).stdout);
  });
}
