import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { decryptAccess, readAccessFile } from '../../../../../src/core/access/accessFile';
import type { Operator } from '../../../../../src/core/operator';
import { acquireLock } from '../../../../../src/core/steps/lock';
import { storePassphrase } from '../../../../../src/core/access/backupPassphrase';
import {
  adminSecret,
  backupPassphraseSecret,
  clusterSecrets,
  privateKeySecret,
  tokenSecret,
} from '../../../../../src/core/model/cluster/secretKeys';
import { PRACTICE_SPEC, SPEC } from '../../../../samples';
import { code, context, Harness, OWN_KEY } from '../../../../unit/fakes/harness';
import { FakeSecrets } from '../../../../unit/fakes/fakeWorld';

const BARE = { ...SPEC, installPlatform: false, openPorts: false };
const PASSPHRASE = ' correct horse ';

describe('Access to a cluster', () => {
  let first: Harness;
  let second: Harness;
  let here: Operator;
  let there: Operator;
  let secrets: FakeSecrets;
  let id: string;
  let file: string;
  beforeEach(async () => {
    first = await Harness.create();
    second = await Harness.create(first.world);
    secrets = new FakeSecrets();
    here = (await first.open()).operator;
    there = (await second.open(secrets)).operator;
    ({ id } = await here.clusters.create(BARE, context(), OWN_KEY));
    await first.world.secrets.store(backupPassphraseSecret(id), 'for the backups');
    file = await here.access.export(id, PASSPHRASE);
  });
  afterEach(async () => {
    await first.dispose();
    await second.dispose();
  });

  it('an access file moves a cluster to another computer, which can log in, resume and destroy it', async () => {
    await secrets.store(tokenSecret('digitalocean'), 'dop_v1_second');
    await there.refresh();
    assert.equal(there.account.unknownClusters().length, 1);

    const cluster = await there.access.import(file, PASSPHRASE);

    assert.deepEqual([cluster.id, cluster.nodes.length, there.account.unknownClusters()], [id, 5, []]);
    for (const key of clusterSecrets(id)) assert.equal(secrets.values.get(key), first.world.secrets.values.get(key));
    (await there.nodes.connect(id, 'deis-3')).dispose();
    await there.clusters.resume(id, context());
    assert.equal(first.world.cloud.count('createMachines'), 1);
    await there.clusters.destroy(id, context());
    assert.deepEqual([first.world.cloud.droplets, there.snapshots()], [[], []]);
  });

  it('an import keeps the more recent passphrase of the backups', async () => {
    await storePassphrase(first.world.secrets, id, 'changed', 2);
    const newer = await here.access.export(id, PASSPHRASE);
    await storePassphrase(secrets, id, 'from before', 1);
    for (const text of [newer, file]) {
      await there.access.import(text, PASSPHRASE);
      assert.equal(await there.backups.readPassphrase(id), 'changed');
    }
  });

  it('an access file has the ids of the machines where released versions look for them', async () => {
    const content = await decryptAccess(readAccessFile(file), PASSPHRASE);

    assert.deepEqual(
      content.match(/"dropletId":\d+/g)?.sort(),
      first.world.cloud.droplets.map((droplet) => `"dropletId":${droplet.id}`),
    );
    assert.doesNotMatch(content, /instanceId/);
  });

  it('an access file shows only the cluster id in plain text and never contains the token', async () => {
    const [journal] = here.snapshots();
    assert.ok(file.includes(id) && journal !== undefined);
    assert.ok(!/PRIVATE KEY|198\.51\.100|someone/.test(file));
    assert.notEqual(file, await here.access.export(id, PASSPHRASE));

    await first.world.secrets.store(tokenSecret('digitalocean'), 'dop_v1_first');
    const exported = readAccessFile(await here.access.export(id, PASSPHRASE));
    assert.doesNotMatch(await decryptAccess(exported, PASSPHRASE), /dop_v1_first/);
  });

  it('a failed import names the cause and stores nothing', async () => {
    const parsed = JSON.parse(file) as Record<string, unknown>;
    const changed = (changes: object): string => JSON.stringify({ ...parsed, ...changes });
    const data = String(parsed['data']);
    const attempts: readonly (readonly [text: string, passphrase: string, message: RegExp])[] = [
      [file, 'correct horse', /Wrong passphrase/],
      [file.slice(0, -50), PASSPHRASE, /damaged/],
      [changed({ data: `${data.startsWith('A') ? 'B' : 'A'}${data.slice(1)}` }), PASSPHRASE, /damaged/],
      [changed({ iv: 'AA==' }), PASSPHRASE, /damaged/],
      ['{"version":1}', PASSPHRASE, /not saved by Export Access/],
      ['', PASSPHRASE, /not saved by Export Access/],
      [changed({ version: 2 }), PASSPHRASE, /newer version/],
      [`${file}${' '.repeat(1024 * 1024)}`, PASSPHRASE, /larger than 1 MB/],
    ];
    for (const [text, passphrase, message] of attempts) {
      await assert.rejects(there.access.import(text, passphrase), message);
    }
    await secrets.store(tokenSecret('digitalocean'), 'dop_v1_second');
    const back = first.world.cloud.switchTeam('Blue', 'account-2');
    await assert.rejects(there.access.import(file, PASSPHRASE), code('wrongAccount'));
    back();

    assert.deepEqual([there.snapshots(), [...secrets.values.keys()]], [[], [tokenSecret('digitalocean')]]);
  });

  it('a file with a byte order mark, CRLF and text around it is imported', async () => {
    const note = `\uFEFFMy cluster:\n\`\`\`json\n${file}\`\`\`\n`.replaceAll('\n', '\r\n');
    assert.equal((await here.access.import(note, PASSPHRASE)).nodes.length, 5);
  });

  it('an import replaces existing or damaged records, but not during another operation', async () => {
    const before = await first.journal(id);
    await here.access.import(file, PASSPHRASE);
    assert.deepEqual(await first.journal(id), before);

    await writeFile(first.fileOf(id), 'no JSON');
    assert.equal((await here.access.import(file, PASSPHRASE)).nodes.length, 5);

    const work = await acquireLock(`${first.fileOf(id)}.lock`, id, 'working');
    await assert.rejects(here.access.import(file, PASSPHRASE), code('locked'));
    await work.release();
  });

  it('an import does not bring back a node that was removed here', async () => {
    const { cloud } = first.world;
    const { nodes, spec, ...rest } = await first.journal(id);
    const left = nodes.filter(({ name }) => name !== 'deis-5');
    const records = JSON.stringify({ ...rest, nodes: left, spec: { ...spec, instances: 4 } });
    await writeFile(first.fileOf(id), records);
    cloud.droplets = cloud.droplets.filter(({ name }) => name !== 'deis-5');

    await assert.rejects(here.access.import(file, PASSPHRASE), /older than the records .*deis-5 .* no longer exists/);
    assert.equal((await first.journal(id)).nodes.length, 4);
  });

  it('an import keeps a newer administrator login, and restores a lost private key', async () => {
    const { values } = first.world.secrets;
    const login = adminSecret(id);
    const privateKey = privateKeySecret(id);
    const lost = values.get(privateKey);
    values.set(login, 'old');
    file = await here.access.export(id, PASSPHRASE);
    values.set(login, 'new');
    values.delete(privateKey);

    await here.access.import(file, PASSPHRASE);

    assert.deepEqual([values.get(login), values.get(privateKey)], ['new', lost]);
  });

  it('an import replaces an administrator login that the platform rejects', async () => {
    const { values } = first.world.secrets;
    const login = adminSecret(id);
    const logins = ['new', 'old'].map((password) => JSON.stringify({ username: 'ann', password }));
    values.set(login, logins[0] ?? '');
    file = await here.access.export(id, PASSPHRASE);
    values.set(login, logins[1] ?? '');
    first.world.controller.users = [{ username: 'ann', password: 'new', email: '', isAdmin: true }];

    await here.access.import(file, PASSPHRASE);

    assert.equal(values.get(login), logins[0]);
  });

  it('Export Access refuses a practice cluster', async () => {
    await writeFile(first.fileOf(id), JSON.stringify({ ...(await first.journal(id)), spec: PRACTICE_SPEC }));

    await assert.rejects(here.access.export(id, PASSPHRASE), /exists only on this computer/);
  });

  it('a missing SSH key offers Import Access, which brings it back', async () => {
    first.world.secrets.values.delete(privateKeySecret(id));
    const offer = { code: 'secretMissing', remedy: 'importAccess', message: /Run Import Access/ };

    await assert.rejects(here.nodes.connect(id, 'deis-3'), offer);
    await assert.rejects(here.clusters.resume(id, context()), offer);

    await here.access.import(file, PASSPHRASE);
    (await here.nodes.connect(id, 'deis-3')).dispose();
  });

  it('Export Access refuses a cluster without its private key', async () => {
    first.world.secrets.values.clear();

    await assert.rejects(here.access.export(id, PASSPHRASE), code('secretMissing'));
  });
});
