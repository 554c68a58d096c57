import assert from 'node:assert/strict';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { describe, it, type TestContext } from 'node:test';
import { changeApp } from '../../../../src/agent/apps/changes/change';
import { withRestart } from '../../../../src/agent/apps/releases/releases';
import { storeRelease } from '../../../../src/agent/cluster/releaseRecord';
import { createAppRecord, readApp, updateApp, type AppRecord } from '../../../../src/agent/cluster/appRecord';
import { readState } from '../../../../src/agent/cluster/state';
import { createRecord } from '../../../../src/agent/cluster/recordStore';
import { describeCluster } from '../../../../src/agent/backups/saveApps';
import { addFolder } from '../../../../src/agent/folders/changeFolder';
import { changeFile, listFiles, writeFile } from '../../../../src/agent/folders/files';
import { FolderKeeper } from '../../../../src/agent/folders/keepFolders';
import { describeFolder } from '../../../../src/agent/folders/status';
import { repeat, SECOND, sleep } from '../../../../src/agent/system/timing';
import { VERSION } from '../../../../src/protocol';
import { FakeBucket, s3Error, type Action } from './fakes/fakeBucket';
import { BUILD, FakeCluster, UNREAD_STREAM } from '../../../unit/agent/fakes/fakeCluster';
import { refuse } from '../../../unit/agent/fakes/fakeDocker';
import { LOCAL_VOLUME } from '../../../../src/core/model/data/folders';

const app = 'shop';
const PREFIX = 'shared-folders/shop/';
const PAUSE = { scale: {}, hosts: [] };

const numbered = (count: number, start = PREFIX): string[] =>
  Array.from({ length: count }, (_, number) => `${start}${number}.png`);

async function withShop(test: TestContext) {
  const bucket = new FakeBucket(test);
  const cluster = new FakeCluster(test);
  await cluster.run(() => createRecord('deis.cluster', { kind: 'cluster', secret: 'one' }));
  await cluster.run(() => createAppRecord(app));
  const place = { ...bucket.key, url: `${bucket.key.url}/shared-folders/${app}`, region: 'us-east-1' };
  return {
    bucket,
    cluster,
    folder: { id: 'a'.repeat(24), app, path: '/data', bucket: place },
    edit: (changes: Partial<AppRecord>) => cluster.run(() => updateApp(app, (old) => ({ ...old, ...changes }))),
  };
}

