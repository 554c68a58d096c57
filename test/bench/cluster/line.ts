/** A distant visitor's line, from this process to the network of a router of the lab. It needs a C compiler. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { run } from '../../base/program';

const PROGRAM = '/run/line';

/** Each connection begins without what the kernel has learned from the last one. */
const CONNECT = `ip link set far$1 netns $0
ip address add 198.18.$1.1/32 dev near$1; ip link set near$1 up txqueuelen 4000
ip -n $0 address add 198.18.$1.2/32 dev far$1; ip -n $0 link set far$1 up txqueuelen 4000
ip route add 198.18.$1.2 dev near$1 congctl cubic; ip -n $0 route add 198.18.$1.1 dev far$1 congctl cubic
forget='echo 1 > /proc/sys/net/ipv4/tcp_no_metrics_save'; sh -c "$forget"; ip netns exec $0 sh -c "$forget"`;

export interface Conditions {
  readonly roundTripMs: number;
  readonly lossPercent: number;
}

let lines = 0;

/** Both ends use CUBIC, which is Debian's default. */
export async function openLine(namespace: string) {
  const number = ++lines;
  if (number === 1) await run('cc', '-O2', '-w', '-o', PROGRAM, 'test/bench/cluster/line.c');
  const child = spawn(PROGRAM, [`near${number}`, `far${number}`], { stdio: ['pipe', 'pipe', 'inherit'] });
  /** It has 50 Mbit/s at 100 ms. A longer line is as much slower, so that everything takes the same number of round trips. */
  async function set({ roundTripMs, lossPercent }: Conditions): Promise<void> {
    child.stdin.write(`${roundTripMs} ${(50 * 100) / roundTripMs} ${lossPercent}\n`);
    await once(child.stdout, 'data', { signal: AbortSignal.timeout(30_000) });
  }
  await set({ roundTripMs: 100, lossPercent: 0 });
  await run('sh', '-ec', CONNECT, namespace, `${number}`);
  return {
    address: `198.18.${number}.2`,
    set,
    /** For the router's end. False if the kernel lacks BBR. */
    useBbr: (): Promise<boolean> =>
      run('ip', ...`-n ${namespace} route change 198.18.${number}.1 dev far${number} congctl bbr`.split(' ')).then(
        () => true,
        () => false,
      ),
  };
}
