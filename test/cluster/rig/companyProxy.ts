import { once } from 'node:events';
import { mkdtempSync, readFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { pipeline, type Duplex } from 'node:stream';
import { run } from '../../base/program';
import { stage } from './stage';

/** The files of the rig's computer. */
export const COMPUTER = '/run/rig/root';
export const HUB = { host: '203.0.113.1', servername: 'registry-1.docker.io' };
/** Only the proxy knows this name. */
export const MIRROR = 'mirror.company.example';
const PASSWORD = 'se$cret@"%1';

/** A proxy that wants a login and inspects HTTPS. Whatever host it is asked for, it connects only to the rig's Docker Hub. */
export async function startCompanyProxy() {
  const folder = mkdtempSync(path.join(stage.folder, 'proxy-'));
  const keyFile = path.join(folder, 'key.pem');
  const caFile = path.join(folder, 'ca.pem');
  await run(
    'openssl',
    'req',
    '-x509',
    '-newkey',
    'rsa:2048',
    '-nodes',
    '-subj',
    '/CN=company',
    '-keyout',
    keyFile,
    '-out',
    caFile,
    '-addext',
    `subjectAltName=DNS:${MIRROR},DNS:${HUB.servername}`,
  );
  const seen = { hosts: new Set<string | undefined>(), isLimited: false };
  const ca = readFileSync(`${COMPUTER}/etc/ssl/certs/rig.pem`);
  const inspector = https.createServer({ key: readFileSync(keyFile), cert: readFileSync(caFile) }, (asked, reply) => {
    const { method, url, headers } = asked;
    seen.hosts.add(headers.host);
    if (seen.isLimited && url !== '/v2/') {
      const errors = [{ code: 'TOOMANYREQUESTS', message: 'You have reached your pull rate limit.' }];
      return void reply.writeHead(429, { 'content-type': 'application/json' }).end(JSON.stringify({ errors }));
    }
    const passed = https.request({ ...HUB, ca, method, path: url, headers, agent: false }, (answer) =>
      pipeline(answer, reply.writeHead(answer.statusCode ?? 502, answer.headers), () => undefined),
    );
    passed.on('error', () => reply.destroy()).end();
  });
  const sockets: Duplex[] = [];
  const proxy = http.createServer((_, reply) => reply.writeHead(403).end());
  proxy.on('connect', ({ headers }, socket) => {
    sockets.push(socket.on('error', () => undefined));
    if (headers['proxy-authorization'] !== `Basic ${btoa(`ann:${PASSWORD}`)}`)
      return void socket.end('HTTP/1.1 407 Proxy Authentication Required\r\n\r\n');
    socket.write('HTTP/1.1 200 OK\r\n\r\n');
    inspector.emit('connection', socket);
  });
  await once(proxy.listen(0, '0.0.0.0'), 'listening');
  return {
    url: `http://ann:${encodeURIComponent(PASSWORD)}@127.0.0.1:${(proxy.address() as AddressInfo).port}`,
    caFile,
    seen,
    stop() {
      proxy.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
