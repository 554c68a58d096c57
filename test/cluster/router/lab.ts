/** Debian's HAProxy under the agent's `Router`, in a network namespace of its own. The processes of apps are servers of the test. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { copyFileSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import * as http from 'node:http';
import * as http2 from 'node:http2';
import { connect, type AddressInfo, type Socket } from 'node:net';
import { buffer } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import { HAPROXY_CONFIG, MASTER_SOCKET, WORKER_SOCKET } from '../../../src/agent/router/haproxyConfig';
import { Router } from '../../../src/agent/router/router';
import type { Route, Routing, Server, Tls } from '../../../src/agent/router/routes';
import { RUN_FOLDER } from '../../../src/agent/system/files';
import { DEFAULT_SETTINGS, type AppSettings } from '../../../src/core/model/apps/appSettings';
import { run } from '../../base/program';
import { eventually } from '../rig/eventually';
import { INTERNET } from '../rig/stage';

export const DEBIAN = '/run/rig/root';
const CERTIFICATE = '/run/test.pem';
const maxHeaderSize = 2 ** 16;

const CONNECT = `ip netns add $1; ip link add $1 master internet up type veth peer eth0 netns $1
ip -n $1 address add $2/24 dev eth0; ip -n $1 link set eth0 up; ip -n $1 link set lo up; ip neighbour flush to $2`;

export const soon = (check: () => unknown): Promise<unknown> => eventually(async () => await check(), 30_000, 25);

export const repeatedly = <T>(count: number, work: (index: number) => Promise<T>): Promise<T[]> =>
  Promise.all(Array.from({ length: count }, (_, index) => work(index)));

export const routeOf = (app: string, processes: readonly Process[], settings: Partial<AppSettings> = {}): Route => ({
  app,
  hosts: [`${app}.test`, `www.${app}.test`],
  settings: { ...DEFAULT_SETTINGS, ...settings },
  servers: processes.map(({ server }) => server),
  spares: [],
});

export const tlsFor = (...hosts: string[]): Tls => ({
  thumbprint: 'print',
  certificates: hosts.map((host) => ({ host, id: host, file: CERTIFICATE, redirectFrom: 0, expiresAt: 4e12 })),
});

export interface Process {
  readonly server: Server;
  readonly listener: http.Server;
  readonly requests: http.IncomingMessage[];
  crash(): void;
}

type Handler = (request: http.IncomingMessage, reply: http.ServerResponse, process: Process) => unknown;

/** By default each answers with its id. */
export const startProcesses = (
  t: TestContext,
  count: number,
  handle: Handler = (_, reply, { server }) => reply.end(server.id),
  version = 1,
): Promise<Process[]> =>
  repeatedly(count, async () => {
    const listener = http.createServer({ maxHeaderSize }).listen(0, INTERNET, 4_096);
    await once(listener, 'listening');
    const sockets: Socket[] = [];
    const { port } = listener.address() as AddressInfo;
    const process: Process = {
      listener,
      requests: [],
      server: { id: randomBytes(6).toString('hex'), address: INTERNET, port, version },
      crash() {
        listener.close();
        for (const socket of sockets) socket.destroy();
      },
    };
    listener.on('connection', (socket) => sockets.push(socket));
    listener.on('request', (request, reply) => {
      process.requests.push(request);
      handle(request, reply, process);
    });
    t.after(() => process.crash());
    return process;
  });

let routers = 0;

/** `launcher` is a program that starts HAProxy. */
export async function startRouter(t: TestContext, launcher: readonly string[] = []) {
  const name = `router${++routers}`;
  const address = `203.0.113.${240 + (routers % 10)}`;
  const root = `/run/${name}`;
  mkdirSync(root + RUN_FOLDER, { recursive: true });
  copyFileSync(`${DEBIAN}/etc/ssl/certs/rig.pem`, root + CERTIFICATE);
  copyFileSync(`${DEBIAN}/etc/docker/registry/key.pem`, `${root}${CERTIFICATE}.key`);
  writeFileSync(root + HAPROXY_CONFIG, `global\n  maxconn 9\n  stats socket ${WORKER_SOCKET}\n`);
  await run('sh', '-ec', CONNECT, 'sh', name, address);
  const inside = [
    'netns',
    'exec',
    name,
    'sh',
    '-ec',
    `mount --bind $0/run ${DEBIAN}/run; exec chroot ${DEBIAN} "$@"`,
    root,
  ];
  const start = (...command: string[]) => {
    const child = spawn('ip', [...inside, ...command], { stdio: ['ignore', 'ignore', 'pipe'] });
    const ended = once(child, 'exit');
    t.after(() => child.kill() && ended);
    return child;
  };
  const { pid, stderr } = start(...launcher, 'haproxy', '-W', '-f', HAPROXY_CONFIG, '-S', MASTER_SOCKET);
  t.after(async () => {
    await run('sh', '-ec', 'ip link delete $0; ip netns delete $0', name);
    rmSync(root, { recursive: true });
  });
  const workers = (): string[] => readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').match(/\d+/g) ?? [];
  let log = '';
  stderr.on('data', (chunk) => (log += chunk));
  await soon(() => assert.match(log, /Loading success/));
  // The master then executes itself again, and listens anew.
  await soon(async () =>
    assert.match(String(await buffer(connect(root + MASTER_SOCKET).end('show proc\n'))), /master/),
  );
  const router = new Router(address, { root, restart: () => assert.fail(`HAProxy has ended:\n${log}`) });

  const send = (url: string, { headers, ...options }: http.RequestOptions = {}): http.ClientRequest => {
    const { host, pathname, search } = new URL(`http://${url}`);
    const target = { host: address, path: pathname + search, headers: { host, ...headers } };
    return http.request({ agent: false, maxHeaderSize, ...target, ...options });
  };
  return {
    address,
    root,
    router,
    send,
    start,
    log: () => log,
    /** The process id of the newest worker. A reload changes it. */
    worker: () => workers().at(-1),
    run: (...command: string[]) => run('ip', ...inside, ...command),
    /** Resolves when the router serves exactly these processes. */
    async serve(routes: readonly Route[], more: Partial<Routing> = {}): Promise<void> {
      const serve = () => router.serve({ domain: 'test', routes, ...more });
      await serve();
      await soon(() => serve().then(() => assert.deepEqual(router.served?.routes, routes)));
    },
    async visit(url: string, options: http.RequestOptions = {}, body?: Buffer) {
      const request = send(url, { signal: AbortSignal.timeout(30_000), ...options }).end(body);
      const [reply] = (await once(request, 'response')) as [http.IncomingMessage];
      const bytes = await buffer(reply);
      return { status: reply.statusCode, headers: reply.headers, bytes, text: bytes.toString() };
    },
    connectHttp2(servername: string) {
      const session = http2.connect(`https://${address}`, { servername, rejectUnauthorized: false });
      t.after(() => session.destroy());
      return session.on('error', () => undefined);
    },
  };
}

export type TestRouter = Awaited<ReturnType<typeof startRouter>>;
