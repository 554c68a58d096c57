import assert from 'node:assert/strict';
import { cpSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { TestContext } from 'node:test';
import { chosenLines, type Plan } from '../../../src/core/deploy/plan/plan';
import type { DeploySource } from '../../../src/core/ports/apps';
import { deploy } from '../apps/apps';
import { serveNpmPackages } from '../rig/npmPackages';
import { stage } from '../rig/stage';
import { context, type OpenCluster } from '../rig/window';

export function addPage(folder: string, name: string): void {
  cpSync(path.resolve('test/fixtures/generated', name), folder, { recursive: true });
}

/** A copy of what the generator has made, with a page that reads a table. */
export async function generated(t: TestContext, name: string): Promise<string> {
  const made = stage.generated[name] ?? assert.fail(`The rig has no project ${name}.`);
  const npm = await serveNpmPackages(`${made}/cache`);
  t.after(() => npm.close());
  const folder = mkdtempSync(path.join(stage.folder, 'app-'));
  cpSync(`${made}/app`, folder, { recursive: true });
  addPage(folder, name);
  writeFileSync(`${folder}/package-lock.json`, npm.lockOf(folder));
  return folder;
}

export function edit(file: string, from: string | RegExp, to: string): void {
  const text = readFileSync(file, 'utf8');
  assert.notEqual(text.replace(from, to), text, `${file} has no ${String(from)}`);
  writeFileSync(file, text.replace(from, to));
}

export async function planOf({ operator: { plans }, id }: OpenCluster, app: string, folder: string): Promise<Plan> {
  return plans.make(await plans.readFolder(folder), { app, ...(await plans.readApps(id, app, context.signal)) });
}

/** Gives the app's address. After a failure, it prints the end of the output. */
export async function release(cluster: OpenCluster, app: string, source: DeploySource): Promise<string> {
  let output = '';
  try {
    return (await deploy(cluster, app, source, { write: (text) => void (output += text) })).address;
  } catch (error) {
    process.stderr.write(output.slice(-6000));
    throw error;
  }
}

/** Carries out the plan as it is offered, in the steps of the window. */
export async function deployPlan(cluster: OpenCluster, app: string, folder: string): Promise<string> {
  const { operator, id } = cluster;
  const plan = await planOf(cluster, app, folder);
  assert.deepEqual([plan.refusals, chosenLines(plan, 'missing')], [[], []]);
  for (const { drafts } of chosenLines(plan, 'dockerfile')) {
    writeFileSync(`${folder}/Dockerfile`, drafts[0].dockerfile);
    writeFileSync(`${folder}/.dockerignore`, drafts[0].dockerignore ?? '');
  }
  await operator.apps.create(id, app, context);
  await operator.plans.configure(id, plan, new Map(), context, true);
  if (chosenLines(plan, 'database').length > 0) await operator.databases.add(id, app, context);
  await operator.plans.configure(id, plan, new Map(), context);
  return await release(cluster, app, chosenLines(plan, 'app')[0]?.deploys ?? assert.fail());
}
