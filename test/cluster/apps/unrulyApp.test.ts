import assert from 'node:assert/strict';
import { it } from 'node:test';
import { giveSmallDisks } from '../../faults/cluster/breakage';
import { eventually } from '../rig/eventually';
import { UNRULY_APP } from '../rig/unrulyApp';
import { visitNode } from '../rig/visitRouter';
import { deploy, folderOf, siteOf } from './apps';
import { emptyCluster } from './cluster';

/** Raft raises its term at each election. */
const LAST_TERM = "journalctl -b -u docker | grep -o 'at term [0-9][0-9]*' | tail -n 1";
/** Asks the node's own process, so that every node is hit. */
const MISBEHAVE = `set -e; target=$(docker port $(docker ps -q --filter name=unruly | head -n 1) 8080)
for path in "$@"; do busybox wget -qO- http://$target/$path; done`;

it('An app that spins, forks and fills the disk on every node costs no election, and stops no deploy', async (t) => {
  const cluster = await emptyCluster(t);
  const { nodes, onAll } = cluster;
  // The nodes copy all that they have to their new disks.
  await onAll('docker builder prune --all --force');
  await giveSmallDisks(nodes);
  await eventually(async () => assert.equal((await cluster.look()).state, 'healthy'));
  await deploy(cluster, 'unruly', folderOf(UNRULY_APP));
  const terms = await onAll(LAST_TERM);
  assert.equal(terms.length, nodes.length);

  await onAll(MISBEHAVE, 'fill/4000');
  await eventually(() => onAll("journalctl -b -u deis-agent | grep -q ': disk$'"));
  await eventually(() => onAll(MISBEHAVE, ''));
  await onAll(MISBEHAVE, 'spin/120', 'spin/120', 'fork/1500');
  await deploy(cluster, 'polite', siteOf('polite'));

  for (const { address } of nodes) assert.equal(await visitNode(address, 'polite.localhost'), 'polite');
  assert.deepEqual(await onAll(LAST_TERM), terms);
});
