/** Runs in the rig, and prints the rows of the bench as JSON. */
import assert from 'node:assert/strict';
import { createRepository } from '../../cluster/git/userGit';
import { image, nodesOf } from '../../cluster/rig/nodes';
import { context, sharedCluster } from '../../cluster/rig/window';
import { aliasAt, filesOfShop } from '../../cluster/terminal/shell';
import { median } from './figures';

const CALLS = 21;

await image.build();
const cluster = await sharedCluster('benchterminal');
const { id, operator } = cluster;
const { key, git, commitFiles, addRemote } = await createRepository(cluster, 'shop');
await addRemote();
await operator.git.setRight(id, key.fingerprint, true, context.signal);
await commitFiles(filesOfShop('page', false));
assert.match(await git('push', 'deis', 'main'), /Released/);
const nodes = await nodesOf(id);
operator.dispose();

const times: number[] = [];
while (times.length < CALLS) {
  const deis = aliasAt(nodes[times.length % nodes.length]?.address ?? assert.fail());
  const start = performance.now();
  assert.match((await deis('info', '-a', 'shop')).stdout, /web\.3 +v1 +up/);
  times.push((performance.now() - start) / 1000);
}

const note = `the median of ${CALLS} calls; the slowest took ${Math.max(...times).toFixed(2)} s`;
const rows = [{ name: 'deis info, with its SSH login', value: median(times), unit: 's', limit: 1, note }];
// The nodes end with the rig.
process.stdout.write(JSON.stringify(rows), () => process.exit());
