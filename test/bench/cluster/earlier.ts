/** Runs in the rig, and prints the rows of the bench as JSON. Argument: the number of runs. */
import { buildRelease } from '../../cluster/upgrade/builds';
import type { Contender } from './contender';
import { startMeasuring } from './cost';
import { measureMemory, notesOf } from './figures';
import { takeFirstDeploys } from './firstDeploy';
import { createWithProduct } from './product';
import { ratio, s } from './ratio';

/** The last release whose local nodes installed the database's packages themselves. */
const VERSION_0_9 = '08efec19';
/** A figure that must not grow may differ by this much between two runs. */
const NOISE = 1.1;

const dist = await buildRelease(VERSION_0_9);
// The first cluster of each version builds its image.
for (const bundles of [undefined, dist]) await (await createWithProduct(bundles)).destroy();

type Idle = Record<'create' | 'memory', number>;
const idle = { ours: [] as Idle[], earlier: [] as Idle[] };

async function createMeasured(side: keyof typeof idle, bundles?: string): Promise<Contender> {
  const stop = startMeasuring();
  const cluster = await createWithProduct(bundles);
  const create = stop().seconds;
  idle[side].push(notesOf(side)('new cluster', { create, memory: await measureMemory(cluster) }));
  return cluster;
}

const runs = await takeFirstDeploys(Number(process.argv[2]), {
  ours: () => createMeasured('ours'),
  rival: () => createMeasured('earlier', dist),
  writesItsOwn: true,
});
const deploys = runs.map(({ ours, plain }) => ({ ours: ours.first.seconds, plain: plain.first.seconds }));
const pairsOf = (figure: keyof Idle) =>
  idle.ours.map((ours, run) => ({ ours: ours[figure], plain: idle.earlier[run]?.[figure] ?? NaN }));
const rows = [
  ...ratio('first deploy with a database', deploys, { recorded: 0.7 }, s, '0.9.0'),
  ...ratio('create on this computer', pairsOf('create'), { limit: NOISE }, s, '0.9.0'),
  ...ratio(
    'anonymous memory of an idle node',
    pairsOf('memory'),
    { limit: NOISE },
    (mb) => `${mb.toFixed(0)} MB`,
    '0.9.0',
  ),
];
process.stdout.write(JSON.stringify(rows));
