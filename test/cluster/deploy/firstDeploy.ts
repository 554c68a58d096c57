import { appendFileSync, cpSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import assert from 'node:assert/strict';
import path from 'node:path';
import type { TestContext } from 'node:test';
import type { Deployed } from '../../../src/core/deploy/deployOperations';
import type { DatabaseOperations } from '../../../src/core/database/databaseOperations';
import type { DeployDisplay, DeployQuestions } from '../../../src/core/deploy/flow/shared/caller';
import { apiCallerQuestions } from '../../../src/core/deploy/flow/apiCallerQuestions';
import type { DeploySource } from '../../../src/core/ports/apps';
import { deploy } from '../apps/apps';
import { serveNpmPackages } from '../rig/npmPackages';
import { stage } from '../rig/stage';
import { context, type OpenCluster } from '../rig/window';
import { withSteps } from '../../bench/cluster/steps';
import { REGISTRY_FOLDER } from '../../../src/agent/deploy/registry';
import { nodesOf } from '../rig/nodes';

export function addPage(folder: string, name: string): void {
  cpSync(path.resolve('test/fixtures/generated', name), folder, { recursive: true });
}

/** A copy of what the generator has made, with a page that reads a table. */
export async function generated(t: Pick<TestContext, 'after'>, name: string): Promise<string> {
  const made = stage.generated[name] ?? assert.fail(`The rig has no project ${name}.`);
  const npm = await serveNpmPackages(`${made}/cache`);
  t.after(() => npm.close());
  const folder = mkdtempSync(path.join(stage.folder, 'app-'));
  cpSync(`${made}/app`, folder, { recursive: true });
  addPage(folder, name);
  // The build would download this font.
  if (name === 't3')
    edit(
      `${folder}/src/app/layout.tsx`,
      /import \{ Geist \}.*/,
      'const Geist = (_: object) => ({ className: "", variable: "" });',
    );
  writeFileSync(`${folder}/package-lock.json`, npm.lockOf(folder));
  return folder;
}

export function edit(file: string, from: string | RegExp, to: string): void {
  const text = readFileSync(file, 'utf8');
  assert.notEqual(text.replace(from, to), text, `${file} has no ${String(from)}`);
  writeFileSync(file, text.replace(from, to));
}

type OnOutput = (text: string) => void;

/** After a failure, it prints the end of the output. */
async function printingFailure<T>(onOutput: OnOutput | undefined, work: (write: OnOutput) => Promise<T>): Promise<T> {
  let output = '';
  try {
    return await work((text) => {
      output += text;
      onOutput?.(text);
    });
  } catch (error) {
    process.stderr.write(output.slice(-6000));
    throw error;
  }
}

/** Gives the app's address. */
export const release = (
  cluster: OpenCluster,
  app: string,
  source: DeploySource,
  onOutput?: OnOutput,
): Promise<string> =>
  printingFailure(onOutput, async (write) => (await deploy(cluster, app, source, { write })).address);

/** Today's questions also serve the code of 0.10.0 and older, whose plan has the additional databases under `further`. */
const withTodaysPlan = (databases: DatabaseOperations): DatabaseOperations =>
  Object.assign(Object.create(databases) as DatabaseOperations, {
    async plan(...inputs: Parameters<DatabaseOperations['plan']>) {
      const plan = await databases.plan(...inputs);
      return 'further' in plan ? { ...plan, additional: plan.further } : plan;
    },
  });

/** Deploys a folder with its plan as a script does, but with these answers. */
export function runPlan(
  { operator, id }: OpenCluster,
  app: string,
  folder: string,
  rollout: DeployDisplay['rollout'],
  answers: Partial<DeployQuestions>,
  report = context.report,
): Promise<Deployed[]> {
  const cluster = operator.snapshots().find((each) => each.id === id) ?? assert.fail(`There is no cluster ${id}.`);
  const display: DeployDisplay = {
    step(title, work) {
      report(title);
      return work({ ...context, report });
    },
    rollout,
  };
  // A benchmark calls this with the code of version 0.9.0 too, which needs `confirmPlan` and `usesPlan`.
  const confirmPlan = ({ plan, edits }: Record<string, unknown>) => Promise.resolve({ plan, edits });
  const questions = { confirmPlan, ...apiCallerQuestions(withTodaysPlan(operator.databases), display), ...answers };
  const request = { isWholeFolder: true, usesPlan: true, cluster, app, source: { kind: 'docker', folder } } as const;
  return operator.deploys.run(request, { display, questions });
}

/** Carries out the plan as it is offered. Gives the app's address. */
export function deployPlan(cluster: OpenCluster, app: string, folder: string, onOutput?: OnOutput): Promise<string> {
  return printingFailure(onOutput, async (write) => {
    const rollout: DeployDisplay['rollout'] = (deployment, work) => {
      // Redis and shared folders have their own suites.
      Object.assign(deployment, { stores: deployment.stores?.filter(({ kind }) => kind === 'database') });
      return work({ ...context, write });
    };
    const results = await runPlan(cluster, app, folder, rollout, {});
    return results.at(-1)?.address ?? '';
  });
}

/** Deploys the folder again. Gives the growth of a registry, the whole time, and that of the framework's own build in it. */
export async function measureChange(cluster: OpenCluster, app: string, folder: string) {
  const [{ name } = assert.fail()] = await nodesOf(cluster.id);
  const listBlobs = async () =>
    (
      await cluster.onNode(name, 'sudo', 'find', REGISTRY_FOLDER, '-path', '*/blobs/*/data', '-printf', '%s %p\\n')
    ).split('\n');
  const before = await listBlobs();
  const start = performance.now();
  let output = '';
  await withSteps(`the second deploy of ${app}`, (report) =>
    deploy(cluster, app, { kind: 'docker', folder }, { report, write: (text) => void (output += text) }),
  );
  const seconds = (performance.now() - start) / 1000;
  const added = (await listBlobs()).filter((blob) => !before.includes(blob));
  const step = /^#(\d+) \[.*npm run build/m.exec(output)?.[1];
  return {
    megabytes: added.reduce((sum, blob) => sum + parseInt(blob), 0) / 2 ** 20,
    seconds,
    buildSeconds: Number(new RegExp(`^#${step} DONE ([\\d.]+)s`, 'm').exec(output)?.[1]),
    output,
  };
}

/** The second deploy stores only the code and its build, and the server runs without npm. */
export async function assertSmallChange(cluster: OpenCluster, app: string, folder: string): Promise<string> {
  appendFileSync(`${folder}/README.md`, 'One more line.\n');
  const { output, ...figures } = await measureChange(cluster, app, folder);
  process.stderr.write(`${app}: ${JSON.stringify(figures)}\n`);
  assert.ok(figures.megabytes > 0 && figures.megabytes <= 20, `${figures.megabytes} MB\n${output}`);
  const running = await Promise.all(
    (await nodesOf(cluster.id)).map(({ name }) => cluster.onNode(name, 'ps', '-eo', 'comm')),
  );
  assert.doesNotMatch(running.join('\n'), /^npm/m);
  return output;
}
