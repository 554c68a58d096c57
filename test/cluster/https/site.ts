/** An app on three droplets, and Debian's pebble as its certificate authority. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import http, { type IncomingMessage } from 'node:http';
import https from 'node:https';
import { text } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import type { TLSSocket } from 'node:tls';
import { tokenSecret } from '../../../src/core/model/cluster/secretKeys';
import { startDigitalOcean } from '../rig/digitalOcean';
import { eventually } from '../rig/eventually';
import { startAuthorityFront } from '../rig/httpsStandIns';
import { addName, startPebble } from '../rig/pebble';
import { context, openCluster, openOperator, secretsOf, swarmSpec } from '../rig/window';
import { deploy, folderOf } from '../apps/apps';

export const app = 'secure';
export const domain = 'apps.test';
/** The app's address, and its own domains. */
export const NAME = `${app}.${domain}`;
export const ELSEWHERE = 'old.secure.test';
export const REFUSED = 'no.secure.test';
export const SHARED = 'a.sslip.io';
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
  readonly address: string;
}

export const soon = <T>(check: () => Promise<T>): Promise<T> => eventually(check, 120_000, 1_500);

async function createDroplets(t: TestContext, httpsDirectory: string) {
  const rig = await startDigitalOcean();
  await secretsOf('https').store(tokenSecret('digitalocean'), rig.token);
  const operator = await openOperator('https', rig.apiUrl);
  t.after(async () => {
    operator.dispose();
    // If a node loses power before it has closed an SSH connection, that keeps the test's process alive.
    const open = () => execFileSync('ss', ['-Htn', 'dport', '=', ':22']).toString();
    await eventually(() => Promise.resolve(assert.equal(open(), '')), 5_000).catch(() => undefined);
    await rig.close();
  });
  const place = { provider: 'digitalocean', regionSlug: 'fra1', sizeSlug: 's-1vcpu-512mb-10gb', instances: 3 } as const;
  const { id } = await operator.clusters.create(swarmSpec('https', { ...place, domain, httpsDirectory }), context);
  return { cloud: rig.cloud, cluster: openCluster(operator, id) };
}

export type Site = Awaited<ReturnType<typeof startSite>>;

export async function startSite(t: TestContext) {
  const pebble = await startPebble(LIFE_SECONDS, [REFUSED, SHARED]);
  t.after(() => pebble.close());
  /** Its first orders begin with a challenge that has no token. */
  const unlucky = { name: 'unlucky.test', orders: 5 };
  const directory = await startAuthorityFront(t, pebble, (name) => name === unlucky.name && unlucky.orders-- > 0);
  const { cloud, cluster } = await createDroplets(t, directory);
  const { id } = cluster;
  const { apps } = cluster.operator;

  await deploy(cluster, app, folderOf({ Dockerfile, server: SERVER }));
  const nodes = (await cluster.look()).nodes.map((each) => ({ ...each, address: each.publicAddress ?? assert.fail() }));
  const issuer = nodes.find(({ vote }) => vote === 'leader') ?? assert.fail('The cluster has no leader.');
  const staying = nodes.filter((each) => each !== issuer);
  const [node = assert.fail()] = staying;
  for (const name of [NAME, REFUSED, SHARED]) addName(name, ...staying.map(({ address }) => address));
  addName(ELSEWHERE, node.address, '203.0.113.2');
  await Promise.all([ELSEWHERE, REFUSED, SHARED].map((name) => apps.addDomain(id, app, name, context)));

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
    const { certificates } = await apps.readDetails(id, app, signal);
    return certificates?.find((one) => one.domain === name) ?? assert.fail(`${name} is not listed.`);
  }

  /** Waits for a certificate that expires later than `after`, and gives its expiry. */
  const issued = (name: string, after = 0): Promise<number> =>
    soon(async () => {
      const state = await stateOf(name);
      assert.ok(state.expiresAt !== undefined && state.expiresAt > after, JSON.stringify(state));
      return state.expiresAt;
    });

  let enabled: Promise<unknown> | undefined;
  /** Only the first call counts, because Enable HTTPS also repeats the orders that have failed. */
  const enable = () => (enabled ??= apps.https.enable(id, { directory, email: 'a@b.test' }, signal));

  return {
    cloud,
    cluster,
    pebble,
    directory,
    unlucky,
    nodes,
    issuer,
    staying,
    node,
    send,
    ask,
    askSecurely,
    stateOf,
    issued,
    enable,
  };
}
