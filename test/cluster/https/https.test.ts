import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import http, { type IncomingMessage } from 'node:http';
import https from 'node:https';
import { connect } from 'node:net';
import type { Duplex } from 'node:stream';
import { text } from 'node:stream/consumers';
import { after, before, describe, it } from 'node:test';
import type { TLSSocket } from 'node:tls';
import { tokenSecret } from '../../../src/core/model/secretKeys';
import { readStatus } from '../../../src/core/ssh/readStatus';
import { callAgent } from '../../../src/platforms/swarm/client';
import { deploy, folderOf } from '../apps/apps';
import { deployWritten } from '../deploy/written';
import { startDigitalOcean } from '../rig/digitalOcean';
import { eventually } from '../rig/eventually';
import { addName, startPebble, type Pebble } from '../rig/pebble';
import { context, openCluster, openOperator, secretsOf, swarmSpec, type OpenCluster } from '../rig/window';

const app = 'secure';
const domain = 'apps.test';
/** The app's address, and its own domains. */
const NAME = `${app}.${domain}`;
const ELSEWHERE = 'old.secure.test';
const REFUSED = 'no.secure.test';
const SHARED = 'a.sslip.io';
/** The cluster renews after half of it. */
const LIFE_SECONDS = 60;
const { signal } = context;

/** Answers with X-Forwarded-Proto, and echoes after an upgrade. */
const SERVER = String.raw`while read -r name value && [ -n "$value" ]; do
  case $name in upgrade:) upgrade=1 ;; x-forwarded-proto:) proto=$value ;; esac
done
[ -n "$upgrade" ] || exec printf 'HTTP/1.0 200 OK\r\n\r\n%s' "$proto"
printf 'HTTP/1.1 101 OK\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=\r\n\r\n'
exec cat`;

const Dockerfile = 'FROM busybox\nCOPY server /\nCMD ["nc", "-ll", "-p", "80", "-e", "/bin/sh", "/server"]\n';

interface Router {
  readonly name: string;
  readonly instanceId: number;
  readonly address: string;
}

