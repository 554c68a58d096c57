/** A key for the app `rehearsal`, beside the app `shop`. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { linesFor } from '../../terminalLines';
import { createRepository, remoteAt } from '../git/userGit';
import { eventually } from '../rig/eventually';
import { nodesOf } from '../rig/nodes';
import { context, type OpenCluster } from '../rig/window';
import { aliasAt } from './shell';

const REFUSAL = /This key is limited to rehearsal, so it can't reach shop\./;

export async function keepsToItsApp(t: TestContext, cluster: OpenCluster): Promise<void> {
  const { operator, id } = cluster;
  const { signal } = context;
  const nodes = await nodesOf(id);
  const [node = assert.fail()] = nodes;
  const deis = aliasAt(node.address);
  const { key, git, commit, addRemote } = await createRepository(cluster, 'rehearsal');
  await addRemote();
  t.after(async () => {
    await operator.git.setRight(id, key.fingerprint, true, signal, null);
    await operator.apps.destroy(id, 'rehearsal', context);
  });
  await operator.git.setRight(id, key.fingerprint, true, signal);
  const readShop = async () => {
    const { releases, domains, settings } = await operator.apps.readDetails(id, 'shop', signal);
    return { releases, domains, settings };
  };
  const before = await readShop();

  const open = deis.start(['run', '-a', 'shop', 'echo started; sleep 600']);
  t.after(() => open.kill());
  await eventually(async () => assert.notEqual(open.printed.stdout, '', open.printed.stderr), 60_000);
  await operator.git.setRight(id, key.fingerprint, undefined, signal, ['rehearsal']);
  assert.match((await open.ended).stderr, REFUSAL);

  await commit('rehearsal');
  assert.match(await git('push', remoteAt(node, 'shop'), 'main'), REFUSAL);
  assert.match(await git('push', remoteAt(node, 'rehearsal'), 'main'), /Released v1 of rehearsal/);
  for (const [index, line] of linesFor('shop').entries()) {
    const { address } = nodes[index % nodes.length] ?? node;
    const { stdout, stderr, code } = await aliasAt(address, 2222, line.startsWith('console') ? ['-tt'] : [])(line);
    assert.match(stdout + stderr, REFUSAL, line);
    assert.equal(code, 1, line);
  }
  assert.deepEqual(await readShop(), before);

  assert.doesNotMatch((await deis('apps')).stdout, /shop/);
  assert.equal((await deis('run', 'cat /www/index.html')).stdout, 'rehearsal\n');
  assert.match((await deis('domains:add', 'shop.localhost')).stderr, /overlaps with a domain/);

  // Add Git Remote adds the key again.
  await addRemote();
  assert.match((await deis('info', '-a', 'shop')).stderr, REFUSAL);
}
