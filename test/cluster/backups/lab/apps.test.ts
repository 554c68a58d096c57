/** The backups of the apps, with Debian's restic, registry and Swift. */
import assert from 'node:assert/strict';
import { createHash, randomBytes } from 'node:crypto';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import path from 'node:path';
import { Readable } from 'node:stream';
import { after, describe, it } from 'node:test';
import { KEPT_BACKUPS } from '../../../../src/core/defaults/backups';
import { withRelease } from '../../../../src/agent/apps/releases/releases';
import { createAppRecord, updateApp } from '../../../../src/agent/cluster/appRecord';
import { newId } from '../../../../src/agent/cluster/recordStore';
import { storeRelease } from '../../../../src/agent/cluster/releaseRecord';
import { readClusterBackup } from '../../../../src/agent/restore/cluster/findApps';
import { blobsIn } from '../../../../src/agent/restore/cluster/finishApp';
import { BLOBS_FOLDER, CONTENTS_FILE, readContents } from '../../../../src/agent/backups/contents';
import { Repository } from '../../../../src/agent/backups/repository';
import { backUpNow, backUpWhenDue, includeAppsInBackups } from '../../../../src/agent/backups/schedule';
import { setUpBackups } from '../../../../src/agent/backups/schedule';
import { listStoredTags, OWN_REGISTRY, REGISTRY_FOLDER, storeImage } from '../../../../src/agent/deploy/registry';
import { runProgram } from '../../../../src/agent/system/program';
import { BUILD } from '../../../unit/agent/fakes/fakeCluster';
import { countRequests } from '../../rig/countingProxy';
import { eventually } from '../../rig/eventually';
import { startS3Server } from '../../rig/s3Server';
import { addAppDatabase, agent, passMinutes, readStatus, stream } from './agent';
import { DEADLINE } from './lab';
import { root } from './shop';

const s3 = await startS3Server(root);
const { bucket, requests, stop } = await countRequests(s3.bucket('backups'));
after(() => (stop(), s3.stop()));
const repository = new Repository(bucket, DEADLINE);

// The agent's files must be where the lab's restic sees them.
const inRoot = (given: unknown): unknown =>
  typeof given === 'string' && [REGISTRY_FOLDER, path.dirname(CONTENTS_FILE)].some((folder) => given.startsWith(folder))
    ? root + given
    : given;
for (const name of ['link', 'mkdir', 'readFile', 'rename', 'rm', 'writeFile'] as const) {
  const real = fs.promises[name] as (...given: unknown[]) => unknown;
  Object.assign(fs.promises, { [name]: (...given: unknown[]) => real(...given.map(inRoot)) });
}
syncBuiltinESMExports();

const settings = {
  version: '0.1',
  storage: { filesystem: { rootdirectory: REGISTRY_FOLDER }, delete: { enabled: true } },
  http: { addr: `${OWN_REGISTRY.host}:${OWN_REGISTRY.port}` },
};
fs.writeFileSync(`${root}/registry.yml`, JSON.stringify(settings));
const ended = new AbortController();
void runProgram(['docker-registry', 'serve', '/registry.yml'], { signal: ended.signal }).catch(() => undefined);
after(() => ended.abort());
await eventually(listStoredTags, 60_000);
Object.assign(agent.view.known, { members: [] });
Object.assign(agent, { peers: { living: [] } });

const emptyRegistry = (): void => fs.rmSync(`${root}${REGISTRY_FOLDER}/docker`, { recursive: true, force: true });

