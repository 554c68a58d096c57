import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { describeRunning } from '../../../src/platforms/deis/apps/deisApps';

describe('Progress', () => {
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
