import assert from 'node:assert/strict';
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { get } from 'node:https';
import type { TestContext } from 'node:test';
import { PROXY, startProxy, type Zone } from '../rig/httpsStandIns';
import { addName } from '../rig/pebble';
import { context } from '../rig/window';
import { app, soon, type Site } from './site';

async function visitProxy(host: string): Promise<number | undefined> {
  const sent = get({
    host: PROXY,
    headers: { host },
    rejectUnauthorized: false,
    agent: false,
    signal: AbortSignal.timeout(10_000),
  });
  return ((await once(sent, 'response')) as [IncomingMessage])[0].resume().statusCode;
}

export async function testProxies(t: TestContext, { cluster, pebble, node, stateOf, issued }: Site): Promise<void> {
  const { id } = cluster;
  const { apps } = cluster.operator;
  const origin = node.address;
  const zones = new Map<string, Zone>();
  await startProxy(t, origin, pebble, zones);

  async function publish(name: string, zone: Zone): Promise<void> {
    zones.set(name, zone);
    // Cloudflare adds an AAAA record to every name. The rig has no route to this one.
    addName(name, PROXY, '2001:db8:0:0:0:0:0:1');
    await apps.addDomain(id, app, name, context);
    t.after(() => apps.removeDomain(id, app, name, context));
  }

  await Promise.all([
    ...(['flexible', 'full'] as const).map((mode) =>
      t.test(`a proxy in mode ${mode} that redirects gets a first certificate, a renewal and the page`, async () => {
        const name = `${mode}.test`;
        await publish(name, { mode, redirect: `https://${name}` });
        await issued(name, await issued(name));
        assert.equal(await visitProxy(name), 200);
      }),
    ),
    t.test('a strict proxy gets advice that works, and renewals with its redirect', async () => {
      const zone: Zone = { mode: 'strict', redirect: 'https://strict.test' };
      await publish('strict.test', zone);
      await soon(async () => assert.match((await stateOf('strict.test')).problem ?? '', /exempt .* from its redirect/));
      zones.set('strict.test', { mode: 'strict' });
      const first = await issued('strict.test');
      zones.set('strict.test', zone);
      await issued('strict.test', first);
      await soon(async () => assert.equal(await visitProxy('strict.test'), 200));
    }),
    t.test('a renewal succeeds although the proxy blocks the nodes', async () => {
      await publish('guarded.test', { mode: 'full' });
      const first = await issued('guarded.test');
      zones.set('guarded.test', { mode: 'full', blocksNodes: true });
      await issued('guarded.test', first);
    }),
    t.test('a redirect to another name of the cluster is followed', async () => {
      addName('www.apex.test', origin);
      await publish('apex.test', { mode: 'full', redirect: 'http://www.apex.test' });
      await issued('apex.test');
    }),
    t.test('an endless redirect is named, and causes no order', async () => {
      await publish('endless.test', { mode: 'full', redirect: 'http://endless.test' });
      await soon(async () => assert.match((await stateOf('endless.test')).problem ?? '', /another server answers/));
      assert.doesNotMatch(pebble.log(), /endless/);
    }),
  ]);
}
