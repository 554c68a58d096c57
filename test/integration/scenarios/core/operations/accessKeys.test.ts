import assert from 'node:assert/strict';
import { it } from 'node:test';
import { revokeAccessKey } from '../../../../../src/agent/access/accessKeys';
import { privateKeySecret } from '../../../../../src/core/model/cluster/secretKeys';
import { readListedKeys } from '../../../../../src/core/operations/listedKeys';
import { fingerprintOf } from '../../../../../src/core/ssh/keys/sshFormat';
import { FakeSecrets } from '../../../../unit/fakes/fakeWorld';
import { OWN_KEY } from '../../../../unit/fakes/harness';
import { Computers, context, ID } from './computers';

const { signal } = context;
const PASSPHRASE = 'a passphrase';

it("The user's servers never get the cluster's first key, and work without it", async () => {
  const secrets = new FakeSecrets();
  const run = { clusterId: ID, secrets, journal: { data: { id: ID, spec: { provider: 'servers', prefix: 'own' } } } };
  const store = { addKey: () => assert.fail('A key was added.') };
  const read = () => readListedKeys(run as never, store as never, { isCurrent: true, members: [], keys: [] });
  assert.deepEqual(await read(), { accessKeys: [] });
  await secrets.store(privateKeySecret(ID), OWN_KEY.privateKey);
  assert.deepEqual(await read(), { accessKeys: [] });
});

it('Each computer has its own key', async (story) => {
  const all = new Computers(story);
  const a = await all.start();
  const b = await all.open();
  const keys = () => a.operator.keys.list(ID, signal);
  const kinds = async () => (await keys()).map(({ kind }) => kind);
  const ownKey = (computer: typeof a) => computer.operator.keys.keysOf(ID)?.find(({ isOwn }) => isOwn);
  const logIn = async (computer: typeof a) => (await computer.operator.nodes.connect(ID, 'tiny-3')).dispose();
  const [first = assert.fail()] = await keys();

  await story.test("the last key can't be revoked", async () => {
    await assert.rejects(a.operator.keys.revoke(ID, first.name, context), /last key/);
    const { fingerprint } = first;
    await assert.rejects(
      all.onAgent((agent) => revokeAccessKey(agent, { fingerprint, by: fingerprint })),
      /last key/,
    );
  });

  const file = await a.operator.access.export(ID, PASSPHRASE);
  await a.operator.members.replace(ID, 'tiny-1', context);

  await story.test('a bad name imports nothing', async () => {
    await assert.rejects(b.operator.access.import(file, PASSPHRASE, signal, '[a](b)'), /A name may have/);
    assert.deepEqual(b.operator.snapshots(), []);
  });

  await story.test("an import keeps the file's key if a node does not accept the new one", async () => {
    all.stuck.set(
      'tiny-2',
      (await keys()).map(({ fingerprint }) => fingerprint),
    );
    await b.operator.access.import(file, PASSPHRASE, signal, 'Bob');
    all.stuck.clear();
    assert.deepEqual(
      [ownKey(b)?.kind, await kinds(), await b.machineIds()],
      ['file', ['original', 'file'], all.machineIds],
    );
  });

  await story.test('a second import of the old file gives the computer its key', async () => {
    await b.operator.access.import(file, PASSPHRASE, signal, 'Bob');
    assert.deepEqual([ownKey(b)?.name, await kinds()], ['Bob', ['original', 'file', 'computer']]);
  });

  await story.test('a revoked file does not take the place of a key that works', async () => {
    await a.operator.keys.revoke(ID, (await keys())[1]?.fingerprint ?? '', context);
    await b.operator.access.import(file, PASSPHRASE, signal, 'Other');
    await logIn(b);
    assert.equal(ownKey(b)?.name, 'Bob');
  });

  await story.test(
    'a computer that revokes its own key gets a new one, and the account loses the old one',
    async () => {
      await b.operator.members.replace(ID, 'tiny-2', context);
      assert.deepEqual([...all.accountKeys.keys()], [fingerprintOf(first.line)]);

      await a.operator.keys.revoke(ID, first.fingerprint, context);
      await a.operator.members.replace(ID, 'tiny-4', context);

      assert.deepEqual([...all.accountKeys.keys()], [fingerprintOf(ownKey(a)?.line ?? '')]);
      assert.deepEqual(await kinds(), ['computer', 'computer']);
    },
  );

  await story.test('a revoked computer is out, until it imports a new file', async () => {
    const bob = ownKey(b)?.fingerprint ?? '';
    all.stuck.set(
      'tiny-5',
      (await keys()).map(({ fingerprint }) => fingerprint),
    );
    assert.deepEqual((await a.operator.keys.revoke(ID, 'Bob', context)).late, ['tiny-5']);
    all.stuck.clear();
    await assert.rejects(logIn(b), { code: 'sshAuthFailed' });
    const counter = { fingerprint: ownKey(a)?.fingerprint ?? '', by: bob };
    await assert.rejects(
      all.onAgent((agent) => revokeAccessKey(agent, counter)),
      /key was revoked/,
    );

    await b.operator.access.import(await a.operator.access.export(ID, PASSPHRASE), PASSPHRASE, signal, 'Bob');
    await logIn(b);
    assert.notEqual(ownKey(b)?.fingerprint, bob);
  });
});
