/**
 * Writes the records. scripts/test/promise.mjs bundles this file with the source of the last release, so this folder may use only what that
 * release has too. Its arguments are texts in the names of the cases to record again. A case without a record is always recorded.
 */
import { it, type TestContext } from 'node:test';
import { COMMITS } from './commits';
import { EDITS } from './edits';
import { HISTORIES } from './histories';
import { firstDeployOf, listProjects } from './projects';
import { records, states } from './records';
import { isSite, laterDeployOf } from './runningApps';
import { saveState } from './savedState';
import { Trial, type Case } from './trial';

const words = process.argv.slice(2);
const isDue = ({ name }: { name: string }): boolean => !records.has(name) || words.some((word) => name.includes(word));

async function record(t: TestContext, chosen: Case): Promise<void> {
  records.write(chosen.name, (await Trial.play(t, chosen)).result);
}

for (const project of listProjects().filter(isDue))
  it(project.name, async (t) => {
    const later = laterDeployOf(project);
    states.remove(project.name);
    records.remove(later.name);
    const first = firstDeployOf(project, {
      onRunning({ cluster }, computer) {
        if (isSite(cluster.look())) states.write(project.name, saveState(cluster, computer));
      },
    });
    await t.test('first deploy', (step) => record(step, first));
    if (states.has(project.name)) await t.test('later deploy', (step) => record(step, later));
  });

for (const chosen of [...HISTORIES, ...COMMITS, ...EDITS].filter(isDue)) it(chosen.name, (t) => record(t, chosen));
