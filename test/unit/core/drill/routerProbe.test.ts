import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AdaptiveTimeout } from '../../../../src/core/drill/adaptiveTimeout';
import { areRoutersUp, findRouterSites } from '../../../../src/core/drill/webProbe';
import type { NodeSnapshot } from '../../../../src/core/model/cluster/snapshot';
import { unitSeen } from '../../../samples';
import { DEIS } from '../../../software';
import { FakeClock } from '../../fakes/fakeClock';
import { FakeWorld } from '../watch/fakeWorld';
import { answer } from './webServer';

const nodes = [1, 2, 3, 4, 5].map((n): NodeSnapshot => ({
  name: `deis-${n}`,
  instanceId: n,
  state: 'ready',
  vote: 'follower',
  publicAddress: `203.0.113.${n}`,
}));
const routersOn = (...numbers: number[]) =>
  numbers.map((n) => unitSeen(`deis-router@${n}.service`, 'active running', n));
const OFF = ['deis-1', 'deis-2'];

describe('The routers in a fault drill', () => {
  /** `up` are the nodes whose router answers. */
  async function areUp(units: ReturnType<typeof routersOn>, up: readonly number[]): Promise<boolean> {
    const clock = new FakeClock();
    const connect = (address: string) =>
      up.some((n) => address === `203.0.113.${n}`)
        ? Promise.resolve(answer(200))
        : Promise.reject(new Error('connection refused'));
    const dialer = { connect, probe: () => Promise.resolve(true) };
    const provider = { ...new FakeWorld().provider(), clock, dialer };
    const { signal } = new AbortController();
    return await areRoutersUp(
      { provider, signal, timeout: new AdaptiveTimeout(clock) },
      findRouterSites({ nodes, units, software: DEIS }, OFF),
    );
  }

  it('The routers of lost nodes have recovered when as many routers as before answer on the other nodes', async () => {
    const units = routersOn(1, 2, 3);
    assert.equal(await areUp(units, [1, 2, 3]), true, 'before the power-off');
    assert.equal(await areUp(units, [3, 4]), false);
    assert.equal(await areUp(units, [3, 4, 5]), true);
  });

  it('A router on each node that stays on is enough, because the others have no node to move to', async () => {
    const units = routersOn(1, 2, 3, 4, 5);
    assert.equal(await areUp(units, [3, 4, 5]), true);
    assert.equal(await areUp(units, [3, 4]), false);
  });
});
