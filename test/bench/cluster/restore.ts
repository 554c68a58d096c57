/** Runs in the rig, and prints the rows of the bench as JSON. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { createRepository } from '../../cluster/git/userGit';
import { waitForDatabase } from '../../cluster/rig/database';
import { image, nodesOf } from '../../cluster/rig/nodes';
import { stage } from '../../cluster/rig/stage';
import { context, sharedCluster } from '../../cluster/rig/window';
import { aliasAt, pipeThrough } from '../../cluster/terminal/shell';
import { inNode } from './contender';
import { SUM_ANONYMOUS } from './figures';

await image.build();
const cluster = await sharedCluster('benchrestore', { instances: 3 });
const { id, operator } = cluster;
const { key, addRemote } = await createRepository(cluster, 'shop');
await addRemote();
await operator.git.setRight(id, key.fingerprint, true, context.signal);
await operator.databases.add(id, 'shop', context);
const { primary, standbys } = await waitForDatabase(cluster);
const all = await nodesOf(id);
// The longest way leads through a standby to the primary.
const nodes = [standbys[0], primary].map((name) => all.find((node) => node.name === name) ?? assert.fail());
const { command } = aliasAt(nodes[0]?.address ?? '');

/** Plain SQL with rows of 1 kB. */
function writeDump(megabytes: number): string {
  const path = `${stage.folder}/${megabytes}.sql`;
  const rows = Array.from({ length: megabytes * 1024 }, (_, row) => `${row}\t`.padEnd(1_023, `${row * 7_919} `));
  const table = 'CREATE TABLE orders (id int PRIMARY KEY, note text);\nCOPY orders FROM stdin;';
  writeFileSync(path, `${table}\n${rows.join('\n')}\n\\.\n`);
  return path;
}

async function fromTerminal(path: string): Promise<void> {
  const { stderr, code } = await pipeThrough([...command, 'pg:restore', '-a', 'shop', '--force'], readFileSync(path));
  assert.equal(code, 0, `${stderr}`);
}

const fromWindow = (path: string) => operator.backups.restore(id, 'shop', { kind: 'file', path }, context);

/** `peaks` has the most that all processes of each of the two nodes have taken. */
async function measure(restore: Promise<unknown>) {
  const start = performance.now();
  const result = { seconds: NaN, peaks: nodes.map(() => 0) };
  const ended = restore.finally(() => (result.seconds = (performance.now() - start) / 1000));
  while (Number.isNaN(result.seconds)) {
    const taken = await Promise.all(nodes.map((node) => inNode(node, 'sh', '-c', SUM_ANONYMOUS)));
    result.peaks = result.peaks.map((most, index) => Math.max(most, Number(taken[index])));
    await Promise.race([ended, sleep(500)]);
  }
  return result;
}

const small = await measure(fromTerminal(writeDump(20)));
const path = writeDump(200);
// In this order, a load that grows or fades favours neither.
const windowFirst = await measure(fromWindow(path));
const ours = [await measure(fromTerminal(path)), await measure(fromTerminal(path))];
const windows = [windowFirst, await measure(fromWindow(path))];
operator.dispose();

const meanOf = (runs: readonly { seconds: number }[]): number =>
  runs.reduce((sum, { seconds }) => sum + seconds, 0) / runs.length;
const note = `200 MB of SQL, the mean of two rounds, at a load of ${loadavg()[0]?.toFixed(1)}`;
const rows = [
  { name: 'Restore Database', value: meanOf(windows), unit: 's', note },
  { name: 'pg:restore', value: meanOf(ours), unit: 's', limit: 1.5 * meanOf(windows), note },
  ...Object.entries({ 'the node that passes it on': 1.07, 'the primary': 1.32 }).map(([name, recorded], index) => ({
    name: `memory of ${name} during pg:restore of 200 MB`,
    value: Math.max(...ours.map(({ peaks }) => peaks[index] ?? NaN)) / (small.peaks[index] ?? NaN),
    unit: '× 20 MB',
    recorded,
    margin: 1.15,
    note: `all its processes at their peak; ${small.peaks[index]?.toFixed(0)} MB for a file of 20 MB`,
  })),
];
// The nodes end with the rig.
process.stdout.write(JSON.stringify(rows), () => process.exit());