describe('Adding a folder in a bucket', () => {
  /** The nodes mount every folder at once. */
  async function withNodes(test: TestContext) {
    const shop = await withShop(test);
    const { cluster, bucket } = shop;
    for (const node of cluster.nodes) {
      node.progress = { tags: [], routed: { hosts: [], ids: [] } };
      node.report = {
        agentVersion: VERSION,
        get folders() {
          return node.agent.view.known.state.apps.map(({ change }) => ({ id: change?.id ?? '', isReady: true }));
        },
      };
    }
    await cluster.start();
    await cluster.pass(5);
    const storage = { kind: 'bucket', bucket: bucket.key } as const;
    const add = (inherit = false, prepared?: string) =>
      cluster.run((agent) => addFolder(agent, UNREAD_STREAM, { app, path: '/data', storage, inherit, prepared }));
    return { ...shop, add, hasFolder: async () => (await cluster.run(() => readApp(app))).folder !== undefined };
  }

  it('signs all its headers, leaves only the marker, and asks nothing when the same cluster adds it again', async (test) => {
    const { bucket, add, edit, hasFolder } = await withNodes(test);
    assert.equal((await add()).existing, undefined);
    assert.deepEqual([...bucket.objects.keys()], [PREFIX]);
    await edit({ folder: undefined });
    assert.deepEqual([(await add()).existing, await hasFolder()], [undefined, true]);
  });

  for (const [what, key, headers] of [
    ['a file', `${PREFIX}a.png`, {}],
    ['an empty folder', `${PREFIX}images/`, {}],
    ["another cluster's marker", PREFIX, { 'x-amz-meta-deis-owner': 'other' }],
    ["an earlier version's marker", PREFIX, {}],
  ] as const)
    it(`asks first and writes nothing if it finds ${what}`, async (test) => {
      const { bucket, folder, add, hasFolder } = await withNodes(test);
      bucket.objects.set(key, headers);
      assert.deepEqual([(await add()).existing, await hasFolder()], [folder.bucket.url, false]);
      assert.ok(bucket.requests.every((action) => action === 'list' || action === 'read'));
      assert.deepEqual([(await add(true)).existing, await hasFolder()], [undefined, true]);
    });

  it('writes nothing during the pause after a restore, and tells the restore only of files', async (test) => {
    const { bucket, add, edit, hasFolder } = await withNodes(test);
    bucket.put([PREFIX]);
    await edit({ pause: PAUSE, restore: { cluster: 'old', stage: 'data' } });
    assert.equal((await add()).existing, undefined);
    await edit({ folder: undefined });
    bucket.put([`${PREFIX}a.png`]);
    assert.ok((await add()).existing);
    await add(true);
    assert.ok((await hasFolder()) && bucket.requests.every((action) => action === 'list' || action === 'read'));
  });

  it('repeats a write that a busy bucket has refused', async (test) => {
    const { bucket, cluster, add, hasFolder } = await withNodes(test);
    bucket.refusals = { write: s3Error(429, 'TooManyRequests') };
    cluster.on(cluster.nodes[1], () => void sleep(2 * SECOND).then(() => (bucket.refusals = {})));
    await add();
    assert.ok(await hasFolder());
  });

  describe("and the image's files", () => {
    /** `seen` is what a container of the image reports. */
    async function withImage(test: TestContext, seen: string) {
      const shop = await withNodes(test);
      const { cluster } = shop;
      const [node] = cluster.nodes;
      node.program = { output: `dir /app\n${seen}\n`, code: 0 };
      const scripts: string[] = [];
      cluster.intercept(/^POST \/containers\/create/, (send) => {
        const created = send() as { Entrypoint: string[]; Image: string };
        scripts.push(`${created.Entrypoint.join(' ')} in ${created.Image}`);
        return created;
      });
      const release = () => cluster.release(app, { commands: { worker: 'work' } });
      const deployAgain = () =>
        cluster.run((agent) =>
          changeApp(agent, UNREAD_STREAM, { app, what: 'deploy' }, ({ old, data }) => ({
            app: withRestart(old, ['worker']),
            data,
          })),
        );
      return {
        ...shop,
        node,
        release,
        deployAgain,
        scripts,
        copies: () => scripts.filter((each) => each.includes(' dd ')).length,
      };
    }

    it('copies them once', async (test) => {
      const { add, release, deployAgain, copies } = await withImage(test, 'file logo.png');
      await release();
      await add();
      assert.equal(copies(), 1);
      await deployAgain();
      assert.equal(copies(), 1);
    });

    it('copies them in the first deploy if the app has no image yet, unless the folder has files by then', async (test) => {
      const { add, edit, node, release, deployAgain, copies } = await withImage(test, 'file logo.png');
      await add();
      await release();
      await deployAgain();
      assert.equal(copies(), 1);
      await edit({ folder: undefined });
      node.program.output += 'used \n';
      await add();
      assert.equal(copies(), 1);
    });

    it('does not take an image that could not be read for one without files', async (test) => {
      const { add, node, release, deployAgain, copies } = await withImage(test, 'file logo.png');
      await add();
      await release();
      const { program } = node;
      node.program = { output: 'Error: failed to create task\n', code: 1 };
      await assert.rejects(deployAgain(), /files in \/data could not be listed/);
      node.program = program;
      await deployAgain();
      assert.equal(copies(), 1);
    });

    for (const seen of ['file logo.png', 'subfolder '])
      it(`adds none to a used folder after a deploy that has copied "${seen}" and failed`, async (test) => {
        const { add, cluster, node, release, deployAgain, copies } = await withImage(test, seen);
        await add();
        await release();
        cluster.swarm.onTask = (task) => (task.Status.State = 'failed');
        await assert.rejects(deployAgain(), { code: 'unhealthy' });
        cluster.swarm.onTask = () => undefined;
        node.program.output += 'used \nfile new.png\n';
        await deployAgain();
        assert.equal(copies(), 1);
      });

    it('takes those of the new image if a deploy adds the folder', async (test) => {
      const { add, edit, cluster, release, scripts } = await withImage(test, 'file logo.png');
      await release();
      const prepared = { id: 'b'.repeat(24), tag: 'new', at: 0 };
      await cluster.run(() => storeRelease(app, prepared.id, { config: {}, build: { ...BUILD, tag: 'new' } }));
      await edit({ prepared });
      await add(false, prepared.id);
      assert.match(scripts.find((each) => each.includes(' dd ')) ?? '', /:new$/);
    });

    it('copies nothing in a restore', async (test) => {
      const { add, edit, release, deployAgain, copies } = await withImage(test, 'file logo.png');
      await edit({ restore: { cluster: 'old', stage: 'data' } });
      await add();
      await edit({ restore: { cluster: 'old', stage: 'done' } });
      await release();
      await deployAgain();
      assert.equal(copies(), 0);
    });

    it('does not take its own copy for the files of others when a failed change is repeated', async (test) => {
      const { add, bucket, cluster, node, release, hasFolder, copies } = await withImage(test, 'file logo.png');
      await release();
      cluster.swarm.onTask = (task) => (task.Status.State = 'failed');
      await assert.rejects(add(), { code: 'unhealthy' });
      bucket.put([`${PREFIX}logo.png`]);
      node.program.output += 'used \n';
      cluster.swarm.onTask = () => undefined;
      assert.deepEqual([(await add()).existing, await hasFolder(), copies()], [undefined, true, 1]);
    });

    for (const seen of ['file db.sqlite3', 'sqlite data'])
      it(`refuses a first deploy with "${seen}"`, async (test) => {
        const { add, release, deployAgain, copies } = await withImage(test, seen);
        await add();
        await release();
        await assert.rejects(deployAgain(), /The image has the database \/data\/d/);
        assert.equal(copies(), 0);
      });
  });

  it('names what a key may not do, and leaves nothing in the bucket', async (test) => {
    const { bucket, add, hasFolder } = await withNodes(test);
    for (const action of ['list', 'read', 'write', 'delete'] satisfies Action[]) {
      bucket.refusals = { [action]: s3Error(403, 'AccessDenied') };
      await assert.rejects(add(), new RegExp(`rejects the key when it is asked to ${action}\\.`));
      assert.deepEqual([bucket.objects.size, await hasFolder()], [0, false]);
    }
  });

  it('quotes the server, and blames the key only if it is the key', async (test) => {
    const { bucket, add } = await withNodes(test);
    for (const [answer, isKey, said] of [
      [s3Error(403, 'InvalidAccessKeyId', 'It is unknown.'), true, 'InvalidAccessKeyId It is unknown.'],
      [s3Error(403, 'SignatureDoesNotMatch'), true, 'SignatureDoesNotMatch'],
      [{ status: 401 }, true, 'HTTP 401'],
      [s3Error(403, 'RequestTimeTooSkewed'), false, 'RequestTimeTooSkewed'],
      [s3Error(403, 'QuotaExceeded'), false, 'QuotaExceeded'],
      [s3Error(403, 'AccessDenied', 'Storage cap exceeded'), false, 'AccessDenied Storage cap exceeded'],
      [s3Error(400, 'AuthorizationHeaderMalformed'), false, 'AuthorizationHeaderMalformed'],
      [s3Error(301, 'PermanentRedirect'), false, 'PermanentRedirect'],
      [s3Error(507, 'XMinioStorageFull'), false, 'XMinioStorageFull'],
      [{ status: 403, body: '<html>Forbidden</html>' }, false, 'HTTP 403'],
    ] as const) {
      bucket.refusals = { write: answer };
      const { message } = (await add().catch((error: unknown) => error)) as Error;
      assert.deepEqual([/\bkey\b/.test(message), message.endsWith(`"${said}".`)], [isKey, true], message);
    }
  });
});

