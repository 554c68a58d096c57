/** The stored projects, and those that only this test has. A program deploys each, and then pushes it. */
import { cpSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { ClusterError } from '../../../src/core/model/errors';
import { showPlan } from '../../../src/ui/deploy/forApiCaller';
import { CLUSTER, CONTEXT, type Computer, type Files } from '../deploys/computer';
import { listFiles } from './records';
import type { Case, Trial } from './trial';

const FIXTURES = 'test/fixtures';
export const APP = 'shop';

export interface StoredProject {
  readonly name: string;
  /** Puts its files into the computer's folder. */
  checkOut(computer: Computer): void;
}

/** A line `-- PATH --` begins a file. */
function parseProject(text: string): Files {
  const [, ...parts] = text.split(/^-- (.+) --\n/m);
  const files = parts.flatMap((name, index) => (index % 2 === 0 ? [[name, parts[index + 1] ?? ''] as const] : []));
  return Object.fromEntries(files);
}

const ofFolder = (name: string, folder = path.join(FIXTURES, name)): StoredProject => ({
  name,
  checkOut: (computer) => cpSync(folder, computer.folder, { recursive: true }),
});

const ofText = (name: string): StoredProject => ({
  name,
  checkOut: (computer) => computer.write(parseProject(readFileSync(path.join(FIXTURES, `${name}.txt`), 'utf8'))),
});

/** A folder counts if it has a file NAME.stored beside it. */
export function listProjects(): StoredProject[] {
  const groups = readdirSync(FIXTURES, { withFileTypes: true }).filter((entry) => entry.isDirectory());
  const namesIn = (group: string, ending: string): string[] =>
    listFiles(path.join(FIXTURES, group), ending).map((name) => `${group}/${name}`);
  const folders = groups.flatMap(({ name }) => (name === 'projects' ? [] : namesIn(name, '.stored')));
  return [
    ofFolder('guestbook', 'media/guestbook'),
    ...folders.map((name) => ofFolder(name)),
    ...['projects', 'promise/projects'].flatMap((group) => namesIn(group, '.txt')).map(ofText),
  ];
}

async function findMissing(computer: Computer): Promise<string[]> {
  try {
    return ((await computer.call(showPlan, { app: APP, folder: computer.folder })) as { missing: string[] }).missing;
  } catch (error) {
    if (ClusterError.is(error)) return [];
    throw error;
  }
}

/** If required values are missing, the program does what the refusal says. Resolves with whether the project runs. */
async function deployFirst(trial: Trial, computer: Computer): Promise<boolean> {
  if (await trial.step('deploy', () => computer.deployAsApiCaller(APP))) return true;
  const missing = await findMissing(computer);
  if (missing.length === 0) return false;
  return await trial.step('deploy with the missing values', async () => {
    await computer.core.apps.create(CLUSTER, APP, CONTEXT);
    await computer.setConfig(APP, Object.fromEntries(missing.map((name) => [name, 'given'])));
    return await computer.deployAsApiCaller(APP);
  });
}

export async function pushEachApp(trial: Trial, computer: Computer): Promise<void> {
  computer.commit();
  for (const app of trial.cluster.memory.records.map(({ name }) => name).sort())
    await trial.step(`push ${app}`, () => computer.pushCommit(app, 'HEAD'));
}

export const firstDeployOf = (project: StoredProject, skipsPushes: boolean): Case => ({
  name: project.name,
  skipsPushes,
  async play(trial) {
    const computer = trial.cluster.addComputer();
    project.checkOut(computer);
    if (!(await deployFirst(trial, computer))) return;
    if (!skipsPushes) await pushEachApp(trial, computer);
  },
});
