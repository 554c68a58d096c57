/** Builds of the product that are older or newer than today's. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { run } from '../../base/program';
import { stage } from '../rig/stage';

/** Version 0.2.0, the first with Docker Swarm. */
export const RELEASE = '2216bb0e';
export const VERSION_0_3 = '10f31178';
/** A later release of version 0.3.0, and the first with Redis, shared folders and access keys. */
export const FIRST_WITH_REDIS = '8230fbec';
export const VERSION_0_4 = '6ce43d04';
export const VERSION_0_5 = '04aefc69';
export const VERSION_0_6 = 'e94932b0';
export const VERSION_0_7 = '2c8aa64e';
export const VERSION_0_8 = '824047bc';
/** The last version whose Redis has Sentinels. */
export const VERSION_0_9 = '08efec19';
/** The last version whose apps can all call each other. */
export const VERSION_0_10 = 'd54e193c5';
/** Change this after every release, and give the former one a place in chain.test.ts. */
export const LAST_RELEASE = VERSION_0_10;

/** Why the release can't be built here, or false. */
export const whyNoRelease = (commit = RELEASE): string | false =>
  spawnSync('git', ['cat-file', '-e', `${commit}^{commit}`]).status !== 0 &&
  `The history of this checkout lacks ${commit}. Run git fetch --unshallow.`;

/** Options for a test that needs a release. In a shallow clone it is skipped, but CI must not skip it. */
export const needsRelease = (commit: string) => ({ skip: process.env['CI'] !== 'true' && whyNoRelease(commit) });

/** Gives the folder with the release's bundles. */
export async function buildRelease(commit = RELEASE): Promise<string> {
  assert.equal(whyNoRelease(commit), false);
  return (await run(process.execPath, 'scripts/cluster/release.mjs', commit)).trim();
}

/** The agent's program in a folder of bundles. */
export const readAgent = (dist: string): Promise<string> => readFile(path.join(dist, 'agent.cjs'), 'utf8');

/** Today's agent with the next version number. */
export async function buildNextAgent(): Promise<string> {
  const folder = `${stage.folder}/next-agent`;
  await run(process.execPath, 'scripts/cluster/nextAgent.mjs', folder);
  return await readAgent(folder);
}
