import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { Readable } from 'node:stream';
import { it, type TestContext } from 'node:test';
import { listObjects } from '../../../src/agent/folders/bucket';
import { clusterTag } from '../../../src/core/model/cluster';
import { LOCAL_VOLUME } from '../../../src/core/model/folders';
import type { FolderRequest } from '../../../src/core/ports/folders';
import { SOCKET_PATH } from '../../../src/protocol';
import { begin } from '../../faults/cluster/breakage';
import { deploy, folderOf, siteOf } from '../apps/apps';
import {
  askGallery,
  GALLERY,
  GALLERY_SOURCE,
  isStored,
  MEDIA,
  observeUploads,
  startUploads,
  upload,
} from '../observers/uploads';
import { relayBucket } from '../rig/bucketRelay';
import { eventually } from '../rig/eventually';
import { readJournals } from '../rig/journals';
import { containers, docker, nodesOf } from '../rig/nodes';
import { mountBackupPrograms, putObject, startS3Server } from '../rig/s3Server';
import { readNodePage } from '../rig/visitRouter';
import { context, openCluster, openOperator, swarmSpec } from '../rig/window';

const NOTES = 'notes';
const { signal } = context;

it('Shared folders on five nodes', async (story) => {
  const operator = await openOperator('folders');
  const [{ id }, s3] = await Promise.all([
    operator.clusters.create(swarmSpec('folders'), context),
    mountBackupPrograms().then(startS3Server),
  ]);
  const relay = await relayBucket(s3.bucket('backups'));
  story.after(async () => {
    relay.stop();
    s3.stop();
    operator.dispose();
    await containers.destroy(clusterTag(id));
  });
  const cluster = openCluster(operator, id);
  const { apps } = operator;
  const { folders } = apps;
  const nodes = await nodesOf(id);
  const routers = nodes.map(({ address }) => address);
  const [first = '', second = ''] = routers;
  const place = { ...relay.bucket, url: `${relay.bucket.url}/shared-folders/${GALLERY}`, region: 'us-east-1' };

  const add = (changes: Partial<FolderRequest> = {}) =>
    folders.add(
      id,
      { app: GALLERY, path: MEDIA, storage: { kind: 'bucket', bucket: relay.bucket }, inherit: false, ...changes },
      context,
    );
  const run = async (app: string, command: string): Promise<string> =>
    (await apps.run(id, app, command, context)).output.trim();
  const shell = (node: string, script: string) => cluster.onNode(node, 'sudo', 'sh', '-c', script);
  const onAll = (script: string) => Promise.all(nodes.map(({ name }) => shell(name, script)));
  const processes = async (): Promise<string[]> =>
    (await onAll(`docker ps -q --filter label=deis.app=${GALLERY}`)).join(' ').match(/\w+/g) ?? [];
  const problems = async (app = GALLERY) =>
    (await apps.list(id, signal)).find((each) => each.id === app)?.folder?.problems.map(({ kind }) => kind);
  const worksEverywhere = async (): Promise<void> => {
    for (const router of [...routers, ...routers]) {
      const name = `${randomBytes(8).toString('hex')}.png`;
      assert.equal((await askGallery(router, `/media/images/${name}`)).status, 404);
      assert.equal(await upload(router, name), 200);
      for (const other of [first, first, second]) assert.ok(await isStored(other, name));
    }
  };
  const step = (name: string, work: (t: TestContext) => Promise<void>) =>
    story.test(name, async (t) => {
      await work(t).catch(async (error: unknown) => {
        t.diagnostic(await readJournals(await nodesOf(id), 15));
        t.diagnostic(await shell('folders-1', "journalctl -n 20 -u 'deis-folder-*'").catch(String));
        throw error;
      });
    });

  await step('without a folder, the check finds lost uploads, and no node has s3fs', async () => {
    await Promise.all([
      deploy(cluster, GALLERY, GALLERY_SOURCE),
      deploy(cluster, NOTES, siteOf('notes', { first: 'mkdir /state; touch /state/notes.db' })),
    ]);
    const uploads = startUploads(() => routers);
    await uploads.waitForMore(Date.now()).finally(() => uploads.stop());
    assert.notDeepEqual([...(await uploads.findLost(first)), ...(await uploads.findLost(second))], []);
    assert.deepEqual(await onAll('ls -d /usr/bin/s3fs /run/deis-folders 2> /dev/null; true'), ['', '', '', '', '']);
  });

  await step('no request fails while all agents restart at once, also if one stays down', async (t) => {
    await apps.scale(id, NOTES, { web: 1 }, context);
    const holder = await eventually(async () => {
      const ids = await onAll(`docker ps -q --filter label=deis.app=${NOTES}`);
      assert.equal(ids.join(' ').match(/\w+/g)?.length, 1);
      return nodes.find((_, index) => ids[index]?.trim()) ?? assert.fail();
    });
    const restart = (some: typeof nodes) =>
      Promise.all(
        some.map(async ({ name }) => {
          await shell(name, 'systemctl restart deis-agent');
          await eventually(() => shell(name, `grep -q ${SOCKET_PATH} /proc/net/unix`), 60_000);
        }),
      );
    const failures: string[] = [];
    let requests = 0;
    let isVisiting = true;
    const keepVisiting = async (router: string, app: string) => {
      for (; isVisiting; requests++)
        await readNodePage(router, `${app}.localhost`).catch((error: unknown) =>
          failures.push(`${app} at ${router}: ${String(error)}`),
        );
    };
    const waitForRequests = (goal = requests + 2_000) => eventually(async () => assert.ok(requests >= goal));
    const visitors = routers.flatMap((router) => [GALLERY, NOTES].map((app) => keepVisiting(router, app)));
    try {
      await restart(nodes);
      await waitForRequests();
      await shell(holder.name, 'systemctl stop deis-agent');
      await restart(nodes.filter((node) => node !== holder));
      await waitForRequests();
      await restart([holder]);
    } finally {
      isVisiting = false;
      await Promise.all(visitors);
    }
    t.diagnostic(`${failures.length} of ${requests} requests have failed.`);
    assert.deepEqual([...new Set(failures)], []);
    await eventually(async () => assert.equal((await cluster.look()).state, 'healthy'));
  });

  await step('a wrong key or bucket, and the path of the app itself or of its database, are refused', async () => {
    const withBucket = (changes: object) =>
      add({ storage: { kind: 'bucket', bucket: { ...relay.bucket, ...changes } } });
    await assert.rejects(withBucket({ secretAccessKey: 'wrong' }), /rejects the key/);
    await assert.rejects(withBucket({ url: `${relay.bucket.url}-missing` }), /not an existing bucket/);
    await assert.rejects(add({ path: '/app' }), /holds the app itself/);
    await assert.rejects(
      add({ app: NOTES, path: '/state', storage: { kind: 'volume' } }),
      /SQLite database.*Add Database/,
    );
  });

  await step('a node without the volume, as an earlier version made it, is named', async () => {
    await shell('folders-2', `mkdir /kept; mount --bind ${LOCAL_VOLUME} /kept; umount ${LOCAL_VOLUME}`);
    const adding = add({ app: NOTES, path: '/data', storage: { kind: 'volume' } });
    await assert
      .rejects(adding, /missing on folders-2\..*Replace Node/)
      .finally(() => shell('folders-2', `mount --bind /kept ${LOCAL_VOLUME}`));
  });

  await step('a file that one process has stored is there for the next request, as a plain object', async () => {
    const [{ warnings }] = await Promise.all([add(), add({ app: NOTES, path: '/data', storage: { kind: 'volume' } })]);
    assert.match(warnings.join(), /hides .*logo\.png/);
    await worksEverywhere();
    assert.equal((await listObjects(place)).entries.filter(({ name }) => name.endsWith('.png')).length, 10);
    assert.equal(await run(GALLERY, 'ls media/images | wc -l'), '10');
    assert.ok(!(await run(GALLERY, 'env; cat /proc/mounts')).includes(relay.bucket.secretAccessKey));
  });

  await step('any user copies over any object, and changes its mode and owner', async () => {
    await putObject(relay.bucket, `shared-folders/${GALLERY}/foreign/a`, Buffer.from('old'));
    const program = `const fs = require("fs");
      for (const name of ["foreign/a", "foreign/new"]) fs.copyFileSync("/etc/debian_version", name);
      for (const name of [".", "foreign", "foreign/a"]) fs.chownSync(name, 5, 5), fs.chmodSync(name, 0);`;
    const script = `cd /run/deis-folders/*[0-9a-f]; for user in 1000 33; do setpriv --reuid=$user node -e '${program}' || exit; done
      cmp foreign/a /etc/debian_version && echo same`;
    assert.equal((await shell('folders-1', script)).trim(), 'same');
    const python = `python -c "import shutil; shutil.copy2('gallery.py', 'media/foreign/a')"`;
    assert.equal(await run(GALLERY, `${python} && cmp gallery.py media/foreign/a && echo same`), 'same');
  });

  await step('a small read of a large file downloads at most 10 MB', async () => {
    await putObject(relay.bucket, `shared-folders/${GALLERY}/video`, Buffer.alloc(30_000_000));
    const read = () => shell('folders-1', 'head -c 64K /run/deis-folders/*[0-9a-f]/video > /dev/null');
    const { downloadedBytes } = await relay.count(read);
    assert.ok(downloadedBytes > 64_000 && downloadedBytes < 10_000_000, `${downloadedBytes}`);
  });

  await step('files and folders are copied in and out, and links lead nowhere', async () => {
    for (const app of [GALLERY, NOTES]) {
      const { folder } = folderOf({ 'set/a b$(x).txt': 'one', "set/deep (a&b's) ~*+/ü\n.txt": '' });
      const large = randomBytes(3_000_000);
      writeFileSync(`${folder}/set/large`, large);
      mkdirSync(`${folder}/set/empty`);
      const request = { app, sources: [`${folder}/set`], into: 'in', mayReplace: () => Promise.resolve(false) };
      assert.equal((await folders.copy(id, 'in', request, context))?.files, 3);
      assert.equal(await folders.copy(id, 'in', request, context), undefined);
      const cut = { app, name: 'in/set/large', bytes: 9, open: () => Readable.from([Buffer.from('half')]) };
      await assert.rejects(folders.write(id, cut, signal), /cut off/);
      await run(
        app,
        `cd ${app === NOTES ? '/data' : MEDIA}/in/set && for name in a*; do echo two >> "$name"; done && ln -s /etc link`,
      );
      const out = await folders.copy(id, 'out', { ...request, sources: ['in/set'], into: `${folder}/out` }, context);
      assert.deepEqual([out?.files, out?.skipped], [3, ['in/set/link']]);
      assert.ok(readFileSync(`${folder}/out/set/large`).equals(large));
      assert.equal(readFileSync(`${folder}/out/set/a b$(x).txt`, 'utf8'), 'onetwo\n');
      await assert.rejects(folders.list(id, { app, name: 'in/set/link/hostname', isListing: false }, signal), {
        code: 'notFound',
      });
    }
  });

  await step("what is copied into a folder on this computer belongs to the image's user", async () => {
    await deploy(
      cluster,
      NOTES,
      folderOf({ Dockerfile: 'FROM busybox\nUSER node\nEXPOSE 8080\nCMD exec httpd -f -p 8080\n' }),
    );
    await folders.change(id, { app: NOTES, name: 'in/own', change: { kind: 'makeFolder' } }, signal);
    for (const name of ['in/own/new', 'in/set/large'])
      await folders.write(id, { app: NOTES, name, bytes: 1, open: () => Readable.from([Buffer.from('x')]) }, signal);
    assert.equal(await run(NOTES, 'cd /data/in; chmod 755 own own/new set/large && echo done'), 'done');
  });

  await step('SQLite is refused in the configuration', async () => {
    const values = { DATABASE_URL: `sqlite://${MEDIA}/app.db` };
    await assert.rejects(apps.setConfig(id, GALLERY, values, context), /Add Database/);
  });

  await step('an SQLite database is reported whatever its name, in a bucket and on this computer', async () => {
    const writeTo = (folder: string) =>
      `{ printf 'SQLite format 3'; head -c 8177 /dev/zero; } > "${folder}/ledger (1).bin"`;
    await run(GALLERY, writeTo(MEDIA));
    await run(NOTES, writeTo('/data/in/own'));
    for (const app of [GALLERY, NOTES])
      await eventually(async () => assert.deepEqual(await problems(app), ['sqlite']), 90_000, 1_000);
  });

  await step('a restart of the agents changes nothing, and a crash of the mounts replaces the processes', async (t) => {
    const before = await processes();
    await onAll('systemctl restart deis-agent');
    await eventually(async () => assert.deepEqual(await problems(), ['sqlite']), 90_000);
    await worksEverywhere();
    assert.deepEqual(await processes(), before);
    const since = Date.now();
    await onAll("systemctl kill --signal=KILL 'deis-folder-*'; true");
    await eventually(async () => assert.ok(!(await processes()).some((each) => before.includes(each))), 60_000, 1_000);
    await eventually(worksEverywhere, 60_000);
    t.diagnostic(`All processes work again after ${(Date.now() - since) / 1000} s.`);
  });

  await step('while the bucket is down, writes fail in time, and the cause is named', async (t) => {
    relay.silence();
    try {
      const since = Date.now();
      assert.deepEqual(
        await Promise.all(routers.map((router) => upload(router, 'late.png'))),
        [500, 500, 500, 500, 500],
      );
      const seconds = (Date.now() - since) / 1000;
      t.diagnostic(`Writes failed after ${seconds} s.`);
      assert.ok(seconds < 30);
      await eventually(async () => assert.ok((await problems())?.includes('unreachable')), 30_000);
      assert.equal((await askGallery(first, '/')).status, 200);
      await eventually(() => assert.rejects(run(GALLERY, 'echo started'), /not mounted/), 30_000);
      assert.equal(await run(NOTES, 'ls /data'), 'in');
    } finally {
      relay.resume();
    }
    const since = Date.now();
    await eventually(worksEverywhere, 90_000);
    t.diagnostic(`All processes work again after ${(Date.now() - since) / 1000} s.`);
  });

  await step('two nodes with processes die, and mount the folder again when they return', async (t) => {
    const observer = await observeUploads(cluster);
    t.after(() => observer.stop());
    const counts = await onAll(`docker ps -q --filter label=deis.app=${GALLERY} | wc -l`);
    const sorted = nodes.toSorted((a, b) => Number(counts[nodes.indexOf(b)]) - Number(counts[nodes.indexOf(a)]));
    const planned = {
      kind: 'kill',
      since: Date.now(),
      lost: sorted.slice(0, 2),
      others: sorted.slice(2),
      hasQuorum: true,
    } as const;
    observer.before(planned);
    await begin(
      planned.lost.map((node) => ({ kind: 'kill', node })),
      nodes,
    );
    const outage = { ...planned, completeAt: Date.now() };
    await observer
      .during(outage, t)
      .finally(() => Promise.all(outage.lost.map((node) => containers.power(node.id, 'power_on'))));
    for (const { name } of outage.lost)
      await eventually(() => shell(name, 'ls /run/deis-folders/*[0-9a-f]/images'), 90_000, 1_000);
    await observer.after(outage, t);
  });

  await step('removing the folders leaves the objects, and deletes local files only on request', async () => {
    await eventually(async () => assert.equal((await cluster.look()).state, 'healthy'), 90_000, 1_000);
    const names = async () => (await listObjects(place)).entries.map(({ name }) => name);
    const before = await names();
    await Promise.all([folders.remove(id, GALLERY, true, context), folders.remove(id, NOTES, false, context)]);
    assert.deepEqual(await names(), before);
    assert.equal((await add()).existing, place.url);
    assert.deepEqual((await folders.readStorage(id, signal)).localApps, [NOTES]);
    assert.deepEqual(await folders.recallLocalApps(id), [NOTES]);
    await folders.remove(id, NOTES, true, context);
    assert.deepEqual(await folders.readStorage(id, signal), { localApps: [], locations: [] });
    await eventually(async () => assert.equal((await onAll('ls /run/deis-folders')).join(''), ''), 60_000, 1_000);
    await operator.clusters.destroy(id, context);
    assert.deepEqual(await docker(['volume', 'ls', '--quiet', `--filter=label=deis.cluster=${clusterTag(id)}`]), []);
  });
});
