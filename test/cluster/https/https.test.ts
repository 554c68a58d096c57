import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect } from 'node:net';
import type { Duplex } from 'node:stream';
import { it, type TestContext } from 'node:test';
import { readStatus } from '../../../src/core/ssh/readStatus';
import { callAgent } from '../../../src/platforms/swarm/client';
import { eventually } from '../rig/eventually';
import { startAuthorityFront } from '../rig/httpsStandIns';
import { addName } from '../rig/pebble';
import { runSteps } from '../rig/steps.mjs';
import { context } from '../rig/window';
import { testFrameworks } from './frameworks';
import { testOwnCertificate } from './ownCertificate';
import { testProxies } from './proxies';
import { app, domain, ELSEWHERE, NAME, REFUSED, SHARED, soon, startSite, type Site } from './site';

const { signal } = context;

async function testSetup({ cluster, directory, issued, stateOf }: Site): Promise<void> {
  const { apps, plans } = cluster.operator;
  assert.match((await apps.https.readTerms(cluster.id, directory, signal)) ?? '', /^data:text\/plain,/);
  await issued(NAME);

  // A deploy asks for the addresses right after it has created the apps.
  const named = ['quick', 'unnamed'].map((name) => ({ key: name, name }));
  addName(`quick.${domain}`, (await cluster.look()).nodes[0]?.publicAddress ?? assert.fail());
  for (const { name } of named) await apps.create(cluster.id, name, context);
  const urls = (await plans.addressesOf(cluster.id, named, context)).map(({ url }) => url);
  assert.deepEqual(urls, [`https://quick.${domain}`, `http://unnamed.${domain}`]);

  await apps.setConfig(cluster.id, 'quick', { API: `http://${NAME}/a`, OTHER: `http://${REFUSED}` }, context);
  assert.deepEqual(await apps.https.findHttpVariables(cluster.id, 'quick', signal), { API: `https://${NAME}/a` });
  for (const { name } of named) await apps.destroy(cluster.id, name, context);

  // The setup has turned HTTPS on, but must not do that again. Resume Setup needs all nodes, and a later step powers one off.
  await apps.https.disable(cluster.id, signal);
  await cluster.operator.clusters.resume(cluster.id, context);
  assert.equal((await stateOf(NAME)).state, 'off');
}

async function testRouters({ cluster, nodes, node, ask, askSecurely, stateOf }: Site): Promise<void> {
  const { apps } = cluster.operator;
  await eventually(async () => {
    for (const router of nodes) {
      assert.equal((await askSecurely(router, { headers: { 'x-forwarded-proto': 'http' } })).answer, '200 https');
      const post = { method: 'POST', path: '/a%20b?c=d', headers: { host: `${NAME.toUpperCase()}:80` } };
      assert.equal((await ask(router, post)).answer, `308 https://${NAME}/a%20b?c=d`);
    }
    assert.equal((await stateOf(NAME)).state, 'issued');
    assert.equal((await ask(node, { path: '/health-check' })).answer, '200 http');
    assert.match((await ask(node, { path: '/.well-known/acme-challenge/abc' })).answer, /^200 abc\.[\w-]{43}$/);
    assert.match((await askSecurely(node, { headers: { host: ELSEWHERE } })).answer, /^421 /);
    assert.equal(await apps.addresses.findPublic(cluster.id, app, NAME, signal), `https://${NAME}`);
    // As the dashboard and a drill ask.
    const ports: number[] = [];
    const dial = (port: number) => (ports.push(port), Promise.resolve(connect(port, node.address)));
    assert.deepEqual([await readStatus(dial, { host: NAME, path: '/' }, signal), ports], [200, [80, 443]]);
    // As a deploy asks.
    const agent = await cluster.operator.nodes.connect(cluster.id, node.name);
    assert.deepEqual(await callAgent(agent, 'visitApp', { app }).finally(() => agent.dispose()), { status: 200 });
  });
}

async function testProblems({ pebble, node, ask, askSecurely, stateOf, issued }: Site): Promise<void> {
  await issued(NAME);
  await eventually(async () => {
    const states = await Promise.all([ELSEWHERE, REFUSED, SHARED].map(stateOf));
    assert.deepEqual(
      states.map(({ state }) => state),
      ['unresolved', 'failed', 'failed'],
    );
    assert.match(states[0]?.problem ?? '', /203\.0\.113\.2, which does not answer/);
    assert.match(states[1]?.problem ?? '', /rejectedIdentifier/);
  });
  assert.match(pebble.log(), /accounts in memory[^]*secure\.apps/);
  assert.doesNotMatch(pebble.log(), /old\.secure/);
  assert.equal((await ask(node, { headers: { host: REFUSED } })).answer, '200 http');
  await assert.rejects(askSecurely(node, { servername: REFUSED, rejectUnauthorized: false }));
}

async function testChallenge({ cluster, unlucky, node, issued }: Site): Promise<void> {
  const { apps } = cluster.operator;
  addName(unlucky.name, node.address);
  await apps.addDomain(cluster.id, app, unlucky.name, context);
  await issued(unlucky.name);
  assert.ok(unlucky.orders < 0);
}

