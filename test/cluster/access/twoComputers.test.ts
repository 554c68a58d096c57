/** Several storage folders, as computers, manage one cluster of droplets that the last release has created. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { it } from 'node:test';
import { createClock } from '../../../src/adapters/net/clock';
import type { OperationContext } from '../../../src/core/model/requests';
import { tokenSecret } from '../../../src/core/model/secretKeys';
import { JournalFolder } from '../../../src/core/steps/journalFile';
import { createCloudApi } from '../../../src/providers/digitalocean/cloudApi';
import { buildRelease, VERSION_0_3, needsRelease } from '../upgrade/builds';
import { assertFormed, namesOf } from '../setup/formed';
import { deploy, siteOf } from '../apps/apps';
import { startDigitalOcean } from '../rig/digitalOcean';
import { eventually, eventuallyInCloud } from '../rig/eventually';
import { context, openCluster, openOperator, secretsOf, storageOf, swarmSpec } from '../rig/window';

const NAMES = namesOf('two', 5);
const PASSPHRASE = 'a long passphrase';
const PLACE = { provider: 'digitalocean', regionSlug: 'fra1', sizeSlug: 's-1vcpu-512mb-10gb' } as const;
const { signal } = context;

it('Two computers and one cluster', needsRelease(VERSION_0_3), async (story) => {
  const [release, rig] = await Promise.all([buildRelease(VERSION_0_3), startDigitalOcean()]);
  story.after(() => rig.close());
  const api = createCloudApi({
    clock: createClock(),
    endpoint: () => Promise.resolve({ origin: rig.apiUrl, token: rig.token }),
  });
  async function open(user: string, dist = 'dist') {
    await secretsOf(user).store(tokenSecret('digitalocean'), rig.token);
    const operator = await openOperator(user, rig.apiUrl, dist);
    story.after(() => operator.dispose());
    return operator;
  }

  const creator = await open('ada', release);
  const { id } = await creator.clusters.create(swarmSpec('two', PLACE), context);
  const releasedFile = await creator.access.export(id, PASSPHRASE);
  creator.dispose();

  const a = await open('ada');
  const b = await open('bob');
  const atA = openCluster(a, id);
  const atB = openCluster(b, id);
  const journalOf = (user: string) => new JournalFolder(storageOf(user)).read(id);
  const idsAt = async (user: string) => (await journalOf(user)).nodes.map(({ instanceId }) => instanceId).sort();
  const droplets = () => [...rig.machines.keys()].sort();
  const kinds = async () => (await a.keys.list(id, signal)).map(({ kind }) => kind);

  await story.test('works as before while the agents are old', async () => {
    await assert.rejects(a.keys.list(id, signal), /Run Update Nodes/);
    await a.access.export(id, PASSPHRASE);
    await a.repairs.find(id, context);
    assert.equal((await journalOf('ada')).agreed, undefined);
  });

  await story.test("gets a roster with today's agents, and keeps its last key", async () => {
    await a.clusters.resume(id, context);
    await eventuallyInCloud(async () => {
      await a.refresh(id);
      assert.equal((await journalOf('ada')).agreed?.revision, 1);
    }, 30_000);
    const [first] = await a.keys.list(id, signal);
    await assert.rejects(a.keys.revoke(id, first?.fingerprint ?? '', context), /last key can't be revoked/);
    assert.deepEqual(await kinds(), ['original']);
  });

  await story.test('lets the released extension deploy, and refuses its node change with advice', async (test) => {
    const old = await open('legacy', release);
    test.after(() => old.dispose());
    await old.access.import(releasedFile, PASSPHRASE);
    await deploy({ operator: old, id }, 'site', siteOf('first'));
    await assert.rejects(old.members.remove(id, 'two-5', context), /list of nodes.*Update the extension/);
    assert.equal(droplets().length, 5);
  });

  let file = '';
  await story.test('A exports, then replaces two nodes', async () => {
    file = await a.access.export(id, PASSPHRASE);
    for (const name of ['two-2', 'two-3']) await a.members.replace(id, name, context);
    assert.deepEqual(await kinds(), ['original', 'file']);
  });

  await story.test('B imports the old file, sees the right five, and deploys under its name', async () => {
    await b.access.import(file, PASSPHRASE, signal, "Bob's laptop");
    assert.deepEqual(await idsAt('bob'), droplets());
    await eventuallyInCloud(() => assertFormed(atB, NAMES), 30_000);
    assert.equal(b.keys.keysOf(id)?.find(({ isOwn }) => isOwn)?.name, "Bob's laptop");
    await deploy(atB, 'site', siteOf('second'));
    const { releases } = await a.apps.readDetails(id, 'site', signal);
    assert.deepEqual([releases[0]?.by, releases[1]?.by], ["Bob's laptop", undefined]);
  });

  await story.test('the computer of the released extension catches up when it is updated', async (test) => {
    const updated = await open('legacy');
    test.after(() => updated.dispose());
    await assert.rejects(updated.members.replace(id, 'two-5', context), /changed on another computer/);
    assert.deepEqual([await idsAt('legacy'), (await journalOf('legacy')).nodeChange], [droplets(), undefined]);
  });

  await story.test('B is refused while A replaces a node, and finishes the change that A cancels', async () => {
    const begun = new AbortController();
    const stop = new AbortController();
    const report: OperationContext['report'] = (_step, _done, { stepId } = {}) => {
      if (stepId === 'two-4.leaveSwarm') begun.abort();
      // The new droplet exists, and has no agent yet.
      if (stepId === 'two-4.base') stop.abort();
    };
    const replacing = assert.rejects(a.members.replace(id, 'two-4', { signal: stop.signal, report }), {
      name: 'AbortError',
    });
    await Promise.race([once(begun.signal, 'abort'), replacing]);
    const busy = /busy: \S+@\S* is running Replace Node for two-4/;
    try {
      await assert.rejects(b.members.remove(id, 'two-1', context), busy);
      await assert.rejects(b.clusters.destroy(id, { ...context, deleteDatabases: true }), busy);
    } finally {
      await replacing;
    }
    const before = droplets();

    await b.clusters.resume(id, context);

    await eventuallyInCloud(() => assertFormed(atA, NAMES), 30_000);
    assert.deepEqual([droplets(), await idsAt('ada'), await idsAt('bob')], [before, before, before]);
    assert.equal((await api.listSshKeys()).length, 1);
  });

  await story.test(
    "A revokes B, whose connection ends, and who can't log in, also to a node that was off",
    async () => {
      const { line = '' } = (await a.keys.list(id, signal)).find(({ kind }) => kind === 'computer') ?? {};
      await a.nodes.power(id, 'two-5', 'power_off', context);
      const connection = await b.nodes.connect(id, 'two-1');

      const { down, late } = await a.keys.revoke(id, "Bob's laptop", context);

      assert.deepEqual([down, late], [['two-5'], []]);
      await a.nodes.power(id, 'two-5', 'power_on', context);
      await eventually(async () => {
        assert.ok(!(await atA.onNode('two-5', 'cat', '.ssh/authorized_keys')).includes(line));
        assert.equal(connection.isOpen, false);
      }, 30_000);
      const again = await open('bob');
      for (const name of NAMES) await assert.rejects(again.nodes.connect(id, name), { code: 'sshAuthFailed' }, name);
    },
  );
  b.dispose();

  await story.test(
    "A revokes the first key, also for root and in the account, and the owner's lines stay",
    async () => {
      const { line, fingerprint } = (await a.keys.list(id, signal))[0] ?? assert.fail();
      const registered = await api.listSshKeys();
      const own = 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOwner by hand';
      const rootFile = '/root/.ssh/authorized_keys';
      await atA.onNode(
        'two-1',
        'sudo',
        'sh',
        '-c',
        `mkdir -p /root/.ssh; printf '%s\\n' "$@" > ${rootFile}`,
        'sh',
        line,
        own,
      );

      const { down, late } = await a.keys.revoke(id, fingerprint, context);

      assert.deepEqual([down, late, await kinds()], [[], [], ['file', 'computer']]);
      assert.equal(await atA.onNode('two-1', 'sudo', 'cat', rootFile), own);
      await a.clusters.resume(id, context);
      const now = await api.listSshKeys();
      assert.deepEqual([now.length, now[0]?.id === registered[0]?.id], [1, false]);
    },
  );

  const c = await open('cleo');
  await story.test('after the loss of three droplets, the old file is enough to recover the quorum', async () => {
    const before = droplets();
    for (const instanceId of before.slice(2)) await api.deleteMachine(instanceId);
    await eventuallyInCloud(async () => assert.equal((await atA.look()).state, 'noQuorum'));
    await c.access.import(file, PASSPHRASE);
    assert.deepEqual(await idsAt('cleo'), before);

    await eventuallyInCloud(() => c.recovery.forecast(id, signal));
    await c.recovery.recover(id, context);
    await c.members.replace(id, 'two-2', context);

    await a.refresh(id);
    assert.deepEqual([droplets().length, await idsAt('ada')], [3, await idsAt('cleo')]);
  });

  await story.test('the access file still destroys the cluster without quorum, and leaves nothing', async () => {
    for (const instanceId of droplets().slice(0, 2)) await api.deleteMachine(instanceId);
    await c.clusters.destroy(id, { ...context, deleteDatabases: true });
    assert.deepEqual([await api.listMachineNames(), await api.listFirewalls(), await api.listSshKeys()], [[], [], []]);
  });
});
