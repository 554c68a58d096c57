/** Apps that an earlier release has set up are deployed again. */
import assert from 'node:assert/strict';
import { textOf, type User } from '../deploys/computer';
import type { Fields } from './observedCluster';
import { APP, pushEachApp, type StoredProject } from './projects';
import { states } from './records';
import { restoreState, type SavedState } from './savedState';
import type { Case } from './trial';

/** Presses the first button of each dialog, and leaves each field empty. */
const takingDefaults: User = ({ kind, choices }) => {
  if (kind === 'input') return '';
  return kind === 'dialog' ? choices[0] : undefined;
};

const exposureOf = (fields: Fields): Fields =>
  Object.fromEntries(Object.entries(fields).filter(([field]) => /^\S+ (?:access|paths)$/.test(field)));

/** No renewed record can excuse a change of a running app's paths or access. */
export const laterDeployOf = (project: StoredProject): Case => ({
  name: `running/${project.name}`,
  async play(trial) {
    const { cluster } = trial;
    const computer = cluster.addComputer();
    project.checkOut(computer);
    await restoreState(cluster, computer, states.read(project.name) as SavedState);
    const before = exposureOf(cluster.look());
    const assertKept = (after: string): void =>
      assert.deepEqual(exposureOf(cluster.look()), before, `${after} has changed the paths or the access of an app.`);

    await trial.step('deploy', () => computer.deployAsApiCaller(APP));
    assertKept("A program's deploy");
    await pushEachApp(trial, computer);
    assertKept('A push');
    const { builds } = cluster.memory;
    const shown = await computer.deployFromRow(APP, takingDefaults);
    // The first button writes deis.jsonc if the app loses something without it.
    if (cluster.memory.builds === builds) shown.push(...(await computer.deployFromRow(APP, takingDefaults)));
    assert.ok(cluster.memory.builds > builds, `The window has deployed nothing.\n${textOf(shown)}`);
    assertKept('A deploy from the window');
  },
});
