import assert from 'node:assert/strict';
import { it } from 'node:test';
import { Outages } from '../../../../src/agent/cluster/outages';

it("A Redis that is destroyed or loses its primary excuses only its own app's errors", () => {
  for (const stores of [[], [{ id: 'a', app: 'shop' }]]) {
    const clusterWith = (copies: object, known: object[]) => ({
      peers: { living: ['node'], lastReport: () => ({ redis: { copies } }) },
      view: { hasQuorum: true, known: { state: { redis: { stores: known } } } },
    });
    const outages = new Outages();
    outages.note(clusterWith({ a: { own: { isPrimary: true } } }, [{ id: 'a', app: 'shop' }]) as never);
    outages.note(clusterWith({}, stores) as never);
    assert.ok(outages.endFor({ name: 'shop' } as never) > Date.now());
    assert.equal(outages.endFor({ name: 'blog' } as never), -Infinity);
  }
});
