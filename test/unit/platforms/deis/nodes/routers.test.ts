import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { addRouterStep, findMaxRouters, fitRoutersStep } from '../../../../../src/platforms/deis/nodes/fitRoutersStep';
import { ROUTER_COUNT_KEY } from '../../../../../src/platforms/deis/model/routerCount';
import type { DesiredState, Unit } from '../../../../../src/platforms/deis/model/units';
import type { NodeChange } from '../../../../../src/core/model/cluster/journal';
import type { FleetApi } from '../../../../../src/platforms/deis/clients/fleetApi';
import type { Run, Step } from '../../../../../src/core/ports/step';
import { FakeClock } from '../../../fakes/fakeClock';
import { runOnNodes, type BareNode } from '../../../../nodesRun';
import { clientsOf } from '../../../../../src/platforms/deis/clients/clients';

const nodeAt = (number: number): BareNode => ({
  name: `deis-${number}`,
  publicAddress: `198.51.100.${number}`,
  privateAddress: `10.132.0.${number}`,
  isUp: true,
  exec: () => Promise.reject(new Error('not part of this test')),
  request: () => Promise.reject(new Error('not part of this test')),
});

/** Five nodes, and the units of fleet in a map. */
function cluster(
  routers: number,
  desiredState: DesiredState = 'launched',
): { run: Run; units: Map<string, Unit>; keys: Map<string, string> } {
  const options = [{ section: 'X-Fleet', name: 'Conflicts', value: 'deis-router@*.service' }];
  const units = new Map<string, Unit>();
  const put = (name: string, state: DesiredState, contents: Unit['options']): void =>
    void units.set(name, { name, desiredState: state, currentState: state, options: contents });
  for (let number = 1; number <= routers; number++) put(`deis-router@${number}.service`, desiredState, options);
  const fleet: Partial<FleetApi> = {
    listUnits: () => Promise.resolve([...units.values()]),
    deleteUnit: (_, name) => Promise.resolve(void units.delete(name)),
    putUnit: (_, unit) => {
      put(unit.name, unit.desiredState, unit.options ?? []);
      return Promise.resolve();
    },
  };
  const { run } = runOnNodes(() => [1, 2, 3, 4, 5].map(nodeAt), { clock: new FakeClock(), fleet });
  const keys = new Map<string, string>();
  clientsOf(run).etcd.setKey = (_, key, value) => Promise.resolve(void keys.set(key, value));
  return { run, units, keys };
}

/** Changes the journal as the first and the last step of the change do. */
async function change(run: Run, verb: NodeChange['verb'], step: Step): Promise<void> {
  const { nodes } = run.journal.data;
  const node = `deis-${nodes.length + (verb === 'add' ? 1 : 0)}`;
  const maxRouters = verb === 'remove' ? await findMaxRouters(run) : run.journal.data.maxRouters;
  await run.journal.change((journal) => {
    journal.maxRouters = maxRouters;
    journal.nodeChange = { verb, node };
    if (verb === 'add') journal.nodes.push({ ...journal.nodes[0], name: node, hostKeys: [] });
  });
  if (!(await step.observe(run))) await step.apply(run);
  assert.ok(await step.observe(run), 'it is done');
  await run.journal.change((journal) => {
    delete journal.nodeChange;
    if (verb === 'remove') journal.nodes = journal.nodes.filter(({ name }) => name !== node);
  });
}

describe('Routers of a cluster whose size changes', () => {
  it('After Remove Node and Add Node, each of five nodes has a router again', async () => {
    const { run, units, keys } = cluster(5);
    const before = structuredClone(units);

    await change(run, 'remove', fitRoutersStep);
    assert.deepEqual([units.size, keys.get(ROUTER_COUNT_KEY)], [4, '4']);
    await change(run, 'add', addRouterStep);

    assert.deepEqual(units, before);
    assert.equal(run.journal.data.spec.routerMeshSize, 5);
    assert.equal(keys.get(ROUTER_COUNT_KEY), '5');
  });

  it('A stopped platform gets a stopped router for the new node', async () => {
    const { run, units } = cluster(5, 'loaded');

    await change(run, 'remove', fitRoutersStep);
    await change(run, 'add', addRouterStep);

    assert.equal(units.get('deis-router@5.service')?.desiredState, 'loaded');
  });

  for (const wanted of [3, 4, 5]) {
    it(`A cluster of five nodes with ${wanted} routers has as many again after two nodes were removed and added`, async () => {
      const { run, units } = cluster(wanted);

      for (const left of [4, 3]) {
        await change(run, 'remove', fitRoutersStep);
        assert.equal(units.size, Math.min(wanted, left));
      }
      for (let added = 0; added < 2; added++) await change(run, 'add', addRouterStep);

      assert.equal(units.size, wanted);
    });
  }

  it('Routers that the user has added since Remove Node count as wanted', async () => {
    const { run, units } = cluster(3);
    await change(run, 'remove', fitRoutersStep);
    const router = units.get('deis-router@3.service') ?? assert.fail('no router');
    units.set('deis-router@4.service', { ...router, name: 'deis-router@4.service' });

    await change(run, 'add', addRouterStep);

    assert.equal(units.size, 5);
  });
});
