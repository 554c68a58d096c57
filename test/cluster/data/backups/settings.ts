/** The bucket, its key and the passphrase. */
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync } from 'node:fs';
import { backupPassphraseSecret } from '../../../../src/core/model/cluster/secretKeys';
import { eventually } from '../../rig/eventually';
import { stage } from '../../rig/stage';
import { context, secretsOf, storageOf } from '../../rig/window';
import { backUp, OWNER } from '../cluster';
import { APP, ORDERS, type Orders } from './orders';

export async function setsUpBackups({ cluster: { operator, id }, bucket, status }: Orders) {
  const { backups } = operator;
  await assert.rejects(
    backups.setUp(id, { ...bucket, secretAccessKey: 'wrong' }, context),
    /Check the address, the key/,
  );
  assert.equal(await status(), undefined);
  await backups.setUp(id, bucket, context);
  assert.deepEqual([(await status())?.url, await backups.readPassphrase(id)], [bucket.url, bucket.passphrase]);
}

export async function outlivesDatabase({ cluster: { operator, id }, listBackups, history }: Orders) {
  await operator.databases.destroy(id, APP, context);
  const [backup = assert.fail()] = await listBackups();
  const file = `${mkdtempSync(`${stage.folder}/dumps-`)}/stored.dump`;
  assert.equal(await operator.backups.download(id, { id: backup.id }, file, context), backup.bytes);
  const dump = readFileSync(file, 'latin1');
  assert.ok(dump.startsWith('PGDMP'), 'The file is no dump.');
  assert.ok(dump.includes(`${ORDERS}\t`), 'The file lacks the last row.');
  await eventually(async () => assert.equal(await history(), undefined), 60_000, 1_000);
}

export async function reportsLostBucket({ cluster, primary, s3, bucket, status }: Orders) {
  s3.stop();
  await assert.rejects(backUp(cluster), /connection refused/);
  assert.match((await status())?.problem ?? '', /connection refused/);
  const logs =
    readFileSync(`${storageOf(OWNER)}/engine.log`, 'utf8') +
    (await cluster.onNode(primary, 'sudo', 'journalctl', '-n', '9999'));
  assert.ok(!logs.includes(bucket.secretAccessKey), 'A log has the key.');
  assert.ok(!logs.includes(bucket.passphrase), 'A log has the passphrase.');
}

export async function keepsPassphrase({ cluster: { operator, id }, bucket: { passphrase }, status }: Orders) {
  await secretsOf(OWNER).store(backupPassphraseSecret(id), 'from before a change');
  assert.deepEqual(await operator.backups.findPassphrase(id), { passphrase, isConfirmed: true, hasChanged: true });
  await operator.ask(id, 'databases', 'stopBackups', {}, context);
  assert.equal(await status(), undefined);
  assert.equal(await operator.backups.readPassphrase(id), passphrase);
}
