/** Runs in the rig, and prints the rows of the bench as JSON. Its argument is Caddy's program. Node's HTTP/2 stands for a browser. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import * as http2 from 'node:http2';
import { loadavg } from 'node:os';
import path from 'node:path';
import { buffer } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { PORTS } from '../../../src/protocol';
import { run } from '../../base/program';
import { eventually } from '../../cluster/rig/eventually';
import { repeatedly, routeOf, startProcesses, startRouter, tlsFor } from '../../cluster/router/lab';
import { median } from './figures';
import { openLine, type Conditions } from './line';
import { ratio } from './ratio';
import { measureTimes, openCopies, type Visit } from './routerCopies';

const HOST = 'shop.test';
const CADDY_PORT = 8443;
const PAGE = { html: 25_000, assets: 30, asset: 28_000, click: 40_000 };
const LARGE = randomBytes(10e6);
/** In slow motion, other work on the computer hardly changes the number of round trips. */
const SLOW_MS = 400;
/** A browser lets megabytes be under way. */
const WINDOW = 6 * 2 ** 20;
const HEADERS = {
  ':authority': HOST,
  'user-agent': 'Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0.0.0 Safari/537.36',
  accept: '*/*',
  'accept-encoding': 'gzip, deflate, br, zstd',
  'accept-language': 'en-US,en;q=0.9',
  referer: `https://${HOST}/`,
  'sec-fetch-dest': 'script',
  'sec-fetch-mode': 'no-cors',
  'sec-fetch-site': 'same-origin',
};

/** It connects when it has no open connection. The app answers with as many bytes as the path says. */
function openBrowser(address: string, port: number) {
  let session: http2.ClientHttp2Session | undefined;
  function connect(): http2.ClientHttp2Session {
    const options = { servername: HOST, rejectUnauthorized: false, settings: { initialWindowSize: WINDOW } };
    const opened = http2.connect(`https://${address}:${port}`, { ...options, maxSessionMemory: 100 });
    return opened.on('connect', () => opened.setLocalWindowSize(2 * WINDOW)).on('error', () => undefined);
  }
  return {
    async fetch(bytes: number, body?: Buffer): Promise<void> {
      if (session === undefined || session.closed || session.destroyed) session = connect();
      const stream = session.request({ ...HEADERS, ':path': `/${bytes}`, ':method': body ? 'POST' : 'GET' });
      if (body) stream.end(body);
      const [[headers], received] = await Promise.all([once(stream, 'response'), buffer(stream)]);
      assert.deepEqual([headers[':status'], received.length], [200, bytes]);
    },
    close: () => session?.destroy(),
  };
}
type Browser = ReturnType<typeof openBrowser>;

const t = { after: () => undefined } as unknown as TestContext;
const processes = await startProcesses(t, 3, (request, reply, { requests }) => {
  requests.pop();
  request.resume().on('end', () => reply.end(LARGE.subarray(0, Number(request.url?.slice(1)))));
});
for (const { listener } of processes) listener.keepAliveTimeout = 0;
const router = await startRouter(t);
const namespace = path.basename(router.root);

// The cluster orders such keys, and so does Caddy.
const certificate = router.root + (tlsFor(HOST).certificates[0]?.file ?? '');
const subject = `-subj /CN=${HOST} -addext subjectAltName=DNS:${HOST} -out ${certificate} -keyout ${certificate}.key`;
await run('openssl', ...`req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 ${subject}`.split(' '));

/** Each app has three certificates and a primary domain. The visitors come to the last one. */
async function serveApps(count: number): Promise<void> {
  const routes = [...Array.from({ length: count - 1 }, (_, index) => `app${index}`), 'shop'].map((app) => ({
    ...routeOf(app, processes, { stickyOnCookie: true, primaryDomain: `${app}.test` }),
    hosts: [`${app}.test`, `www.${app}.test`, `${app}.cluster.test`],
  }));
  await router.serve(routes, { tls: tlsFor(...routes.flatMap(({ hosts }) => hosts)) });
}

const visit: Visit = async (port, requests) => {
  const browser = openBrowser(router.address, port);
  try {
    for (let sent = 0; sent < requests; sent++) await browser.fetch(1_024);
  } finally {
    browser.close();
  }
};

