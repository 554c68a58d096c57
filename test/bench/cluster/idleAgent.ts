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
export async function measureIdleAgent(node: BenchNode): Promise<number> {
  const readTicks = async () => Number(await inNode(node, 'sh', '-c', READ_TICKS));
  const before = await readTicks();
  const start = performance.now();
  await sleep(SECONDS * 1000);
  return ((await readTicks()) - before) / ((performance.now() - start) / 1000);
}
