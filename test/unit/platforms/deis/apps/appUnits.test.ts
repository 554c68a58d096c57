import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { NodeSnapshot } from '../../../../../src/core/model/cluster/snapshot';
import { describeUnits } from '../../../../../src/platforms/deis/watch/describeUnits';
import { PRACTICE_SPEC } from '../../../../samples';
import { isDeisUnit } from '../../../../../src/core/model/cluster/units';

const nodes: NodeSnapshot[] = [{ name: 'deis-1', instanceId: 1, state: 'ready', vote: 'leader', machineId: 'm1' }];
const plan = { spec: { ...PRACTICE_SPEC, installPlatform: false } };

/** `states`: of the instance of each unit. Undefined: fleet has not placed it. */
function troubleOf(states: Record<string, string | undefined>): string | undefined {
  const fleet = {
    machines: nodes.map(({ machineId = '' }) => ({ id: machineId, primaryIp: '', metadata: {} })),
    units: Object.keys(states).map((name) => ({
      name,
      desiredState: 'launched' as const,
      isGlobal: false,
      requires: {},
      hasConflicts: false,
    })),
    instances: Object.entries(states).flatMap(([name, active]) =>
      active === undefined ? [] : [{ name, machineId: 'm1', load: 'loaded', active, sub: active, hash: '' }],
    ),
  };
  return describeUnits(fleet, { ...plan, nodes, isCurrent: true, isRemembered: false }).trouble;
}

describe('Units of apps', () => {
  it('a process that moves or crashes is no trouble of the cluster', () => {
    const moving = { 'shop_v2.web.1.service': undefined, 'shop_v2.web.2.service': 'failed' };

    assert.equal(troubleOf(moving), undefined);
    assert.match(troubleOf({ ...moving, 'deis-database.service': undefined }) ?? '', /deis-database.service is not/);
  });

  it('an app whose name begins like a platform unit does not belong to the platform', () => {
    assert.deepEqual([isDeisUnit('deis-shop_v2.web.1.service'), isDeisUnit('deis-router@1.service')], [false, true]);
  });
});