describe('The files of a folder in a bucket', () => {
  async function withFiles(test: TestContext) {
    const shop = await withShop(test);
    await shop.edit({ folder: shop.folder });
    await shop.cluster.start();
    const list = async (name = '') =>
      (await shop.cluster.run((agent) => listFiles(agent, UNREAD_STREAM, { app, name, isListing: true }))).entries;
    return { ...shop, list, commands: shop.cluster.nodes[0].commands };
  }

  it('are listed in pages up to the limit, without the mount', async (test) => {
    const { bucket, list, commands } = await withFiles(test);
    bucket.put([PREFIX, ...numbered(7_000), ...numbered(3_000, `${PREFIX}d`).map((name) => `${name}/inner`)]);
    for (const hasNextMarker of [true, false]) {
      bucket.hasNextMarker = hasNextMarker;
      assert.equal((await list()).length, 10_000);
    }
    assert.deepEqual([bucket.requests.length, commands], [22, []]);
    bucket.put([`${PREFIX}one more`]);
    await assert.rejects(list(), /more than 10000 entries/);
  });

  it('keep odd names, and leave out those that no path reaches', async (test) => {
    const { bucket, list } = await withFiles(test);
    const folder = "it's (a) *~+ü &amp; <b>";
    const names = ['ö\r\n.txt', ' a&b ', 'both', 'both/x', 'sub/', '', '/x', './x', '../x'];
    bucket.put(names.map((name) => `${PREFIX}${folder}/${name}`));
    assert.deepEqual(await list(), [{ name: folder, kind: 'folder', bytes: 0, changedAt: 0 }]);
    assert.deepEqual(
      (await list(folder)).map(({ name, kind, bytes }) => `${name}:${kind}:${bytes}`),
      [' a&b :file:5', 'both:file:5', 'ö\r\n.txt:file:5', 'sub:folder:0'],
    );
  });

  it('are never reported as none if the bucket refuses, or has no such folder', async (test) => {
    const { bucket, list, commands } = await withFiles(test);
    await list('missing');
    assert.match(commands.join(), /^unshare .*\/files\/missing$/s);
    bucket.refusals = { list: s3Error(403, 'InvalidAccessKeyId') };
    await assert.rejects(list(), /a key that its bucket rejects/);
  });

  it("can't be changed during the pause after a restore", async (test) => {
    const { cluster, bucket, edit, list, commands } = await withFiles(test);
    bucket.put([`${PREFIX}a`]);
    await edit({ pause: PAUSE });
    const name = 'a';
    const paused = /belong to the old cluster.*End Pause/;
    await assert.rejects(
      cluster.run((agent) => writeFile(agent, UNREAD_STREAM, { app, name, bytes: 0 })),
      paused,
    );
    for (const change of [{ kind: 'makeFolder' }, { kind: 'remove' }, { kind: 'rename', to: 'b' }] as const)
      await assert.rejects(
        cluster.run((agent) => changeFile(agent, UNREAD_STREAM, { app, name, change })),
        paused,
      );
    assert.deepEqual([(await list()).length, commands], [1, []]);
  });

  it("are restored with the backups' key, also if that has changed", async (test) => {
    const { cluster, bucket } = await withFiles(test);
    const backups = { bucket: { ...bucket.key, accessKeyId: 'NEWER' } };
    const { apps } = await cluster.run(async () => describeCluster(Object.assign(await readState(), { backups })));
    assert.deepEqual(apps[0]?.folder, { path: '/data', storage: 'backups' });
  });
});

