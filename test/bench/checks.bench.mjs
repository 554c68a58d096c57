/** The cost of checking running apps. docs/development/performance.md has the figures. */
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { buildAgent, buildExtension } from '../../scripts/build/build.mjs';
import { runInRig } from '../../scripts/cluster/runInRig.mjs';

/** It needs root, and the whole computer. */
export const isOnRequest = true;

const WITHOUT_CHECKS = 'dist/without-checks';
const LOOPS = /^ *repeat\('(?:checks|first connections)'.*$/gm;

const leaveOutLoops = {
  name: 'leave-out-loops',
  setup(build) {
    build.onLoad({ filter: /src\/agent\/daemon\/serve\.ts$/ }, async ({ path }) => {
      const source = await readFile(path, 'utf8');
      assert.equal(source.match(LOOPS)?.length, 2);
      return { contents: source.replaceAll(LOOPS, ''), loader: 'ts' };
    });
  },
};

export async function measure() {
  await buildExtension();
  await buildAgent(WITHOUT_CHECKS, [leaveOutLoops]);
  return await runInRig('test/bench/cluster/checks.ts', [WITHOUT_CHECKS]);
}
