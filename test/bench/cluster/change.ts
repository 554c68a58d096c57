/** Runs in the rig, and prints the rows of the bench as JSON. Argument: the number of runs. */
import { buildRelease, VERSION_0_10 } from '../../cluster/upgrade/builds';
import { changeLine, changeLines, fillKeptImages, medianOf } from './changedLines';
import type { Cost } from './cost';
import { notesOf } from './figures';
import { createWithProduct, type Product } from './product';
import { ratio, s } from './ratio';

const DEPLOYS = 5;
const MAX_CHECK_SECONDS = 0.5;

const dist = await buildRelease(VERSION_0_10);

async function onNewCluster<T>(bundles: string | undefined, work: (cluster: Product) => Promise<T>): Promise<T> {
  const cluster = await createWithProduct(bundles);
  try {
    await fillKeptImages(cluster);
    return notesOf(bundles === undefined ? 'ours' : '0.10.0')('deploys', await work(cluster));
  } finally {
    await cluster.destroy();
  }
}

async function changeInTurns(cluster: Product) {
  const forcing = { nodes: cluster.nodes, deploy: (folder: string) => cluster.deployForced(folder) };
  const costs = { checked: [] as Cost[], forced: [] as Cost[] };
  while (costs.checked.length < DEPLOYS) {
    costs.checked.push(await changeLine(cluster));
    costs.forced.push(await changeLine(forcing));
  }
  return costs;
}

const runs: Record<'earlier' | 'checked' | 'forced', Cost[]>[] = [];
while (runs.length < Number(process.argv[2])) {
  const earlier = await onNewCluster(dist, (cluster) => changeLines(cluster, DEPLOYS));
  runs.push({ earlier, ...(await onNewCluster(undefined, changeInTurns)) });
}

const pairsOf = (part: keyof Cost) =>
  runs.map(({ checked, earlier }) => ({ ours: medianOf(checked, part), plain: medianOf(earlier, part) }));
const checked = medianOf(runs.flatMap((run) => run.checked));
const forced = medianOf(runs.flatMap((run) => run.forced));
const rows = [
  ...ratio('one changed line', pairsOf('seconds'), { recorded: 0.84, margin: 1.15 }, s, '0.10.0'),
  ...ratio('one changed line: processor time', pairsOf('processorSeconds'), {}, s, '0.10.0'),
  {
    name: 'the same with the check of the home page',
    value: checked,
    unit: 's',
    limit: forced + MAX_CHECK_SECONDS,
    note: `without it: ${forced.toFixed(2)} s; the medians of ${runs.length * DEPLOYS} deploys in turns`,
  },
];
process.stdout.write(JSON.stringify(rows));
