/** The processor time of idle agents, with the programs that they start. */
import { setTimeout as sleep } from 'node:timers/promises';
import { inNode, type BenchNode } from './contender';

const SECONDS = 60;
/** This is no ratio, and a computer may be half as fast as the one that it was recorded on. */
export const IDLE_WITH_DATABASE = { unit: '% of a core', recorded: 2.1, margin: 2 };

/** In hundredths of a second: the agent, its children that have ended, and those that still run. */
const READ_TICKS = `agent=$(systemctl show --value --property=MainPID deis-agent)
for pid in $agent $(pgrep --parent $agent); do cat /proc/$pid/stat 2> /dev/null; done | awk '{ ticks += $14 + $15 + $16 + $17 } END { print ticks }'`;

/** In percent of a core. */
async function measureShare(node: BenchNode, script: string): Promise<number> {
  const readTicks = async () => Number(await inNode(node, 'sh', '-c', script));
  const before = await readTicks();
  const start = performance.now();
  await sleep(SECONDS * 1000);
  return ((await readTicks()) - before) / ((performance.now() - start) / 1000);
}

export const measureIdleAgent = (node: BenchNode): Promise<number> => measureShare(node, READ_TICKS);

const ticksOf = (program: string): string =>
  `for pid in $(pgrep --exact ${program}); do cat /proc/$pid/stat; done | awk '{ ticks += $14 + $15 } END { print ticks }'`;

/** The same for the three programs whose work grows with the number of apps. */
export async function measureIdleNode(node: BenchNode) {
  const [agent, docker, router] = await Promise.all([
    measureIdleAgent(node),
    measureShare(node, ticksOf('dockerd')),
    measureShare(node, ticksOf('haproxy')),
  ]);
  return { agent, docker, router };
}
