import assert from 'node:assert/strict';
import { it } from 'node:test';
import type { Container } from '../../../src/providers/local/containers';
import { createRepository, remoteAt } from '../git/userGit';
import { askAgent } from '../rig/database';
import { eventually } from '../rig/eventually';
import { containers } from '../rig/nodes';
import { readNodePage } from '../rig/visitRouter';
import { context } from '../rig/window';
import { emptyCluster, findLeader } from './cluster';

const app = 'moved';

it('An app is changed while the leader is off', { timeout: 600_000 }, async (t) => {
  const cluster = await emptyCluster(t);
  const { id, operator, nodes } = cluster;
  const { leader, followers } = await findLeader(cluster);
  const [node = assert.fail()] = followers;
  const pageOf = ({ address }: Container) => readNodePage(address, `${app}.localhost`);
  const listProcesses = async () =>
    (await askAgent(cluster, node.name, 'apps', {})).apps.find(({ name }) => name === app)?.processes ?? [];
  const { folder, key, git, commit, addRemote } = await createRepository(cluster, app);
  await addRemote();
  await commit('one');
  assert.match(await git('push', remoteAt(leader, app), 'main'), /Released v1/);
  await containers.power(leader.id, 'power_off');

  await t.test('routers serve through an election, and the dead node is not shown as working', async () => {
    await eventually(async () => {
      const { hasQuorum, members } = await askAgent(cluster, node.name, 'status', {});
      const dead = members.find(({ address }) => address === leader.address);
      assert.deepEqual([hasQuorum, dead?.isLeader, dead?.answers, dead?.state], [true, false, false, 'down']);
    });
    assert.deepEqual(await Promise.all(followers.map(pageOf)), ['one', 'one']);
    assert.ok((await listProcesses()).every((process) => process.node !== leader.address));
  });

  await t.test('a push goes to another node, also from a clone without history', async () => {
    await commit('two');
    await git('clone', '--depth=1', `file://${folder}`, '../ci');
    assert.match(await git('-C', '../ci', 'push', remoteAt(node, app), 'main'), /Released v2 of moved\.[^]*exit 0$/);
    assert.equal(await pageOf(node), 'two');
    // The remote's own port passes each connection to the next node that is up.
    for (const { name } of nodes) assert.match(await git('ls-remote', 'deis'), /This key can only push/, name);
  });

  await t.test('a removed git key is refused', async () => {
    await operator.git.removeKey(id, key.fingerprint, context.signal);
    assert.match(await git('push', 'deis', 'main'), /Permission denied \(publickey\)/);
  });

  await operator.nodes.power(id, leader.name, 'power_on', context);

  await t.test('the node that was off refuses that key too', async () => {
    await eventually(async () =>
      assert.match(await git('ls-remote', remoteAt(leader, app)), /Permission denied \(publickey\)/),
    );
  });

  await t.test('it copies the new image and gets a process again', async () => {
    await eventually(async () => {
      const processes = (await listProcesses()).filter(({ state }) => state === 'up');
      assert.deepEqual(
        processes.map((process) => `${process.node ?? ''} v${process.version}`).sort(),
        nodes.map(({ address }) => `${address} v2`).sort(),
      );
    });
    assert.equal(await pageOf(leader), 'two');
    assert.equal((await askAgent(cluster, leader.name, 'status', {})).missingImages, 0);
  });
});
