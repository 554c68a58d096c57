import assert from 'node:assert/strict';
import { afterEach, describe, it } from 'node:test';
import { cluster, disposeClusters } from '../../../../../practice/test/unit/node/fakes';
import type { Run } from '../../../../../src/core/ports/step';
import type { FleetApi } from '../../../../../src/platforms/deis/clients/fleetApi';
import { COMPONENTS, CONTROLLER, nextToMove, spreadStep } from '../../../../../src/platforms/deis/nodes/spreadStep';
import type { DesiredState, Unit } from '../../../../../src/platforms/deis/model/units';
import { runOnHosts } from './hostsRun';

const unitOn = (name: string, machineId?: string, desiredState: DesiredState = 'launched'): Unit => ({
  name,
  desiredState,
  currentState: desiredState,
  options: [],
  ...(machineId === undefined ? {} : { machineId }),
});
const machines = ['1', '2', '3'].map((id) => ({ id, primaryIp: `10.132.0.${id}`, metadata: {} }));

/** Three nodes after a recovery, with all components on the first. */
class Crowded {
  readonly units = new Map(COMPONENTS.map((name) => [name, unitOn(name, '1')]));
  readonly changes: string[] = [];
  onChange = (): void => undefined;
  isCrashing: (unit: Unit) => boolean = () => false;

  readonly #fleet: Partial<FleetApi> = {
    listMachines: () => Promise.resolve(machines),
    listUnits: () => Promise.resolve([...this.units.values()]),
    getUnit: (_node, name) => Promise.resolve(this.units.get(name)),
    listInstances: () =>
      Promise.resolve(
        [...this.units.values()].flatMap((unit) => {
          const { name, machineId, desiredState } = unit;
          const up = this.isCrashing(unit)
            ? { active: 'activating', sub: 'auto-restart' }
            : { active: 'active', sub: 'running' };
          const { active, sub } = desiredState === 'launched' ? up : { active: 'inactive', sub: 'dead' };
          return machineId === undefined ? [] : [{ name, machineId, load: 'loaded', active, sub, hash: '' }];
        }),
      ),
    putUnit: (_node, { name, desiredState }, signal) => {
      signal?.throwIfAborted();
      const [emptiest] = machines.toSorted((a, b) => this.on(a.id).length - this.on(b.id).length);
      const machineId = desiredState === 'inactive' ? undefined : (this.units.get(name)?.machineId ?? emptiest?.id);
      this.units.set(name, unitOn(name, machineId, desiredState));
      this.changes.push(`${name} ${desiredState}`);
      this.onChange();
      return Promise.resolve();
    },
  };

  on(id: string): string[] {
    return [...this.units.values()].filter(({ machineId }) => machineId === id).map(({ name }) => name);
  }

  async open(moving?: string): Promise<Run> {
    const { simulation, hosts } = await cluster(3);
    const { run } = runOnHosts(simulation, hosts, { fleet: this.#fleet });
    await run.journal.change((journal) => {
      journal.spreading = moving === undefined ? {} : { moving };
    });
    return run;
  }
}

describe('Spreading the components after Recover Quorum', () => {
  afterEach(disposeClusters);

  it('moves one component at a time, never the database or its gateway, and ends when the cluster is whole', async () => {
    const fleet = new Crowded();
    const run = await fleet.open();

    await spreadStep.apply(run);

    assert.deepEqual(fleet.on('1'), ['deis-store-gateway@1.service', 'deis-database.service']);
    assert.deepEqual([fleet.on('2').length, fleet.on('3').length], [2, 2]);
    assert.deepEqual(
      fleet.changes.slice(0, 3),
      ['loaded', 'inactive', 'launched'].map((state) => `${CONTROLLER} ${state}`),
    );
    assert.equal(await spreadStep.observe(run), true);
  });

  it('a cancel does not leave a component stopped', async () => {
    const fleet = new Crowded();
    const controller = new AbortController();
    fleet.onChange = () => controller.abort();

    await assert.rejects(spreadStep.apply({ ...(await fleet.open()), signal: controller.signal }));

    assert.deepEqual(fleet.changes, [`${CONTROLLER} loaded`, `${CONTROLLER} launched`]);
  });

  it('launches the component that a killed window has left stopped', async () => {
    const fleet = new Crowded();
    fleet.units.set(CONTROLLER, unitOn(CONTROLLER, undefined, 'inactive'));

    await spreadStep.apply(await fleet.open(CONTROLLER));

    assert.equal(fleet.units.get(CONTROLLER)?.desiredState, 'launched');
    assert.equal(fleet.on('1').length, 2);
  });

  it('moves nothing further after a component that does not come up', async () => {
    const fleet = new Crowded();
    fleet.isCrashing = ({ machineId }) => machineId !== '1';

    await spreadStep.apply(await fleet.open());

    assert.equal(fleet.on('1').length, COMPONENTS.length - 1);
  });

  it('stops no component that fleet would put back on its node', () => {
    const apps = ['2', '3'].flatMap((id) => Array.from({ length: 5 }, (_, i) => unitOn(`shop_v2.web.${id}${i}`, id)));
    const units = [...COMPONENTS.map((name) => unitOn(name, '1')), ...apps];

    assert.equal(
      nextToMove({ units, machines }, () => true),
      undefined,
    );
  });
});
