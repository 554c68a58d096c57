/** A written deis.jsonc names no app, so it also deploys its folder under a second name, as for staging. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { folderReader } from '../../../src/adapters/folder/folderReader';
import { draftOfPlan } from '../../../src/core/deploy/flow/plan/draftFile';
import { makePlan } from '../../../src/core/deploy/guess/plan/makePlan';
import { readFacts } from '../../../src/core/deploy/guess/plan/readFacts';
import { ClusterError } from '../../../src/core/model/errors';
import { writeAppFile } from '../../../src/ui/deploy/writeAppFile';
import { IS_LONG, sample } from '../../form';
import { ObservedCluster } from '../promise/observedCluster';
import { listProjects, type StoredProject } from '../promise/projects';
import { textOf } from './computer';

/** Undefined if the folder is refused, or if its plan can't be written. */
async function writeFromPlan(folder: string, app: string): Promise<string | undefined> {
  const facts = await readFacts(folderReader, folder).catch((error: unknown) => {
    if (!ClusterError.is(error, 'invalidInput')) throw error;
  });
  if (facts === undefined) return undefined;
  const situation = { app, existing: new Map() };
  const flow = { parts: { deps: { deployTools: { folders: folderReader } } } };
  const decision = { source: { folder }, situation, plan: makePlan(facts, situation), edits: new Map() };
  return (await draftOfPlan(flow as never, decision as never))?.text;
}

async function writeBoth(t: TestContext, project: StoredProject, app: string) {
  const computer = (await ObservedCluster.start(t)).addComputer();
  const { folder } = computer;
  project.checkOut(computer);
  const fromPlan = await writeFromPlan(folder, app);
  if (textOf(await computer.deployAsProgram(app), 'error') !== '') return { fromPlan };
  await computer.call(writeAppFile, { app, folder });
  return { fromPlan, fromRunningApp: readFileSync(path.join(folder, 'deis.jsonc'), 'utf8') };
}

describe(
  'The written deis.jsonc is the same under a second name',
  { skip: process.platform === 'win32' && 'needs a POSIX system' },
  () => {
    const wanted = process.env['DEIS_TEST_CASES'] ?? '';
    // Django's allowed hosts have every name of the app.
    const isInShortForm = (name: string, index: number): boolean => index % 80 === 0 || name === 'plans/photos';
    for (const project of sample(
      listProjects().filter(({ name }, index) => name.includes(wanted) && (IS_LONG || isInShortForm(name, index))),
      8,
    ))
      it(project.name, async (t) => {
        const written: unknown[] = [];
        for (const app of ['live', 'staging'])
          await t.test(`as ${app}`, async (each) => void written.push(await writeBoth(each, project, app)));
        assert.deepEqual(written[1], written[0]);
      });
  },
);