/** One story: each case goes on where the last one ended. */
describe("HTTPS with Debian's pebble, on five droplets", () => {
  let rig: Awaited<ReturnType<typeof startDigitalOcean>>;
  const cleanUps: (() => unknown)[] = [];
  let cluster: OpenCluster;
  let pebble: Pebble;
  let nodes: Router[];
  /** The issuer and one more node, which go off. */
  let doomed: Router[];
  let staying: Router[] = [];
  let node: Router;

  const send = ({ address }: Router, options: https.RequestOptions, body?: string): http.ClientRequest =>
    (options.protocol === 'https:' ? https : http)
      .request({
        host: address,
        servername: NAME,
        ca: pebble.root,
        agent: false,
        signal: AbortSignal.timeout(120_000),
        ...options,
        headers: { host: NAME, ...(options.headers as http.OutgoingHttpHeaders) },
      })
      .end(body);

  /** The status with the body or the redirect, and the certificate. */
  async function ask(router: Router, options: https.RequestOptions = {}, body?: string) {
    const [reply] = (await once(send(router, options, body), 'response')) as [IncomingMessage];
    const certificate = options.protocol === 'https:' ? (reply.socket as TLSSocket).getPeerCertificate() : undefined;
    const answer = `${reply.statusCode} ${reply.headers.location ?? ''}${(await text(reply)).trim()}`;
    return { answer, certificate, cookie: reply.headers['set-cookie']?.[0]?.split(';')[0] };
  }
  const askSecurely = (router: Router, options: https.RequestOptions = {}) =>
    ask(router, { protocol: 'https:', ...options });

  async function stateOf(name: string) {
    const { certificates } = await cluster.operator.apps.readDetails(cluster.id, app, signal);
    return certificates?.find((one) => one.domain === name) ?? assert.fail(`${name} is not listed.`);
  }

  before(async () => {
    rig = await startDigitalOcean();
    cleanUps.push(() => rig.close());
    pebble = await startPebble(LIFE_SECONDS, [REFUSED, SHARED]);
    cleanUps.push(() => pebble.close());
    await secretsOf('https').store(tokenSecret('digitalocean'), rig.token);
    const operator = await openOperator('https', rig.apiUrl);
    cleanUps.push(async () => {
      operator.dispose();
      // If a node loses power before it has closed a connection, that keeps the test's process for 40 seconds.
      const open = ({ address }: Router) => execFileSync('ss', ['-Htn', 'dst', `${address}:22`]).toString();
      await eventually(() => Promise.resolve(assert.equal(staying.map(open).join(''), '')), 5_000).catch(
        () => undefined,
      );
    });
    const place = { provider: 'digitalocean', regionSlug: 'fra1', sizeSlug: 's-1vcpu-512mb-10gb' } as const;
    const { id } = await operator.clusters.create(swarmSpec('https', { ...place, domain }), context);
    cluster = openCluster(operator, id);
    await deploy(cluster, app, folderOf({ Dockerfile, server: SERVER }));
    nodes = await eventually(async () => {
      const seen = (await cluster.look()).nodes;
      const leader = seen.find(({ vote }) => vote === 'leader') ?? assert.fail('No leader.');
      return [leader, ...seen.filter((each) => each !== leader)].map(({ name, instanceId, publicAddress }) => ({
        name,
        instanceId,
        address: publicAddress ?? assert.fail(),
      }));
    });
    [doomed, staying] = [nodes.slice(0, 2), nodes.slice(2)];
    node = staying[0] ?? assert.fail();
    for (const name of [NAME, REFUSED, SHARED]) addName(name, ...staying.map(({ address }) => address));
    addName(ELSEWHERE, node.address, '203.0.113.2');
    await Promise.all([ELSEWHERE, REFUSED, SHARED].map((name) => operator.apps.addDomain(id, app, name, context)));
  });

  after(async () => {
    for (const cleanUp of cleanUps.reverse()) await cleanUp();
  });

  it('nothing is ordered before the terms are accepted', async () => {
    const { https: calls } = cluster.operator.apps;
    assert.match((await calls.readTerms(cluster.id, pebble.directory, signal)) ?? '', /^data:text\/plain,/);
    assert.deepEqual([(await stateOf(NAME)).state, (await ask(node)).answer], ['off', '200 http']);
    assert.doesNotMatch(pebble.log(), /accounts in memory/);
  });

  it('every router serves the certificate, and HTTP redirects', async () => {
    await cluster.operator.apps.https.enable(cluster.id, { directory: pebble.directory, email: 'a@b.test' }, signal);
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
      assert.equal(await cluster.operator.apps.addresses.findPublic(cluster.id, app, NAME, signal), `https://${NAME}`);
      // As the dashboard and a drill ask.
      const ports: number[] = [];
      const dial = (port: number) => (ports.push(port), Promise.resolve(connect(port, node.address)));
      assert.deepEqual([await readStatus(dial, { host: NAME, path: '/' }, signal), ports], [200, [80, 443]]);
      // As a deploy asks.
      const agent = await cluster.operator.nodes.connect(cluster.id, node.name);
      assert.deepEqual(await callAgent(agent, 'visitApp', { app }).finally(() => agent.dispose()), { status: 200 });
    });
  });

  it('a name without a certificate says why, and stays on HTTP', async () => {
    await eventually(async () => {
      const states = await Promise.all([ELSEWHERE, REFUSED, SHARED].map(stateOf));
      assert.deepEqual(
        states.map(({ state }) => state),
        ['unresolved', 'failed', 'givenUp'],
      );
      assert.match(states[0]?.problem ?? '', /203\.0\.113\.2, which does not answer/);
      assert.match(states[1]?.problem ?? '', /rejectedIdentifier/);
    });
    assert.match(pebble.log(), /accounts in memory[^]*secure\.apps/);
    assert.doesNotMatch(pebble.log(), /old\.secure/);
    assert.equal((await ask(node, { headers: { host: REFUSED } })).answer, '200 http');
    await assert.rejects(askSecurely(node, { servername: REFUSED, rejectUnauthorized: false }));
  });

  describe('from its written Dockerfile', { concurrency: true }, () => {
    after(() =>
      Promise.all(['django', 'fastapi'].map((name) => cluster.operator.apps.destroy(cluster.id, name, context))),
    );

    /** Gives a way to ask the app over HTTPS. With a body, that sends a form. */
    async function publish(fixture: string, values?: Readonly<Record<string, string>>) {
      const host = `${fixture}.${domain}`;
      addName(host, node.address);
      await deployWritten(cluster, fixture, { fixture, ...(values && { values }) });
      return (path: string, headers: http.OutgoingHttpHeaders = {}, body?: string) => {
        const options = { protocol: 'https:', servername: host, path, headers: { host, ...headers } };
        // Only the handshake fails, until the certificate is there.
        return eventually(() => ask(node, { ...options, method: body === undefined ? 'GET' : 'POST' }, body));
      };
    }

    it('Django takes a form, and WhiteNoise serves its styles', async () => {
      const browse = await publish('django', { SECRET_KEY: 'for tests', ALLOWED_HOSTS: `.${domain}` });
      const { answer: page, cookie } = await browse('/');
      const [, styles = '', token] = /^200 [^]*href="(.+?)"[^]*value="(\w+)"/.exec(page) ?? assert.fail(page);
      assert.equal((await browse(styles)).answer, '200 body { color: teal; }');
      const headers = {
        cookie,
        origin: `https://django.${domain}`,
        'content-type': 'application/x-www-form-urlencoded',
      };
      assert.equal((await browse('/', headers, `csrfmiddlewaretoken=${token}&item=tea`)).answer, '200 Ordered tea');
    });

    it('FastAPI redirects to HTTPS', async () => {
      const browse = await publish('fastapi');
      assert.equal((await browse('/items')).answer, `307 https://fastapi.${domain}/items/`);
      assert.equal((await browse('/items/')).answer, '200 ["tea"]');
    });
  });

  it('it is renewed while its issuer and one more node are off, and no connection breaks', async () => {
    for (const { instanceId } of doomed) rig.cloud.lifecycle.crash(instanceId);
    await eventually(() =>
      Promise.all(doomed.map((router) => assert.rejects(ask(router, { signal: AbortSignal.timeout(1_000) })))),
    );
    const key = { 'sec-websocket-key': 'dGhlIHNhbXBsZSBub25jZQ==' };
    const first = await eventually(async () => (await askSecurely(node)).certificate ?? assert.fail());
    const socket = await eventually(async () => {
      const headers = { connection: 'Upgrade', upgrade: 'websocket', ...key };
      const upgrade = send(node, { protocol: 'https:', headers, signal });
      upgrade.on('response', (reply) => upgrade.emit('error', new Error(`Status ${reply.resume().statusCode}`)));
      return ((await once(upgrade, 'upgrade')) as [unknown, Duplex])[1];
    });
    // A node that loses power never closes it, and the test's process would not end.
    cleanUps.push(() => socket.destroy());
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
    assert.equal((await stateOf(SHARED)).state, 'givenUp');
  });

  it('Disable HTTPS ends the redirect, and a removed name loses its certificate', async () => {
    const { apps } = cluster.operator;
    await apps.https.disable(cluster.id, signal);
    assert.deepEqual([(await stateOf(NAME)).state, (await ask(node)).answer], ['off', '200 http']);
    await assert.rejects(askSecurely(node));
    await apps.destroy(cluster.id, app, context);
    await eventually(async () => {
      for (const { name } of staying) {
        const left = 'docker config ls -q -f label=deis.pem && find /var/lib/deis /run/deis -path "*/certificates/*"';
        assert.equal(await cluster.onNode(name, 'sudo', 'sh', '-c', left), '');
      }
    });
  });
});
