/** Builds of the product that are older or newer than today's. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import * as esbuild from 'esbuild';
import { VERSION } from '../../../src/agent/protocol';
import { run } from '../../base/program';

export const RELEASE = '2216bb0e';

/** Why the release can't be built here, or false. */
export const whyNoRelease = (): string | false =>
  spawnSync('git', ['cat-file', '-e', `${RELEASE}^{commit}`]).status !== 0 &&
  `The history of this checkout lacks ${RELEASE}. Run git fetch --unshallow.`;

/** Gives the folder with the release's bundles. */
export const buildRelease = async (): Promise<string> =>
  (await run(process.execPath, 'scripts/cluster/release.mjs', RELEASE)).trim();

/** Today's agent with the next version number. */
export async function buildNextAgent(): Promise<string> {
  const raiseVersion = async ({ path }: esbuild.OnLoadArgs): Promise<esbuild.OnLoadResult> => ({
    contents: (await readFile(path, 'utf8')).replace(`const VERSION = ${VERSION};`, `const VERSION = ${VERSION + 1};`),
    loader: 'ts',
  });
  const { outputFiles } = await esbuild.build({
    entryPoints: ['src/agent/daemon/main.ts'],
    bundle: true,
    platform: 'node',
    loader: { '.sh': 'text' },
    // As in buildAgent.
    alias: { 'jsonc-parser': 'jsonc-parser/lib/esm/main.js' },
    write: false,
    plugins: [{ name: 'next', setup: (build) => build.onLoad({ filter: /agent\/protocol\.ts$/ }, raiseVersion) }],
  });
  return outputFiles[0]?.text ?? assert.fail();
}
