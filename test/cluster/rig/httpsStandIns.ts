/** Stand-ins for what lies between a cluster and its certificates. They listen on the rig's computer. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import net, { type AddressInfo } from 'node:net';
import { pipeline } from 'node:stream';
import { text } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import tls from 'node:tls';
import { run } from '../../base/program';
import { ADDRESS, CERTIFICATE, HOST, KEY, ROOT, type Pebble } from './pebble';

export const PROXY = '203.0.113.239';

const identity = () => ({ cert: readFileSync(ROOT + CERTIFICATE), key: readFileSync(ROOT + KEY) });

async function listen(t: TestContext, server: http.Server, address: string, port: number): Promise<number> {
  await once(server.listen(port, address), 'listening');
  t.after(() => server.close().closeAllConnections());
  return (server.address() as AddressInfo).port;
}

function forward(
  request: http.IncomingMessage,
  reply: http.ServerResponse,
  to: https.RequestOptions,
  edit = (body: string) => body,
): void {
  const { method, url: path, headers } = request;
  const sent = (to.protocol === 'https:' ? https : http).request({
    method,
    path,
    headers,
    agent: false,
    signal: AbortSignal.timeout(20_000),
    rejectUnauthorized: false,
    ...to,
  });
  const pass = async (): Promise<void> => {
    const [answer] = (await once(request.pipe(sent), 'response')) as [http.IncomingMessage];
    const body = edit(await text(answer));
    delete answer.headers['content-length'];
    reply.writeHead(answer.statusCode ?? 0, answer.headers).end(body);
  };
  // Cloudflare's status for a failed handshake.
  pass().catch(() => reply.writeHead(525).end());
}

/** Gives another directory for pebble. Its authorizations have a challenge without a token, which `isFirst` or last in the list. */
export async function startAuthorityFront(
  t: TestContext,
  pebble: Pebble,
  isFirst: (domain: string) => boolean,
): Promise<string> {
  const { hostname, port, pathname } = new URL(pebble.directory);
  const addChallenge = (body: string): string => {
    if (!body.includes('"challenges"')) return body;
    const authorization = JSON.parse(body) as { identifier: { value: string }; challenges: object[] };
    const challenge = { type: 'dns-persist-01', status: 'pending', url: pebble.directory };
    authorization.challenges[isFirst(authorization.identifier.value) ? 'unshift' : 'push'](challenge);
    return JSON.stringify(authorization);
  };
  const server = https.createServer(identity(), (request, reply) =>
    forward(request, reply, { protocol: 'https:', host: ADDRESS, port }, addChallenge),
  );
  return `https://${hostname}:${await listen(t, server, ADDRESS, 0)}${pathname}`;
}

/** Gives an HTTPS address for the HTTP address `url`, with the rig's certificate. */
export async function serveWithTls(t: TestContext, url: string): Promise<string> {
  const { hostname, port, pathname } = new URL(url);
  const server = tls.createServer(identity(), (client) =>
    pipeline(client, net.connect(Number(port), hostname), client, () => undefined),
  );
  await once(server.listen(0, ADDRESS), 'listening');
  t.after(() => server.close());
  return `https://${HOST}:${(server.address() as AddressInfo).port}${pathname}`;
}

/** The settings of one name at Cloudflare. */
export interface Zone {
  /** `flexible` asks the cluster over HTTP. `full` keeps the visitor's protocol, and `strict` also checks the certificate. */
  readonly mode: 'flexible' | 'full' | 'strict';
  /** The origin to which HTTP is redirected. */
  readonly redirect?: string;
  /** As a protection against bots may, it admits only the authority. */
  readonly blocksNodes?: boolean;
}

/** A proxy like Cloudflare's at `PROXY`, before the router at `origin`. */
export async function startProxy(
  t: TestContext,
  origin: string,
  { root }: Pebble,
  zones: ReadonlyMap<string, Zone>,
): Promise<void> {
  await run('ip', 'address', 'add', `${PROXY}/24`, 'dev', 'internet');
  t.after(() => run('ip', 'address', 'delete', `${PROXY}/24`, 'dev', 'internet'));
  const serve =
    (scheme: string): http.RequestListener =>
    (request, reply) => {
      const servername = request.headers.host?.split(':')[0] ?? '';
      const zone = zones.get(servername);
      if (zone === undefined || (zone.blocksNodes === true && !/pebble/i.test(request.headers['user-agent'] ?? '')))
        reply.writeHead(403).end();
      else if (scheme === 'http' && zone.redirect !== undefined)
        reply.writeHead(301, { location: `${zone.redirect}${request.url}` }).end();
      else
        forward(request, reply, {
          protocol: zone.mode === 'flexible' ? 'http:' : `${scheme}:`,
          host: origin,
          servername,
          ca: root,
          rejectUnauthorized: zone.mode === 'strict',
          headers: { ...request.headers, 'x-forwarded-proto': scheme },
        });
    };
  await listen(t, http.createServer(serve('http')), PROXY, 80);
  await listen(t, https.createServer(identity(), serve('https')), PROXY, 443);
}
