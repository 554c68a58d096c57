/** A written deis.jsonc names no app, so it also deploys its folder under a second name, as for staging. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { writeAppFile } from '../../../src/ui/deploy/writeAppFile';
import { IS_LONG } from '../../form';
import { ObservedCluster } from '../promise/observedCluster';
import { listProjects, type StoredProject } from '../promise/projects';
import { textOf } from './computer';

/** A draft knows no name, so only the file of a running app could have one. Undefined if the deploy is refused. */
async function writeFile(t: TestContext, project: StoredProject, app: string): Promise<string | undefined> {
  const computer = (await ObservedCluster.start(t)).addComputer();
  const { folder } = computer;
  project.checkOut(computer);
  if (textOf(await computer.deployAsApiCaller(app), 'error') !== '') return undefined;
  await computer.call(writeAppFile, { app, folder });
  return readFileSync(path.join(folder, 'deis.jsonc'), 'utf8');
}

describe(
  'The written deis.jsonc is the same under a second name',
  { skip: process.platform === 'win32' && 'needs a POSIX system' },
  () => {
    const wanted = process.env['DEIS_TEST_CASES'] ?? '';
    // Django's allowed hosts have every name of the app.
    const isInShortForm = (name: string, index: number): boolean => index % 80 === 0 || name === 'plans/photos';
    for (const project of listProjects().filter(
      ({ name }, index) => name.includes(wanted) && (IS_LONG || isInShortForm(name, index)),
    ))
      it(project.name, async (t) => {
        const written: unknown[] = [];
        for (const app of ['live', 'staging'])
          await t.test(`as ${app}`, async (each) => void written.push(await writeFile(each, project, app)));
        assert.deepEqual(written[1], written[0]);
      });
  },
);
