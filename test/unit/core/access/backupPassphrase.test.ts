import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { createBackupOperations } from '../../../../src/core/backups/backupOperations';
import { storePassphrase } from '../../../../src/core/access/backupPassphrase';
import type { OperatorParts } from '../../../../src/core/operations/operatorParts';
import type { Backups } from '../../../../src/core/ports/backups';
import { FakeSecrets } from '../../fakes/fakeWorld';

function openComputer() {
  const secrets = new FakeSecrets();
  const cluster: { answer?: Awaited<ReturnType<Backups['readPassphrase']>> | undefined } = {};
  const readPassphrase = async () => cluster.answer ?? assert.fail('No node answers.');
  const run = { journal: { data: { isFormed: true } }, platform: { databases: { backups: { readPassphrase } } } };
  const parts = { deps: { secrets, log: { debug: () => undefined } }, runner: { open: async () => run } };
  return { secrets, cluster, backups: createBackupOperations(parts as unknown as OperatorParts, assert.fail as never) };
}

describe('The passphrase of the backups', () => {
  it("is the cluster's for Copy and Set Up, and stays on this computer when the cluster is lost", async () => {
    const { secrets, cluster, backups } = openComputer();
    await storePassphrase(secrets, 'id', 'old');
    cluster.answer = { passphrase: 'new', isCurrent: true };
    assert.deepEqual(await backups.findPassphrase('id'), { passphrase: 'new', isConfirmed: true, hasChanged: true });
    cluster.answer = undefined;
    assert.deepEqual(await backups.findPassphrase('id'), { passphrase: 'new', isConfirmed: false, hasChanged: false });

    const colleague = openComputer();
    colleague.cluster.answer = { passphrase: 'new', isCurrent: true };
    assert.equal(await colleague.backups.suggestPassphrase('id'), 'new');
  });

  it('is not replaced by the answer of a node without quorum, nor forgotten after Stop Backups', async () => {
    const { secrets, cluster, backups } = openComputer();
    await storePassphrase(secrets, 'id', 'new');
    cluster.answer = { passphrase: 'old', isCurrent: false };
    assert.equal((await backups.findPassphrase('id'))?.isConfirmed, false);
    cluster.answer = { isCurrent: true };
    assert.equal(await backups.readPassphrase('id'), 'new');
  });
});
