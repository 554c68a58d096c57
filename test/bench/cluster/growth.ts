/** Runs in the rig, and prints the rows of the bench as JSON. */
import { setTimeout as sleep } from 'node:timers/promises';
import pLimit from 'p-limit';
import { changeLines, fillKeptImages, medianOf } from './changedLines';
import { startMeasuring, type Cost } from './cost';
import { median, notesOf } from './figures';
import { measureIdleNode } from './idleAgent';
import { createWithProduct } from './product';
import { s } from './ratio';

const DEPLOYS = 9;
/** The replaced processes have ended by then. */
const SETTLE_MS = 20_000;

const cluster = await createWithProduct();
await fillKeptImages(cluster);
let apps = 1;

async function measureWith(count: number) {
  const names = Array.from({ length: count - apps }, () => `small-${++apps}`);
  await pLimit(3).map(names, (name) => cluster.addSmallApp(name));
  await sleep(SETTLE_MS);
  const stop = startMeasuring();
  const nodes = await Promise.all(cluster.nodes.map(measureIdleNode));
  const rest = stop();
  const idleCores = rest.processorSeconds / rest.seconds;
  // All nodes share this computer, so what they take while idle would count as the deploy's work.
  const deploys = (await changeLines(cluster, DEPLOYS)).map(({ seconds, processorSeconds }) => ({
    seconds,
    processorSeconds: processorSeconds - idleCores * seconds,
  }));
  return notesOf(`${count} apps`)('figures', { nodes, idleCores, deploys });
}

const few = await measureWith(4);
const many = await measureWith(40);

function grown(name: string, part: keyof Cost, recorded: number) {
  const after = medianOf(many.deploys, part);
  const before = medianOf(few.deploys, part);
  return { name, value: after / before, unit: '× 4 apps', recorded, note: `${s(after)}; with 4 apps: ${s(before)}` };
}

function idle(name: string, { nodes }: typeof few, recorded: number) {
  const parts = (['agent', 'docker', 'router'] as const).map((part) => ({
    part,
    share: median(nodes.map((node) => node[part])),
  }));
  const value = parts.reduce((sum, { share }) => sum + share, 0);
  const note = parts.map(({ part, share }) => `${part}: ${share.toFixed(2)}`).join('; ');
  // This is no ratio, and a computer may be half as fast as the one that it was recorded on.
  return { name, value, unit: '% of a core', recorded, margin: 2, note };
}

const rows = [
  grown('one changed line with 40 apps', 'seconds', 1.54),
  grown('one changed line with 40 apps: its own processor time', 'processorSeconds', 1.33),
  idle('an idle node with 4 apps', few, 3.3),
  idle('an idle node with 40 apps', many, 6.2),
];
// The nodes end with the rig.
process.stdout.write(JSON.stringify(rows), () => process.exit());
