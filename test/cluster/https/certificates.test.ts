import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { get } from 'node:https';
import { it } from 'node:test';
import { tokenSecret } from '../../../src/core/model/secretKeys';
import { deploy, folderOf } from '../apps/apps';
import { startDigitalOcean } from '../rig/digitalOcean';
import { eventually } from '../rig/eventually';
import { PROXY, startAuthorityFront, startProxy, type Zone } from '../rig/httpsStandIns';
import { addName, startPebble } from '../rig/pebble';
import { context, openCluster, openOperator, secretsOf, swarmSpec } from '../rig/window';

const app = 'shop';
const Dockerfile =
  'FROM busybox\nRUN mkdir -p /www && echo shop > /www/index.html\nCMD ["httpd", "-f", "-h", "/www"]\n';
/** The cluster renews after half of it. */
const LIFE_SECONDS = 80;
const { signal } = context;

const soon = <T>(check: () => Promise<T>): Promise<T> => eventually(check, 90_000, 1_500);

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

it("Certificates with Debian's uacme and pebble", { concurrency: true, timeout: 900_000 }, async (t) => {
  const rig = await startDigitalOcean();
  await secretsOf('certificates').store(tokenSecret('digitalocean'), rig.token);
  const operator = await openOperator('certificates', rig.apiUrl);
  t.after(async () => {
    operator.dispose();
    // If a node loses power before it has closed an SSH connection, that keeps the test's process alive.
    const open = () => execFileSync('ss', ['-Htn', 'dport', '=', ':22']).toString();
    await eventually(() => Promise.resolve(assert.equal(open(), '')), 5_000).catch(() => undefined);
    await rig.close();
  });
  const pebble = await startPebble(LIFE_SECONDS);
  t.after(() => pebble.close());
  let unluckyOrders = 5;
  const directory = await startAuthorityFront(t, pebble, (name) => name === 'unlucky.test' && unluckyOrders-- > 0);

  const place = { provider: 'digitalocean', regionSlug: 'fra1', sizeSlug: 's-1vcpu-512mb-10gb', instances: 3 } as const;
  const { id } = await operator.clusters.create(swarmSpec('certs', { ...place, domain: 'certs.test' }), context);
  const cluster = openCluster(operator, id);
  await deploy(cluster, app, folderOf({ Dockerfile }));
  const origin = (await cluster.look()).nodes[0]?.publicAddress ?? assert.fail();
  const zones = new Map<string, Zone>();
  await startProxy(t, origin, pebble, zones);
  const { apps } = operator;
  await apps.https.enable(id, { directory }, signal);

  async function publish(name: string, zone?: Zone): Promise<void> {
    if (zone !== undefined) zones.set(name, zone);
    // Cloudflare adds an AAAA record to every name. The rig has no route to this one.
    addName(name, ...(zone === undefined ? [origin] : [PROXY, '2001:db8:0:0:0:0:0:1']));
    await apps.addDomain(id, app, name, context);
  }
  const stateOf = async (name: string) =>
    (await apps.readDetails(id, app, signal)).certificates?.find(({ domain }) => domain === name);
  /** Waits for a certificate that expires later than `after`, and gives its expiry. */
  const issued = (name: string, after = 0): Promise<number> =>
    soon(async () => {
      const state = await stateOf(name);
      assert.ok(state?.expiresAt !== undefined && state.expiresAt > after, JSON.stringify(state));
      return state.expiresAt;
    });

  await Promise.all([
    t.test('a challenge without a token does not fail the order', async () => {
      await publish('unlucky.test');
      await issued('unlucky.test');
      assert.ok(unluckyOrders < 0);
    }),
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
      await soon(async () =>
        assert.match((await stateOf('strict.test'))?.problem ?? '', /exempt .* from its redirect/),
      );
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
      await soon(async () => assert.match((await stateOf('endless.test'))?.problem ?? '', /another server answers/));
      assert.doesNotMatch(pebble.log(), /endless/);
    }),
  ]);

  await t.test('another authority replaces valid certificates only with consent', async () => {
    await publish('a.test');
    const first = await issued('a.test');
    const ordered: string[] = [];
    const other = { directory: await startAuthorityFront(t, pebble, (name) => (ordered.push(name), false)) };
    const refusal = { code: 'replacesCertificates', message: /valid certificates? of a\.test/ };
    await assert.rejects(apps.https.enable(id, other, signal), refusal);
    await apps.https.disable(id, signal);
    await assert.rejects(apps.https.enable(id, other, signal), refusal);
    await apps.https.enable(id, { directory }, signal);
    assert.equal(ordered.length, 0);

    await apps.https.enable(id, { ...other, replaceCertificates: true }, signal);
    await issued('a.test', first);
    await soon(() => Promise.resolve(assert.ok(ordered.includes('a.test'))));
  });
});
