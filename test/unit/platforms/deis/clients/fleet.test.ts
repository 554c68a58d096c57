import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { isGlobal } from '../../../../../src/platforms/deis/model/units';
import { ClusterError } from '../../../../../src/core/model/errors';
import {
  parseFleetError,
  parseInstances,
  parseMachines,
  parseUnit,
  parseUnits,
} from '../../../../../src/platforms/deis/clients/fleet';
import { trace } from '../../../core/parse/traces';

const isBadReply = (error: unknown): boolean => ClusterError.is(error, 'badReply');

describe('Parsing replies of fleet', () => {
  it('machines are parsed with address and metadata', () => {
    const { items, nextPageToken } = parseMachines(trace('fleet-api/machines-5up.json'));

    assert.equal(items.length, 5);
    assert.equal(nextPageToken, undefined);
    assert.deepEqual(items[0], {
      id: '0b37ef0ef5c545f6acd9643b64b490fe',
      primaryIp: '10.77.0.12',
      metadata: { controlPlane: 'true', dataPlane: 'true', routerMesh: 'true' },
    });
  });

  it('a list without its key is empty', () => {
    for (const parse of [parseMachines, parseUnits, parseInstances]) {
      assert.deepEqual(parse('{}'), { items: [] });
    }
    assert.deepEqual(parseInstances(trace('fleet-api/state-by-unit-unknown.json')).items, []);
    assert.deepEqual(parseUnits(trace('fleet-0.11.7/api-units-empty.json')).items, []);
  });

  it('a page has a token if another page follows', () => {
    const first = parseInstances(trace('fleet-api/state-page1.json'));
    const second = parseInstances(trace('fleet-api/state-page2.json'));

    assert.equal(first.nextPageToken, 'ZAACAA==');
    assert.equal(first.items.length, 100);
    assert.equal(second.nextPageToken, undefined);
    assert.ok(second.items.length > 0);
  });

  it('global and unscheduled units are recognized', () => {
    const units = parseUnits(trace('fleet-api/units-mixed.json')).items;
    const byName = new Map(units.map((unit) => [unit.name, unit]));

    assert.deepEqual(
      units.filter(isGlobal).map(({ name }) => name),
      ['swapfail.service', 'swapon.service'],
    );
    assert.equal(byName.get('nofit.service')?.machineId, undefined);
    assert.equal(byName.get('nofit.service')?.desiredState, 'launched');
    assert.match(byName.get('web.service')?.machineId ?? '', /^[0-9a-f]{32}$/);
  });

  it('all 39 instances of a running platform are parsed for both versions of fleet', () => {
    const rows = parseInstances(trace('deisctl/fleet-api-state-started.json')).items;

    assert.equal(rows.filter(({ name }) => name.startsWith('deis-')).length, 39);
    assert.ok(rows.every(({ load, active }) => load === 'loaded' && active === 'active'));
    assert.equal(parseInstances(trace('fleet-0.11.7/api-state.json')).items[0]?.sub, 'running');
  });

  it('a unit with an empty option value is parsed', () => {
    const unit = parseUnit(
      '{"name":"a.service","desiredState":"loaded","options":[{"section":"Service","name":"ExecStart"}]}',
    );

    assert.deepEqual(unit.options, [{ section: 'Service', name: 'ExecStart', value: '' }]);
    assert.equal(parseUnit(trace('fleet-api/unit-one.json')).name, 'web.service');
  });

  it('a unit without a desired state is inactive', () => {
    const { items } = parseUnits('{"units":[{"name":"deis-router@1.service","currentState":"inactive"}]}');

    assert.equal(items[0]?.desiredState, 'inactive');
  });

  it('an unknown unit state is refused and the error names the field', () => {
    assert.throws(
      () => parseUnits('{"units":[{"name":"a.service","desiredState":"running"}]}'),
      (error) => isBadReply(error) && String(error).includes('units.0.desiredState'),
    );
  });

  it('the message of an error reply is returned if there is one', () => {
    assert.equal(parseFleetError(trace('fleet-api/unit-unknown.json')), 'unit does not exist');
    assert.equal(parseFleetError(trace('fleet-api/poison-3-get-unit.json')), undefined);
    assert.equal(parseFleetError('<html>'), undefined);
  });
});
