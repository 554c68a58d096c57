import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { updateShared } from '../../../../../src/agent/access/roster';
import { privateKeySecret } from '../../../../../src/core/model/cluster/secretKeys';
import { OWN_KEY } from '../../../../unit/fakes/harness';
import { Computers, context, ID } from './computers';

/** Both computers begin with the same journal. */
async function twoComputers(test: TestContext, { knowsRoster = true } = {}) {
  const all = Object.assign(new Computers(test), { knowsRoster });
  const a = await all.start();
  const b = await all.open();
  await b.secrets.store(privateKeySecret(ID), OWN_KEY.privateKey);
  await b.write(await a.read());
  await b.operator.refresh(ID);
  return { all, a, b };
}

const LEASE_SECONDS = 181;

describe('The list of nodes in the cluster', () => {
  it('keeps an outdated computer from creating a machine for a node that was removed', async (test) => {
    const { all, a, b } = await twoComputers(test);
    await a.operator.members.remove(ID, 'tiny-5', context);

    await assert.rejects(b.operator.members.replace(ID, 'tiny-5', context), /changed on another computer/);
    await assert.rejects(b.operator.members.replace(ID, 'tiny-5', context), /has no node tiny-5/);
    assert.deepEqual([all.machineIds, await b.machineIds()], [[1, 2, 3, 4], all.machineIds]);
  });

  it('is read without quorum too, and then the cluster can still be destroyed', async (test) => {
    const { all, a, b } = await twoComputers(test);
    await a.operator.members.replace(ID, 'tiny-1', context);
    all.hasQuorum = false;

    await b.operator.refresh(ID);
    assert.deepEqual(await b.machineIds(), [2, 3, 4, 5, 6]);
    await b.operator.clusters.destroy(ID, context);
    assert.deepEqual(all.machineIds, []);
  });

  for (const verb of ['replace', 'remove'] as const) {
    it(`does not undo "${verb}" when Recover Quorum brings back an earlier revision`, async (test) => {
      const { all, a, b } = await twoComputers(test);
      const earlier = await all.onAgent(() => updateShared((record) => record));
      await a.operator.members[verb](ID, 'tiny-1', context);
      await all.onAgent(() => updateShared(() => earlier));

      for (const { operator, machineIds } of [a, b]) {
        await operator.refresh(ID);
        assert.deepEqual(await machineIds(), all.machineIds);
      }
    });

    it(`is not first stored by a computer that has missed "${verb}" in version 0.3.0`, async (test) => {
      const { all, a, b } = await twoComputers(test, { knowsRoster: false });
      await a.operator.members[verb](ID, 'tiny-1', context);
      all.knowsRoster = true;

      for (const { operator } of [b, a, b]) await operator.refresh(ID);
      assert.deepEqual([await a.machineIds(), await b.machineIds()], [all.machineIds, all.machineIds]);
    });
  }

  it('takes in a machine that version 0.3.0 has added without storing it', async (test) => {
    const { all, a, b } = await twoComputers(test);
    all.knowsRoster = false;
    await b.operator.members.add(ID, context);
    await b.write({ ...(await b.read()), agreed: undefined });
    all.knowsRoster = true;

    await assert.rejects(a.operator.members.add(ID, context), /records on this computer are outdated/);
    for (const { operator } of [b, a]) await operator.refresh(ID);
    assert.deepEqual(await a.machineIds(), [1, 2, 3, 4, 5, 6]);
  });

  it("refuses node changes if it can't be read, but not a destroy", async (test) => {
    const { all, a } = await twoComputers(test);
    await all.onAgent(() => updateShared((record) => ({ ...record, roster: { revision: 9, text: '{"version":2}' } })));

    await assert.rejects(a.operator.members.add(ID, context), /Update the extension/);
    await a.operator.clusters.destroy(ID, context);
    assert.deepEqual(all.machineIds, []);
  });
});

describe('The lease of a cluster', () => {
  it('tells a second computer who is working, and on what', async (test) => {
    const { all, a, b } = await twoComputers(test);
    const busy = /busy: \S+@\S* is running Replace Node for tiny-1\./;
    let refusals = 0;
    all.onCall = async () => {
      all.onCall = () => undefined;
      const { members, clusters } = b.operator;
      for (const attempt of [
        () => members.forecast(ID, 'add'),
        () => members.remove(ID, 'tiny-2', context),
        () => clusters.resume(ID, context),
        () => clusters.destroy(ID, context),
      ]) {
        await assert.rejects(attempt(), busy);
        refusals += 1;
      }
    };

    await a.operator.members.replace(ID, 'tiny-1', context);

    assert.equal(refusals, 4);
    await b.operator.clusters.resume(ID, context);
    assert.deepEqual([all.machineIds, await b.machineIds()], [[2, 3, 4, 5, 6], all.machineIds]);
  });

  for (const call of ['delete', 'create'] as const) {
    it(`passes on a change whose computer sleeps after "${call}", and stops that computer when it wakes`, async (test) => {
      const { all, a, b } = await twoComputers(test);
      all.onCall = async (made) => {
        if (made !== call) return;
        all.onCall = () => undefined;
        await all.agents.pass(LEASE_SECONDS - 10);
        await assert.rejects(b.operator.clusters.resume(ID, context), { code: 'locked' });
        await all.agents.pass(10);
        await b.operator.clusters.resume(ID, context);
        a.link.sleptMs = LEASE_SECONDS * 1000;
      };

      await assert.rejects(a.operator.members.replace(ID, 'tiny-1', context), /another computer has taken over/);

      await a.operator.clusters.resume(ID, context);
      assert.deepEqual([all.machineIds, await a.machineIds()], [[2, 3, 4, 5, 6], all.machineIds]);
      assert.deepEqual([(await a.read()).nodeChange, all.world.club.size], [undefined, 5]);
    });
  }

  it('creates no machine that the cluster was not told about, and is at once free for the same computer', async (test) => {
    const { all, a } = await twoComputers(test);
    all.onCall = () => (a.link.isUp = false);
    await assert.rejects(a.operator.members.replace(ID, 'tiny-1', context), /No leader answers/);
    assert.deepEqual(all.machineIds, [2, 3, 4, 5]);

    all.onCall = () => undefined;
    a.link.isUp = true;
    await a.operator.clusters.resume(ID, context);
    assert.deepEqual(all.machineIds, [2, 3, 4, 5, 6]);
  });
});
