/** Runs changed copies of a router's configuration. Valgrind counts their instructions, which other work on the computer does not change. */
import { chmodSync, cpSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { HAPROXY_CONFIG } from '../../../src/agent/router/haproxyConfig';
import { eventually } from '../../cluster/rig/eventually';
import { DEBIAN, repeatedly, type TestRouter } from '../../cluster/router/lab';

const COUNTED_REQUESTS = 200;
const TIMED = { rounds: 21, connections: 30, requests: 100 };
const VALGRIND_FILES = ['/usr/bin/valgrind.bin', '/usr/libexec/valgrind'];
/** Each new connection ends a count. Without the setting, each byte of a long copy would count as an instruction. */
const VALGRIND = [
  'env',
  'GLIBC_TUNABLES=glibc.cpu.x86_rep_movsb_threshold=1000000',
  'valgrind.bin',
  '--tool=callgrind',
  '--dump-before=listener_accept',
];

/** Sends GETs over one new connection, one after the other. */
export type Visit = (port: number, requests: number) => Promise<void>;

interface Server {
  readonly port: number;
  readonly child: { readonly pid?: number | undefined };
}

export function openCopies(router: TestRouter) {
  const counts = `${router.root}/run/counts`;
  for (const file of VALGRIND_FILES) cpSync(file, DEBIAN + file, { recursive: true });
  mkdirSync(counts);
  chmodSync(counts, 0o777);
  let lastPort = 8_000;

  /** Health checks are left out, because their number depends on the time that a run takes. */
  async function start(config: string, visit: Visit, launcher: (port: number) => string[] = () => []) {
    const port = ++lastPort;
    const own = config
      .replace(/bind :\d+/, `bind :${port}`)
      .replaceAll('.sock', `${port}.sock`)
      .replaceAll(/ check(?: inter 1s fall 2 rise 1)?(?= weight|$)/gm, '');
    writeFileSync(`${router.root}/run/${port}.cfg`, `${own}\n`);
    const child = router.start(...launcher(port), 'haproxy', '-db', '-f', `/run/${port}.cfg`);
    child.stderr.resume();
    await eventually(() => visit(port, 30), 600_000);
    return { port, child };
  }

  return {
    start,
    /** What the router serves now, with only one of its ports. Even a slow run must reuse its connections, as a busy router does. */
    readConfig: (scheme: 'http' | 'https'): string =>
      readFileSync(router.root + HAPROXY_CONFIG, 'utf8')
        .replace(/^listen images[^]*?(?=^backend unknown)/m, '')
        .replace(scheme === 'http' ? /^ +bind :443\b.*$/m : /^ +bind :80\b.*$/m, '')
        .replaceAll(/be_sess_rate lt \d+/g, 'be_sess_rate lt 0'),
    /** For each GET. What a connection costs by itself is subtracted. */
    async countInstructions(config: string, visit: Visit): Promise<number> {
      const { port, child } = await start(config, visit, (name) => [
        ...VALGRIND,
        `--callgrind-out-file=/run/counts/${name}`,
      ]);
      const totals = [];
      for (const requests of [1, 1 + COUNTED_REQUESTS, 1]) {
        await visit(port, requests);
        const dumps = readdirSync(counts).filter((name) => name.startsWith(`${port}.`));
        totals.push(Number(/^totals: (\d+)/m.exec(readFileSync(`${counts}/${port}.${dumps.length}`, 'utf8'))?.[1]));
      }
      child.kill('SIGKILL');
      const [, short = NaN, long = NaN] = totals;
      return Math.round((long - short) / COUNTED_REQUESTS);
    },
  };
}

const readNanoseconds = ({ child: { pid } }: Server): number =>
  readdirSync(`/proc/${pid}/task`).reduce(
    (sum, thread) => sum + parseInt(readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'utf8')),
    0,
  );

/** Microseconds for each GET, with the kernel's part. The sides take turns, so that a change of the load hits both. */
export async function measureTimes(ours: Server, plain: Server, visit: Visit) {
  const pairs = [];
  const servers = { ours, plain };
  while (pairs.length < TIMED.rounds) {
    const pair = { ours: NaN, plain: NaN };
    for (const side of pairs.length % 2 === 0 ? (['ours', 'plain'] as const) : (['plain', 'ours'] as const)) {
      const before = readNanoseconds(servers[side]);
      await repeatedly(TIMED.connections, () => visit(servers[side].port, TIMED.requests));
      pair[side] = (readNanoseconds(servers[side]) - before) / 1000 / TIMED.connections / TIMED.requests;
    }
    pairs.push(pair);
  }
  return pairs;
}
