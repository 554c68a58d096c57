/** Each stored project is deployed twice by a user who agrees to everything: by its plan alone, and by the deis.jsonc that the plan writes. */
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { settingsOf } from '../../../src/agent/cluster/appRecord';
import { writeAppFile } from '../../../src/ui/deploy/writeAppFile';
import { IS_LONG } from '../../form';
import type { Fields } from '../promise/observedCluster';
import { listProjects, type StoredProject } from '../promise/projects';
import { Trial } from '../promise/trial';
import { textOf, type Shown, type User } from './computer';

const agreeing: User = ({ kind, text, choices }) => {
  if (kind === 'input') return /port/i.test(text.split(' for ')[0] ?? '') ? '8080' : 'typed';
  if (kind !== 'list' && kind !== 'dialog') return undefined;
  // A SQL file that `init` does not cover is offered until it is dismissed.
  return choices.find((choice) => choice.includes(' with .env') || choice === 'Dismiss') ?? choices[0];
};

const questionsIn = (shown: readonly Shown[]): string => textOf(shown, 'dialog', 'list', 'input');

async function deploy(t: TestContext, project: StoredProject, writesAppFile: boolean): Promise<Fields> {
  const play = async (trial: Trial): Promise<void> => {
    const { cluster } = trial;
    const computer = Object.assign(cluster.addComputer(), { writesAppFile });
    project.checkOut(computer);
    const lookFurther = (): Fields =>
      Object.fromEntries(
        cluster.memory.records.flatMap((record) => {
          const { healthCheck, stickySessions } = settingsOf(record);
          const image = record.releases[0]?.tag;
          return [[`${record.name} has`, JSON.stringify({ healthCheck, stickySessions, image })]];
        }),
      );
    const isRunning = await trial.step('deploy', () => computer.deploy('', agreeing), lookFurther);
    const app = cluster.memory.records.find(
      ({ plan, releases }) => plan !== undefined && releases[0]?.tag !== undefined,
    )?.name;
    if (!isRunning || app === undefined) return;

    const file = path.join(computer.folder, 'deis.jsonc');
    assert.equal(existsSync(file), writesAppFile);
    if (!writesAppFile) await computer.call(writeAppFile, { app, folder: computer.folder });
    const text = readFileSync(file, 'utf8');
    assert.doesNotMatch(text, /typed|shop(?:-\w+)?\.(?:internal|example\.test)/);
    const before = cluster.look();
    assert.equal(questionsIn(await computer.deploy('', agreeing)), '', text);
    assert.deepEqual(cluster.look(), before, text);
  };
  const { result, refusals } = await Trial.play(t, { name: project.name, play });
  if (refusals.length > 0) result['refusals'] = refusals.join();
  return result;
}

describe(
  'The written deis.jsonc gives the same apps as the plan',
  { skip: process.platform === 'win32' && 'needs a POSIX system' },
  () => {
    const wanted = process.env['DEIS_TEST_CASES'] ?? '';
    for (const project of listProjects().filter(
      ({ name }, index) => name.includes(wanted) && (IS_LONG || index % 40 === 0),
    ))
      it(project.name, async (t) => {
        const results: Fields[] = [];
        for (const writesAppFile of [false, true])
          await t.test(
            writesAppFile ? 'by the file' : 'by the plan',
            async (each) => void results.push(await deploy(each, project, writesAppFile)),
          );
        assert.deepEqual(results[1], results[0]);
      });
  },
);
