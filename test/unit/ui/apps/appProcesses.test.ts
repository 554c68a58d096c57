import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { appsToShow } from '../../../../src/core/model/cluster/apps';
import { healthsOf, processesOf } from '../../../../src/ui/apps/appProcesses';
import { unitSeen } from '../../../samples';
import { inFleet } from '../../../software';

describe('The processes of an app', () => {
  it('fleet tells node and release, and what waits for a node', () => {
    const units = [
      unitSeen('shop_v3.web.2.service', 'failed failed', 4),
      unitSeen('shop_v3.web.1.service', 'active running', 2),
      unitSeen('shop-2_v1.web.1.service', 'active running', 2),
      unitSeen('deis-router@1.service', 'active running', 2),
    ];
    const shown = processesOf(inFleet(units, ['shop_v3.worker.1.service']), 'shop');

    assert.deepEqual(
      shown.map(({ type, number, release, node, health }) => [type, number, release, node, health]),
      [
        ['web', 1, 'v3', 'deis-2', 'running'],
        ['web', 2, 'v3', 'deis-4', 'failed'],
        ['worker', 1, 'v3', undefined, 'missing'],
      ],
    );
  });

  it('a process that only the controller knows has the state that the controller tells', () => {
    const known = [
      { type: 'web', number: 1, release: 'v2', state: 'up' },
      { type: 'web', number: 2, release: 'v2', state: 'crashed' },
      { type: 'web', number: 3, release: 'v2', state: 'destroyed' },
    ];
    const units = [unitSeen('shop_v2.web.1.service', 'active running')];

    const shown = processesOf(inFleet(units), 'shop', known);

    assert.deepEqual(
      shown.map(({ number, health, node }) => [number, health, node]),
      [
        [1, 'running', 'deis-1'],
        [2, 'failed', undefined],
      ],
    );
  });

  it('one of the last release is shown as stopping, and does not count', () => {
    const units = [
      unitSeen('shop_v1.web.1.service', 'deactivating stop'),
      unitSeen('shop_v2.web.1.service', 'active running'),
    ];

    const shown = processesOf(inFleet(units), 'shop');

    assert.equal(shown[0]?.state, 'stopping');
    assert.deepEqual(healthsOf({ id: 'shop', owner: '', structure: { web: 1 } }, shown), ['running']);
  });

  it('apps whose processes run are shown while the controller does not answer', () => {
    const units = [unitSeen('shop_v2.web.1.service', 'active running')];

    assert.deepEqual(
      appsToShow([], false, inFleet(units)).map(({ id }) => id),
      ['shop'],
    );
    assert.deepEqual(appsToShow([], true, inFleet(units)), [], 'its last process is being stopped');
  });
});
