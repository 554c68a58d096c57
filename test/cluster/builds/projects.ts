/** Deploys projects of test/fixtures/real as a user does: through the plan, with the generated Dockerfile and real packages. */
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { cpSync, mkdtempSync } from 'node:fs';
import path from 'node:path';
import { after, before, describe, it } from 'node:test';
import { visit } from '../apps/apps';
import { assertNoWarning } from '../checks/warnings';
import { deployPlan } from '../deploy/firstDeploy';
import { sqlAsApp } from '../rig/database';
import { nodesOf } from '../rig/nodes';
import { openRegistries } from '../rig/registries';
import { publishReplica } from '../rig/replicas';
import { stage } from '../rig/stage';
import { context, openCluster, openOperator, swarmSpec, type OpenCluster } from '../rig/window';
import { writeLock, type Lock } from './locks';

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

/** Three nodes are the smallest cluster. The first project with a database makes the product install the server. */
async function openSmallCluster(): Promise<OpenCluster> {
  const operator = await openOperator('builds');
  const [known] = operator.snapshots();
  const { id } = known ?? (await operator.clusters.create(swarmSpec('builds', { instances: 3 }), context));
  return openCluster(operator, id);
}

async function deployProject(cluster: OpenCluster, { name, lock }: Project): Promise<DeployedProject> {
  const folder = mkdtempSync(path.join(stage.folder, 'app-'));
  cpSync(path.resolve('test/fixtures/real', name), folder, { recursive: true });
  if (lock !== undefined) await writeLock(folder, lock);
  let output = '';
  const address = await deployPlan(cluster, name, folder, (text) => (output += text));
  return { cluster, app: name, address, output };
}

/** The projects take turns, because the registries are open to all while a build runs. DEIS_TEST_PROJECTS selects some by name. */
export function describeProjects(title: string, projects: readonly Project[]): void {
  const wanted = process.env['DEIS_TEST_PROJECTS']?.split(',');
  const chosen = projects.filter(({ name }) => wanted?.includes(name) ?? true);
  const images = Object.keys(stage.replicas);
  const lacksReplicas = images.length === 0 && process.env['CI'] !== 'true';
  const skip = lacksReplicas ? 'micromamba is not installed.' : chosen.length === 0;

  describe(title, { skip }, () => {
    let cluster: OpenCluster;
    let undo: (() => Promise<void>)[] = [];
    before(async () => {
      assert.ok(images.length > 0, 'The replicas of the official images need micromamba.');
      undo = await Promise.all([openRegistries(), ...images.map(publishReplica)]);
      cluster = await openSmallCluster();
    });
    after(async () => {
      await Promise.all(undo.map((each) => each()));
      cluster.operator.dispose();
    });

    for (const project of chosen)
      it(`${project.name} ${project.shows}`, { timeout: 1_800_000 }, async (t) => {
        t.after(() => cluster.operator.apps.destroy(cluster.id, project.name, context));
        const deployed = await deployProject(cluster, project);
        for (const check of project.checks) await check(deployed);
        await assertNoWarning(cluster, project.name);
      });
  });
}
