import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { createClusterRecord } from '../../../src/agent/cluster/clusterRecord';
import { readState, type State } from '../../../src/agent/cluster/state';
import { changeProduction, describeProduction } from '../../../src/agent/production/production';
import type { App } from '../../../src/protocol';
import { FakeCluster } from './fakes/fakeCluster';

describe('What the agent knows for "Ready for production"', () => {
  it('keeps the changes of two computers that arrive at once, and a repeated one changes nothing', async (test) => {
    const cluster = new FakeCluster(test);
    await cluster.start();
    await cluster.run(createClusterRecord);
    const read = async () => describeProduction(await cluster.run(() => readState(), cluster.nodes[2]), []);
    assert.deepEqual(await read(), { dismissed: [] });

    const changes = [{ dismiss: 'dns' }, { dismiss: 'dns' }, { notes: { dnsDomain: 'example.com' } }] as const;
    await cluster.run(() => Promise.all(changes.map(changeProduction)));
    assert.deepEqual(await read(), { dismissed: ['dns'], dnsDomain: 'example.com' });

    await cluster.run(() => changeProduction({ dismiss: 'drill', bringBack: 'dns' }));
    assert.deepEqual(await read(), { dismissed: ['drill'], dnsDomain: 'example.com' });
  });

  it('names an app that lacks a certificate which it could have', () => {
    const describeHttps = (onSince: number | undefined, certificate: object) =>
      describeProduction({ https: { directory: 'https://acme.example/', onSince } } as State, [
        { name: 'shop', certificates: [{ state: 'failed', hasSharedQuota: false, ...certificate }] } as App,
      ]).https;

    assert.equal(describeHttps(undefined, {}), undefined);
    assert.deepEqual(describeHttps(1, {}), { isStaging: false, uncertifiedApp: 'shop' });
    for (const certificate of [{ expiresAt: 1 }, { hasSharedQuota: true }, { state: 'impossible' }])
      assert.deepEqual(describeHttps(1, certificate), { isStaging: false, uncertifiedApp: undefined });
  });
});
