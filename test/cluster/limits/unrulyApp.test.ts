import assert from 'node:assert/strict';
import { it } from 'node:test';
import { giveSmallDisks } from '../../faults/cluster/breakage';
import { deploy, folderOf, siteOf } from '../apps/apps';
import { eventually } from '../rig/eventually';
import { nodesOf } from '../rig/nodes';
import { UNRULY_APP } from '../rig/unrulyApp';
import { visitNode } from '../rig/visitRouter';
import { context, openCluster, openOperator, swarmSpec } from '../rig/window';

/** Raft raises its term at each election. */
const LAST_TERM = "journalctl -b -u docker | grep -o 'at term [0-9]*' | tail -n 1";
/** Asks the node's own process, so that every node is hit. */
const MISBEHAVE = `target=$(docker port $(docker ps -q --filter name=unruly | head -n 1) 8080)
for path in "$@"; do busybox wget -qO- http://$target/$path; done`;

it('An app that spins, forks and fills the disk on every node costs no election, and stops no deploy', async (t) => {
  const operator = await openOperator('unruly');
  const { id } = await operator.clusters.create(swarmSpec('unruly', { instances: 3 }), context);
  t.after(() => operator.clusters.destroy(id, context).finally(() => operator.dispose()));
  const cluster = openCluster(operator, id);
  const nodes = await nodesOf(id);
  const onAll = (script: string, ...words: string[]) =>
    Promise.all(nodes.map(({ name }) => cluster.onNode(name, 'sudo', 'sh', '-ec', script, 'sh', ...words)));
  await giveSmallDisks(nodes);
  await eventually(async () => assert.equal((await cluster.look()).state, 'healthy'));
  for (const app of ['unruly', 'polite']) await operator.apps.create(id, app, context);
  await deploy(cluster, 'unruly', folderOf(UNRULY_APP));
  const terms = await onAll(LAST_TERM);
  for (const term of terms) assert.match(term, /\d/);

  await onAll(MISBEHAVE, 'fill/4000');
  await eventually(() => onAll("journalctl -b -u deis-agent | grep -q ': disk$'"));
  await eventually(() => onAll(MISBEHAVE, ''));
  await onAll(MISBEHAVE, 'spin/120', 'spin/120', 'fork/1500');
  await deploy(cluster, 'polite', siteOf('polite'));

  for (const { address } of nodes) assert.equal(await visitNode(address, 'polite.localhost'), 'polite');
  assert.deepEqual(await onAll(LAST_TERM), terms);
});
