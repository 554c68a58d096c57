/** Revoke Access. It needs a node that is off, so the leader's death is here too. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { run } from '../../../base/program';
import { deploy } from '../../apps/apps';
import { eventually } from '../../rig/eventually';
import { context } from '../../rig/window';
import { readNames, shell } from '../shell';
import { assertKnowsDroplets, findLeader, type Ocean } from './ocean';
import { assignAddress, waitForMove } from './reservedIp';
import { SITE, siteWith } from './site';

const COLLEAGUE = 'cleo';
const ROOT_KEYS = '/root/.ssh/authorized_keys';
const { signal } = context;

export async function revokeWhileLeaderIsDead(ocean: Ocean, t: TestContext): Promise<void> {
  const { id, rig } = ocean;
  const names = await readNames(ocean);

  await t.test('a computer with an old access file finds the nodes, and deploys under its name', async (each) => {
    const computer = await ocean.importAs(COLLEAGUE, each);
    await assertKnowsDroplets(ocean, COLLEAGUE);
    assert.equal(computer.operator.keys.keysOf(id)?.find(({ isOwn }) => isOwn)?.name, COLLEAGUE);
    await deploy(computer, SITE, siteWith('third'));
    assert.equal((await ocean.operator.apps.readDetails(id, SITE, signal)).releases[0]?.by, COLLEAGUE);
  });

  const { line } = (await ocean.operator.keys.list(id, signal)).find(({ name }) => name === COLLEAGUE) ?? assert.fail();
  // The slowest case: the others must elect a leader first.
  const dead = await findLeader(ocean);
  await assignAddress(ocean, dead.instanceId);

  await t.test('the reserved IP moves once within 45 s, with no editor open', async () => {
    let moves = 0;
    rig.cloud.reservedIps.onChange = () => void moves++;
    await ocean.withoutEditor(() => {
      rig.cloud.lifecycle.crash(dead.instanceId);
      return waitForMove(ocean, dead.instanceId, 45_000);
    });
    assert.equal(moves, 1);
  });

  await t.test("Revoke Access ends the computer's connection, and names the node that is off", async (each) => {
    // Else each try to reach the dead node would take three seconds.
    const routeToDead = (verb: string) => run('ip', 'route', verb, 'unreachable', dead.publicAddress ?? '');
    await routeToDead('add');
    each.after(() => routeToDead('del'));
    const window = await ocean.openWindow(COLLEAGUE, each);
    const connection = await window.nodes.connect(id, names.find((name) => name !== dead.name) ?? '');

    const { down, late } = await ocean.operator.keys.revoke(id, COLLEAGUE, context);

    assert.deepEqual({ down, late }, { down: [dead.name], late: [] });
    await eventually(async () => assert.equal(connection.isOpen, false), 30_000);
  });

  await ocean.operator.nodes.power(id, dead.name, 'power_on', context);

  await t.test("the computer can't log in, not even to the node that was off", async (each) => {
    const readKeys = () => ocean.onNode(dead.name, 'cat', '.ssh/authorized_keys');
    await eventually(async () => assert.ok(!(await readKeys()).includes(line), 'The node still has the key.'), 30_000);
    const window = await ocean.openWindow(COLLEAGUE, each);
    for (const name of names) await assert.rejects(window.nodes.connect(id, name), { code: 'sshAuthFailed' }, name);
  });
}

export async function revokeFirstKey(ocean: Ocean): Promise<void> {
  const { operator, id, api } = ocean;
  await ocean.exportOnce();
  const [node = ''] = await readNames(ocean);
  const [{ line, fingerprint } = assert.fail()] = await operator.keys.list(id, signal);
  const [registered] = await api.listSshKeys();
  const own = 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOwner by hand';
  await shell(ocean, node, `mkdir -p /root/.ssh; printf '%s\\n' "$@" > ${ROOT_KEYS}`, line, own);

  const { down, late } = await operator.keys.revoke(id, fingerprint, context);

  assert.deepEqual({ down, late }, { down: [], late: [] });
  assert.ok((await operator.keys.list(id, signal)).every(({ kind }) => kind !== 'original'));
  assert.equal(await shell(ocean, node, `cat ${ROOT_KEYS}`), own);
  await operator.clusters.resume(id, context);
  const inAccount = await api.listSshKeys();
  assert.equal(inAccount.length, 1);
  assert.notEqual(inAccount[0]?.id, registered?.id);
}
