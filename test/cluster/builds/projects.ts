/** Deploys projects of test/fixtures/real as a user does: through the plan, with the generated Dockerfile and real packages. */
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { visit } from '../apps/apps';
import { assertNoWarning } from '../checks/warnings';
import { deployPlan } from '../deploy/firstDeploy';
import { sqlAsApp } from '../rig/database';
import { nodesOf } from '../rig/nodes';
import type { OpenCluster } from '../rig/window';
import type { Lock } from './locks';
import { watchFiles } from './ordinaryUse';
import { copyProject } from './realPackages';

export interface DeployedProject {
  readonly cluster: OpenCluster;
  readonly app: string;
  readonly address: string;
  /** That of the build and the release command. */
  readonly output: string;
}

export type Check = (project: DeployedProject) => Promise<void> | void;

export interface Project {
  /** Its folder, and its app. */
  readonly name: string;
  /** Ends the title of its test. */
  readonly shows: string;
  readonly lock?: Lock;
  readonly checks: readonly Check[];
}

export const answers: Check = async ({ address }) => assert.match(await visit(address), /^200 [^]*The answer is 42\./);

/** The table is the test's, unless the project's migration has made it. */
export const readsRow =
  ({ isMigrated = false } = {}): Check =>
  async ({ cluster, app, address }) => {
    const text = randomUUID();
    if (!isMigrated) await sqlAsApp(cluster, app, 'CREATE TABLE notes (text text)');
    await sqlAsApp(cluster, app, `INSERT INTO notes (text) VALUES ('${text}')`);
    assert.equal(await visit(`${address}/note`), `200 ${text}`);
  };

/** Runs a script on a node, with the id of one of the app's web processes in `$id`. */
export async function atProcess(
  { cluster, app }: DeployedProject,
  script: string,
  ...words: string[]
): Promise<string> {
  const [{ name } = assert.fail()] = await nodesOf(cluster.id);
  const find = 'id=$(docker ps --quiet --filter "name=^$0_web" | head -n 1)';
  return await cluster.onNode(name, 'sh', '-ec', `${find}; ${script}`, app, ...words);
}

/** Runs a script as the user of a running web process, in its container. */
export const inProcess = (project: DeployedProject, script: string): Promise<string> =>
  atProcess(project, 'docker exec "$id" sh -ec "$1"', script);

export async function deployAndCheck(cluster: OpenCluster, { name, lock, checks }: Project): Promise<void> {
  let output = '';
  const address = await deployPlan(cluster, name, await copyProject(name, lock), (text) => (output += text));
  const assertNoRefusal = await watchFiles(cluster, name);
  for (const check of checks) await check({ cluster, app: name, address, output });
  await assertNoRefusal();
  await assertNoWarning(cluster, name);
}