/** The registry loses all earlier images. */
async function deployShop(architecture = 'amd64'): Promise<void> {
  emptyRegistry();
  const id = newId();
  const tag = randomBytes(16).toString('hex');
  const blobs = [Buffer.from(JSON.stringify({ architecture })), randomBytes(2 ** 23)];
  const [config, layer] = blobs.map((bytes) => ({
    digest: `sha256:${createHash('sha256').update(bytes).digest('hex')}`,
    size: bytes.length,
  }));
  const mediaType = 'application/vnd.docker.distribution.manifest.v2+json';
  await storeImage(tag, Buffer.from(JSON.stringify({ schemaVersion: 2, mediaType, config, layers: [layer] })), {
    checkRoom: () => undefined,
    open: ({ size }) => Promise.resolve(Readable.from(blobs.filter(({ length }) => length === size))),
  });
  const data = { config: { KEY: id }, build: { ...BUILD, tag } };
  await storeRelease('shop', id, data);
  await updateApp('shop', (app) => withRelease({ ...app, database: { url: 'postgres://db' } }, id, '', data));
}

await addAppDatabase('shop', 'first');
await createAppRecord('shop');
await deployShop();

describe('the backups of the apps', () => {
  it('begin on a cluster that has backups only when the user agrees, and are not listed as dumps', async () => {
    await setUpBackups(agent, stream, { bucket, cluster: 'deis' });
    await setUpBackups(agent, stream, { bucket, cluster: 'deis', includesApps: true });
    assert.deepEqual([await repository.listApps(), (await readStatus())?.includesApps], [[], false]);
    await includeAppsInBackups(agent, stream);
    assert.deepEqual([(await repository.listApps()).length, (await readStatus())?.includesApps], [1, true]);
    assert.deepEqual([...new Set((await repository.list()).map(({ app }) => app))], ['shop']);
    assert.deepEqual(
      [CONTENTS_FILE, BLOBS_FOLDER].filter((each) => fs.existsSync(root + each)),
      [],
    );
  });

  it('keep the image of every backup that stays, also after a prune', async () => {
    Object.assign(KEPT_BACKUPS, { newest: 2, hours: 0, days: 0, months: 0 });
    for (const architecture of ['amd64', 's390x']) {
      await deployShop(architecture);
      await passMinutes(24 * 60);
      await backUpWhenDue(agent);
    }
    const kept = await repository.listApps();
    assert.equal(kept.length, 2);
    assert.ok(requests.some((line) => line.startsWith('DELETE /backups/data/')));
    const dumps = await repository.list();
    for (const [index, { id }] of kept.entries()) {
      const [shop] = (await readContents(repository, id)).apps;
      const tag = shop?.release.build?.tag ?? '';
      emptyRegistry();
      // The registry checks the digest of each layer.
      await storeImage(tag, Buffer.from(shop?.image?.manifest ?? ''), blobsIn(agent, stream, repository, id));
      assert.deepEqual(await listStoredTags(), [tag]);
      const [found] = (await readClusterBackup(agent, stream, { bucket, id })).apps;
      assert.equal(found?.databases[0]?.backup?.id, dumps[index]?.id);
      if (index === 0) assert.match(found?.obstacle ?? '', /s390x/);
    }
  });

  it('delete nothing but their own locks while a restored app is paused', async () => {
    await deployShop();
    await updateApp('shop', (app) => ({ ...app, pause: { scale: {}, hosts: [] } }));
    await passMinutes(24 * 60);
    requests.length = 0;
    await backUpNow(agent, stream);
    assert.deepEqual(
      requests.filter((line) => /^DELETE (?!\/backups\/locks\/)/.test(line)),
      [],
    );
    assert.equal((await repository.listApps()).length, 3);
  });

  it('wait for an image that the node lacks, and fail after an hour, while the dumps go on', async () => {
    emptyRegistry();
    const problems = [];
    for (let hour = 0; hour < 2; hour++) {
      await passMinutes(61);
      await assert.rejects(backUpWhenDue(agent), /has yet to copy the image of shop/);
      problems.push((await readStatus())?.problem?.slice(0, 29));
    }
    assert.deepEqual(problems, [undefined, 'The backup of the apps failed']);
    assert.ok(Date.now() - ((await readStatus())?.databases?.[0]?.lastAt ?? 0) < 600_000);
  });
});
