import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { describeRunning } from '../../../src/platforms/deis/apps/deisApps';
import { withoutRepetition } from '../../../src/ui/withoutRepetition';

describe('Progress', () => {
  it('leaves out a step that only repeats the title', () => {
    assert.equal(withoutRepetition('Powering off deis-2', 'Power off deis-2'), '');
    assert.equal(withoutRepetition('Stopping the platform of deis', 'Stop the platform: 3 left: a, b'), '3 left: a, b');
    assert.equal(withoutRepetition('Configuring the platform of deis', 'Configure the platform'), '');
  });

  it('keeps a step that says more', () => {
    for (const [title, message] of [
      ['Creating deis', 'Create the droplets: 2 of 5'],
      ['Removing deis-3', 'Remove deis-3 from etcd'],
      ['Starting the platform of deis', 'Install the platform'],
    ] as const) {
      assert.equal(withoutRepetition(title, message), message);
    }
  });

  const web = (release: string, ...states: string[]) =>
    states.map((state, i) => ({ type: 'web', number: i + 1, release, state }));

  it('counts each process once while a release replaces it', () => {
    const processes = [...web('v9', 'up', 'up', 'up'), ...web('v10', 'up', 'created')];

    assert.equal(describeRunning(processes), '1 of 3 processes are up');
  });

  it('does not count processes that a scale removes', () => {
    assert.equal(describeRunning(web('v2', 'up', 'up', 'up', 'up'), { web: 2 }), '2 of 2 processes are up');
    assert.equal(describeRunning(web('v2', 'up'), { web: 4 }), '1 of 4 processes are up');
  });
});