async function testRenewal(
  t: TestContext,
  { cloud, issuer, staying, node, send, ask, askSecurely, stateOf, issued }: Site,
): Promise<void> {
  await issued(NAME);
  await soon(async () => assert.equal((await stateOf(SHARED)).state, 'failed'));
  cloud.lifecycle.crash(issuer.instanceId);
  await eventually(() => assert.rejects(ask(issuer, { signal: AbortSignal.timeout(1_000) })));
  const key = { 'sec-websocket-key': 'dGhlIHNhbXBsZSBub25jZQ==' };
  const first = await eventually(async () => (await askSecurely(node)).certificate ?? assert.fail());
  const socket = await eventually(async () => {
    const headers = { connection: 'Upgrade', upgrade: 'websocket', ...key };
    const upgrade = send(node, { protocol: 'https:', headers, signal });
    upgrade.on('response', (reply) => upgrade.emit('error', new Error(`Status ${reply.resume().statusCode}`)));
    return ((await once(upgrade, 'upgrade')) as [unknown, Duplex])[1];
  });
  // A node that loses power never closes it, and the test's process would not end.
  t.after(() => socket.destroy());
  const broken: unknown[] = [];
  await eventually(async () => {
    const answers = await Promise.all(staying.map((router) => askSecurely(router))).catch((error: unknown) => {
      // A slow machine may renew only after the expiry.
      if (Date.now() < Date.parse(first.valid_to)) broken.push(error);
      throw error;
    });
    for (const { certificate } of answers) assert.notEqual(certificate?.serialNumber, first.serialNumber);
  });
  assert.deepEqual(broken, []);
  socket.write('still here');
  assert.equal(String(await Promise.race([once(socket, 'data'), once(socket, 'close')])), 'still here');
  await soon(async () => assert.equal((await stateOf(SHARED)).state, 'failed'));
}

async function testOtherAuthority(t: TestContext, { cluster, pebble, directory, issued }: Site): Promise<void> {
  const { apps } = cluster.operator;
  const first = await issued(NAME);
  const ordered: string[] = [];
  const other = { directory: await startAuthorityFront(t, pebble, (name) => (ordered.push(name), false)) };
  const refusal = { code: 'replacesCertificates', message: /valid certificates? of .*secure\.apps\.test/ };
  await assert.rejects(apps.https.enable(cluster.id, other, signal), refusal);
  await apps.https.disable(cluster.id, signal);
  await assert.rejects(apps.https.enable(cluster.id, other, signal), refusal);
  await apps.https.enable(cluster.id, { directory }, signal);
  assert.equal(ordered.length, 0);

  await apps.https.enable(cluster.id, { ...other, replaceCertificates: true }, signal);
  await issued(NAME, first);
  await soon(() => Promise.resolve(assert.ok(ordered.includes(NAME))));
}

async function testDisable({ cluster, node, ask, askSecurely, stateOf, issued }: Site): Promise<void> {
  const { apps } = cluster.operator;
  await issued(NAME);
  await apps.https.disable(cluster.id, signal);
  assert.deepEqual([(await stateOf(NAME)).state, (await ask(node)).answer], ['off', '200 http']);
  await assert.rejects(askSecurely(node));
  await apps.destroy(cluster.id, app, context);
  const records = `docker config inspect -f '{{.Spec.Labels}}' $(docker config ls -q -f name=deis.certificate)`;
  await eventually(async () => {
    const lines = (await cluster.onNode(node.name, 'sudo', 'sh', '-c', records)).split('\n');
    assert.ok(lines.some((line) => [`"${NAME}"`, '"issued"', '"unusedSince"'].every((part) => line.includes(part))));
  });
}

it('HTTPS', { concurrency: true, timeout: 900_000 }, async (story) => {
  const site = await startSite(story);
  const withHttps = (title: string, test: (t: TestContext) => Promise<unknown>) => ({
    title,
    run: (t: TestContext) => site.enable().then(() => test(t)),
  });

  await runSteps(story, {
    setup: {
      title: 'a new cluster orders certificates, and values get https:// only with one',
      run: () => testSetup(site),
    },
    certificates: withHttps('names get their certificates', (t) =>
      Promise.all([
        t.test('every router serves the certificate, and HTTP redirects', () => testRouters(site)),
        t.test('a name without a certificate says why, and stays on HTTP', () => testProblems(site)),
        t.test('a challenge without a token does not fail the order', () => testChallenge(site)),
        t.test('behind a proxy', (each) => testProxies(each, site)),
        t.test('with a generated Dockerfile', (each) => testFrameworks(each, site)),
      ]),
    ),
    own: withHttps("the owner's certificate serves a wildcard, and gives way to an automatic one again", (t) =>
      testOwnCertificate(t, site),
    ),
    renewal: withHttps('a certificate is renewed while its issuer is off, and no connection breaks', (t) =>
      testRenewal(t, site),
    ),
    authority: withHttps('another authority replaces valid certificates only with consent', (t) =>
      testOtherAuthority(t, site),
    ),
    disable: withHttps('Disable HTTPS ends the redirect, and a removed name keeps its certificate', () =>
      testDisable(site),
    ),
  });
});