describe('A mounted folder', () => {
  async function withMounts(test: TestContext) {
    const shop = await withShop(test);
    const { cluster, bucket, folder } = shop;
    const rmdir = test.mock.method(fs.promises, 'rmdir', async () => undefined);
    syncBuiltinESMExports();
    test.after(() => (rmdir.mock.restore(), syncBuiltinESMExports()));
    bucket.put([PREFIX, ...numbered(1_001, `${PREFIX}images/`)]);
    await shop.edit({ folder });
    await cluster.start((agent, node) => {
      const link = `/run/deis-folders/${folder.id}`;
      node.files.set(link, '').set('/usr/bin/s3fs', '').set('/var/lib/deis/no-modes.so', '');
      node.files.set('/proc/self/mountinfo', `1 1 0:50 / ${link}.mount rw - fuse.s3fs s3fs rw`);
      node.report = {
        get folders() {
          return agent.folders;
        },
      };
      const keeper = new FolderKeeper(agent);
      repeat('shared folders', 2 * SECOND, () => keeper.run());
    });
    await cluster.pass(10);
    return { ...shop, problems: () => describeFolder(cluster.nodes[0].agent, folder).problems };
  }

  it('sends one request a minute from the whole cluster while it is idle, and finds SQLite beside many files', async (test) => {
    const { cluster, bucket, problems } = await withMounts(test);
    bucket.requests.length = 0;
    bucket.put([`${PREFIX}z.sqlite3`]);
    for (let minute = 1; minute <= 6; minute++) {
      await cluster.pass(62);
      assert.deepEqual([bucket.requests.length, problems()], [minute, [{ kind: 'sqlite', nodes: [] }]]);
    }
    bucket.objects.delete(`${PREFIX}z.sqlite3`);
    await cluster.until(() => problems().length === 0);
  });

  it('finds an SQLite database of any name by its first bytes', async (test) => {
    const { cluster, bucket, problems } = await withMounts(test);
    const key = `${PREFIX}ledger #1?.bin`;
    bucket.put([key], 8_192);
    bucket.heads.set(key, 'SQLite format 3\0');
    await cluster.pass(125);
    assert.deepEqual(problems(), [{ kind: 'sqlite', nodes: [] }]);
  });

  it('reads at most ten files a minute for that, and each only once', async (test) => {
    const { cluster, bucket, problems } = await withMounts(test);
    const countReads = () => bucket.requests.filter((action) => action === 'read').length;
    bucket.requests.length = 0;
    bucket.put(numbered(25), 8_192);
    await cluster.pass(62);
    assert.equal(countReads(), 10);
    await cluster.pass(300);
    assert.equal(countReads(), 25);
    assert.deepEqual(problems(), []);
  });

  for (const [code, kind] of [
    ['InvalidAccessKeyId', 'keyRejected'],
    ['AccountProblem', 'refused'],
  ] as const)
    it(`ends on all nodes within a minute and a half after ${code}`, async (test) => {
      const { cluster, bucket, problems } = await withMounts(test);
      bucket.refusals = { list: s3Error(403, code), read: s3Error(403, code) };
      await cluster.pass(90);
      assert.deepEqual(problems(), [{ kind, nodes: ['node-1', 'node-2', 'node-3'] }]);
      for (const { commands, log } of cluster.nodes)
        assert.ok(/umount/.test(commands.join()) && log.join().includes(code));
    });

  it("is not ready to be added while Docker can't say whether the path holds a database", async (test) => {
    const { cluster, folder, edit } = await withShop(test);
    const [node] = cluster.nodes;
    await edit({ change: { id: 'next', node: '', job: 'shared folder', folder: { ...folder, bucket: undefined } } });
    node.files.set('/proc/self/mountinfo', `1 1 0:50 / ${LOCAL_VOLUME} rw - ext4 /dev/a rw`);
    await cluster.start();
    const keeper = new FolderKeeper(node.agent);
    const isReady = async (): Promise<unknown> => {
      await cluster.run(() => keeper.run());
      await cluster.pass(1);
      await cluster.run(() => keeper.run());
      return node.agent.folders?.[0]?.isReady;
    };
    let isBroken = true;
    let lists = 0;
    // In each round the keeper lists the folders' users first, and the check then lists the app's processes.
    cluster.intercept(/^GET \/containers\/json/, (send) =>
      isBroken && ++lists % 2 === 0 ? refuse(500, 'no') : send(),
    );
    assert.equal(await isReady(), false);
    isBroken = false;
    await isReady();
    assert.equal(await isReady(), true);
  });

  it('stays if only the listing fails', async (test) => {
    const { cluster, bucket, problems } = await withMounts(test);
    bucket.refusals = { list: s3Error(503, 'SlowDown') };
    await cluster.pass(150);
    assert.deepEqual(problems(), []);
  });
});
