import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { describeUnitState, summarizeBriefly, summarizeUnits, worstHealth } from '../../../../src/ui/rows/unitSummary';
import { unitSeen } from '../../../samples';

describe('The health of a unit', () => {
  it("describeState uses systemd's states and marks outdated ones as last seen", () => {
    const unit = unitSeen('deis-logger.service', 'active running');

    assert.equal(describeUnitState(unit), 'running');
    assert.equal(describeUnitState({ ...unit, isStale: true }), 'last seen running');
    assert.equal(describeUnitState({ ...unit, active: 'deactivating', sub: 'stop' }), 'stopping');
    assert.equal(describeUnitState({ ...unit, active: 'activating', sub: 'auto-restart' }), 'activating auto-restart');
  });

  it('A unit that has restarted and may crash again is shown as restarted, not as running', () => {
    const unit = { ...unitSeen('deis-logger.service', 'active running'), isRecovering: true };

    assert.equal(describeUnitState(unit), 'restarted');
    assert.equal(describeUnitState({ ...unit, isStale: true }), 'last seen running');
  });

  it('worst() returns the worst health in a group', () => {
    assert.equal(worstHealth(['running', 'starting', 'failed']), 'failed');
    assert.equal(worstHealth(['running', 'running']), 'running');
    assert.equal(worstHealth([]), undefined);
  });

  it('Units that are not confirmed are never counted as if they had stopped', () => {
    assert.equal(summarizeBriefly(['stale', 'stale']), '2 not confirmed');
    assert.equal(summarizeBriefly(['running', 'stale', 'stale']), '1 running, 2 not confirmed');
    assert.equal(summarizeBriefly(['stale', 'starting', 'missing']), '1 of 3 not confirmed');
  });

  it('tally() counts the units of a group by health', () => {
    assert.equal(summarizeUnits(['running', 'running']), '2 of 2 running');
    assert.equal(
      summarizeUnits(['running', 'missing', 'failed', 'starting', 'starting']),
      '1 of 5 running, 1 failed, 1 missing, 2 starting',
    );
  });
});
