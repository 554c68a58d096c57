import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { platformUnits } from '../../../../src/platforms/deis/model/platformUnits';
import { groupUnits, SUBSYSTEMS, subsystemOf } from '../../../../src/ui/rows/subsystems';
import type { Instance } from '../../../../src/ui/rows/unitSummary';

const running = (name: string, node: string, isGlobal = false): Instance => ({
  name,
  machineId: `machine of ${node}`,
  node,
  load: 'loaded',
  active: 'active',
  sub: 'running',
  hash: '',
  isGlobal,
  isStale: false,
});
const nodes = ['deis-1', 'deis-2', 'deis-3'].map((name) => ({ name, machineId: `machine of ${name}` }));

describe('The subsystems of the platform', () => {
  it('every unit that deisctl installs belongs to a subsystem', () => {
    const unassigned = platformUnits(5).filter(({ name }) => subsystemOf(name) === undefined);

    assert.deepEqual(unassigned, []);
  });

  it('the five subsystems have the same order as in deisctl', () => {
    assert.deepEqual(
      SUBSYSTEMS.map(({ title }) => title),
      ['Storage', 'Logging', 'Control plane', 'Data plane', 'Router mesh'],
    );
    assert.equal(subsystemOf('deis-router@3.service')?.title, 'Router mesh');
    assert.equal(subsystemOf('deis-store-gateway@1.service')?.title, 'Storage');
    assert.equal(subsystemOf('swapon.service'), undefined);
  });
});

describe('groupUnits', () => {
  it('groupUnits adds a missing instance for each node without a global unit', () => {
    const units = [running('swapon.service', 'deis-1', true), running('swapon.service', 'deis-3', true)];

    const [swap] = groupUnits({ units, missingUnits: [], nodes }, () => true);

    assert.deepEqual(swap?.healths, ['running', 'running', 'missing']);
  });

  it('groupUnits includes units that are not scheduled', () => {
    const [builder] = groupUnits({ units: [], missingUnits: ['deis-builder.service'], nodes }, () => true);

    assert.equal(builder?.name, 'deis-builder.service');
    assert.deepEqual(builder.healths, ['missing']);
  });

  it('groupUnits sorts by start order and numerically', () => {
    const units = ['deis-router@10.service', 'deis-router@2.service'].map((name) => running(name, 'deis-1'));
    const storage = ['deis-store-volume.service', 'deis-store-monitor.service'].map((name) => running(name, 'deis-1'));
    const names = (list: Instance[]): string[] =>
      groupUnits({ units: list, missingUnits: [], nodes }, () => true).map(({ name }) => name);

    assert.deepEqual(names(units), ['deis-router@2.service', 'deis-router@10.service']);
    assert.deepEqual(names(storage), ['deis-store-monitor.service', 'deis-store-volume.service']);
  });
});
