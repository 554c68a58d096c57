import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { healthOf } from '../../../../src/core/model/cluster/units';
import { unitSeen } from '../../../samples';

describe('The health of a unit', () => {
  it('active exited means running for a oneshot unit and failed for a Deis container', () => {
    assert.equal(healthOf(unitSeen('swapon.service', 'active exited')), 'running');
    assert.equal(healthOf(unitSeen('deis-logger.service', 'active running')), 'running');
    assert.equal(healthOf(unitSeen('deis-logger.service', 'active exited')), 'failed');
  });

  it('a unit that waits for its restart after a crash has failed', () => {
    assert.equal(healthOf(unitSeen('deis-logger.service', 'activating auto-restart')), 'failed');
    assert.equal(healthOf(unitSeen('deis-logger.service', 'failed failed')), 'failed');
  });

  it('a unit is starting while its image is pulled', () => {
    assert.equal(healthOf(unitSeen('deis-logger.service', 'activating start-pre')), 'starting');
  });

  it('the health of a unit with an old state is stale', () => {
    assert.equal(healthOf({ ...unitSeen('deis-logger.service', 'active running'), isStale: true }), 'stale');
  });
});