async function startCaddy() {
  const upstreams = processes.map(({ server }) => `${server.address}:${server.port}`).join(' ');
  const site = `${HOST}:${CADDY_PORT} {\ntls ${certificate} ${certificate}.key\nreverse_proxy ${upstreams}\n}\n`;
  writeFileSync('/run/Caddyfile', `{\nadmin off\nauto_https off\n}\n${site}`);
  const command = ['netns', 'exec', namespace, process.argv[2] ?? '', 'run', '--config=/run/Caddyfile'];
  const child = spawn('ip', command, { stdio: 'ignore', env: { PATH: process.env['PATH'], HOME: '/run/caddy' } });
  await eventually(() => visit(CADDY_PORT, 1));
  return { port: CADDY_PORT, child };
}

await serveApps(1);
const caddy = await startCaddy();
const ours = { port: PORTS.https, line: await openLine(namespace) };
const theirs = { port: CADDY_PORT, line: await openLine(namespace) };
const hasBbr = await ours.line.useBbr();

interface Case extends Conditions {
  readonly runs: number;
  /** It is not timed. */
  readonly before?: (browser: Browser) => Promise<unknown>;
  readonly work: (browser: Browser) => Promise<unknown>;
}

async function countRoundTrips({ port, line }: typeof theirs, { runs, before, work, ...conditions }: Case) {
  await line.set(conditions);
  const counts = [];
  while (counts.length < runs) {
    const browser = openBrowser(line.address, port);
    await before?.(browser);
    const start = performance.now();
    await work(browser);
    counts.push((performance.now() - start) / conditions.roundTripMs);
    browser.close();
  }
  return counts;
}

/** Both sides run at once, each on its own line. `limitOf` gets Caddy's figure. */
async function compare(name: string, timed: Case, limitOf?: (caddys: number) => number) {
  const [own, caddys] = await Promise.all([countRoundTrips(ours, timed), countRoundTrips(theirs, timed)]);
  const range = (counts: number[]): string => `${Math.min(...counts).toFixed(1)} to ${Math.max(...counts).toFixed(1)}`;
  const note = `${range(own)}; Caddy: ${median(caddys).toFixed(1)} (${range(caddys)})`;
  const row = { name, value: median(own), unit: 'round trips', limit: limitOf?.(median(caddys)), note };
  process.stderr.write(`${name}: ${row.value.toFixed(1)}, from ${note}\n`);
  return row;
}

async function loadPage(browser: Browser): Promise<void> {
  await browser.fetch(PAGE.html);
  await repeatedly(PAGE.assets, () => browser.fetch(PAGE.asset));
}

const clear = { roundTripMs: SLOW_MS, lossPercent: 0, runs: 3 };
const click = {
  ...clear,
  before: (browser: Browser) => loadPage(browser).then(() => sleep(12_000)),
  work: (browser: Browser) => browser.fetch(PAGE.click),
};
const download = (browser: Browser) => browser.fetch(LARGE.length);
const rows: object[] = [
  await compare('a first page', { ...clear, work: loadPage }),
  // A droplet would be faster than the router is here without BBR.
  await compare('a click after 12 s', click, hasBbr ? () => 1.7 : undefined),
  await compare('10 MB up', { ...clear, work: (browser) => browser.fetch(1, LARGE) }, () => 28),
  await compare('10 MB down', { ...clear, work: download }),
];
if (hasBbr) {
  // CUBIC recovers from a loss by the clock, so slow motion would save it round trips. These need an idle computer.
  const page = { roundTripMs: 100, lossPercent: 1, runs: 21, work: loadPage };
  const large = { roundTripMs: 100, lossPercent: 1, runs: 3, work: download };
  rows.push(await compare('a first page with 1% loss', page, (caddys) => caddys / 2));
  rows.push(await compare('10 MB down with 1% loss', large, (caddys) => caddys / 10));
} else process.stderr.write('This kernel has no BBR, which droplets use. So the rows with loss are skipped.\n');

const copies = openCopies(router);
const withOne = await copies.countInstructions(copies.readConfig('https'), visit);
await serveApps(100);
const withMany = await copies.countInstructions(copies.readConfig('https'), visit);
const times = await measureTimes(await copies.start(copies.readConfig('https'), visit), caddy, visit);
rows.push(
  {
    name: 'instructions for a GET over HTTP/2, with 100 apps',
    value: withMany / withOne,
    unit: '× one app',
    limit: 1.05,
    note: `${withMany} and ${withOne}`,
  },
  ...ratio('processor time for that GET', times, { limit: 0.5 }, (time) => `${time.toFixed(0)} µs`, 'Caddy with one'),
  { name: 'load of this computer', value: loadavg()[1], unit: '' },
);

// The routers end with the rig.
process.stdout.write(JSON.stringify(rows), () => process.exit());
