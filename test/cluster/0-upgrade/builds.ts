/** Builds of the product that are older or newer than today's. */
import { spawnSync } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { run } from '../../base/program';
import { stage } from '../rig/stage';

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
  const folder = `${stage.folder}/next-agent`;
  await run(process.execPath, 'scripts/cluster/nextAgent.mjs', folder);
  return await readFile(`${folder}/agent.cjs`, 'utf8');
}
