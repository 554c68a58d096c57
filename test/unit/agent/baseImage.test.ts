import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { describe, it, type TestContext } from 'node:test';
import { ROOM } from '../../../src/agent/limits/databaseRoom';
import { BaseMover } from '../../../src/agent/apps/deploys/baseMover';
import { checkRoomBesideBase } from '../../../src/agent/apps/deploys/distribute';
import { createAppRecord, readApp, removeAppRecord, updateApp } from '../../../src/agent/cluster/appRecord';
import { baseFinder, downloadedFile } from '../../../src/agent/deploy/baseImage';
import { imageName, tagOf } from '../../../src/agent/deploy/registry';
import { repeat, SECOND } from '../../../src/agent/system/timing';
import { FakeCluster, type FakeNode } from './fakes/fakeCluster';

const MB = 2 ** 20;
const digestOf = (text: string): string => `sha256:${createHash('sha256').update(text).digest('hex')}`;

describe("The base in a build's output", () => {
  const digest = digestOf('');
  const find = (dockerfile: string, ...labels: string[]): string[] =>
    labels.filter((label) => baseFinder(dockerfile)(`#4 [${label}] FROM docker.io/library/a:1@${digest}`) === digest);

  it('is that of the only stage', () => {
    assert.deepEqual(find('ARG V\nFROM a:$V', '1/3', ' 1/12'), ['1/3', ' 1/12']);
  });

  it("is not the compiler's image, which no other node needs", () => {
    assert.deepEqual(find('FROM golang AS build\nFROM alpine', 'build 1/4', 'stage-1 1/2'), ['stage-1 1/2']);
    assert.deepEqual(find('FROM golang AS build\nFROM scratch', 'build 1/4'), []);
  });

  it('may have the name of any stage that shares it', () => {
    const dockerfile = 'FROM a AS Build\nFROM a AS base\nFROM b AS tools\nFROM base AS run\nFROM run';
    assert.deepEqual(find(dockerfile, 'build  1/10', 'base 1/2', 'tools 1/2'), ['build  1/10', 'base 1/2']);
  });

  it('is not taken from what a step prints', () => {
    assert.equal(baseFinder('FROM a')(`#5 0.1 #4 [1/3] FROM a@${digest}`), undefined);
  });
});

describe('The base image of a running build', () => {
  const files = new Map<string, string>();
  function blobOf(content: unknown, size = 100) {
    const text = JSON.stringify(content);
    files.set(digestOf(text), text);
    return { digest: digestOf(text), size };
  }
  const config = blobOf('config');
  const layers = [blobOf('debian', 100 * MB), blobOf('python', 200 * MB)];
  const manifestOf = (mediaType: string) => blobOf({ config, layers: layers.map((one) => ({ ...one, mediaType })) });
  const manifest = manifestOf('application/vnd.oci.image.layer.v1.tar+gzip');
  const uncompressed = manifestOf('application/vnd.oci.image.layer.v1.tar');
  const index = blobOf({
    manifests: [
      { ...blobOf('not downloaded'), platform: { os: 'linux', architecture: 's390x' } },
      ...['amd64', 'arm64'].map((architecture) => ({ ...manifest, platform: { os: 'linux', architecture } })),
    ],
  });
  const TAG = tagOf(config.digest);

  /** The first node builds, and has downloaded all but the layers. */
  async function startBuild(test: TestContext, { digest } = index) {
    const cluster = new FakeCluster(test);
    const [builder] = cluster.nodes;
    const download = (...blobs: { digest: string }[]): void => {
      for (const blob of blobs) builder.files.set(downloadedFile(blob.digest), files.get(blob.digest) ?? '');
    };
    await cluster.run(() => createAppRecord('shop'));
    const old = await cluster.run(() => updateApp('shop', (app) => ({ ...app, builtOn: builder.address })));
    await cluster.start(({ images }) => {
      repeat('images', 2 * SECOND, () => images.sync());
      repeat('unpacking', 5 * SECOND, () => images.unpack(), images.copies);
    });
    const cancel = new AbortController();
    const mover = new BaseMover(builder.agent, { old, edit: (edit) => updateApp('shop', edit) }, cancel.signal);
    download(index, manifest, uncompressed, config);
    cluster.on(builder, () => mover.start(digest));
    await cluster.pass(1);
    const finish = () => cluster.run(() => mover.finish());
    /** What each node has of the base, once all have had time to follow. */
    async function copies(): Promise<string[]> {
      await cluster.pass(10);
      return cluster.nodes.map(copyOn);
    }
    return { cluster, builder, download, cancel, finish, copies };
  }

  function copyOn({ registry, docker }: FakeNode): string {
    if (docker.images.some(({ Id }) => Id === imageName(TAG))) return 'unpacked';
    return registry.tags.has(TAG) ? 'stored' : 'none';
  }

  it('is unpacked on the other nodes before the build ends, and synced to their disks', async (test) => {
    const { cluster, download, copies } = await startBuild(test);
    const [, { commands, registry }] = cluster.nodes;
    commands.length = 0;
    download(...layers);
    assert.deepEqual(await copies(), ['stored', 'unpacked', 'unpacked']);
    assert.deepEqual([...registry.blobs.values()], ['"config"', '"debian"', '"python"']);
    assert.match(commands.join(), /^sync /);
  });

  it('is stored although Docker deletes a layer first', async (test) => {
    const { cluster, builder, download, copies } = await startBuild(test);
    for (const layer of layers) {
      download(layer);
      await cluster.pass(0.5);
      builder.files.delete(downloadedFile(layer.digest));
    }
    assert.deepEqual(await copies(), ['stored', 'unpacked', 'unpacked']);
  });

  it('does not hold up other images while it is being downloaded', async (test) => {
    const { cluster } = await startBuild(test);
    const nothing = () => Promise.resolve();
    await cluster.run(({ images }) => images.receive('other', nothing, nothing, new AbortController().signal));
  });

  it('is left to the push if the build has not downloaded all of it', async (test) => {
    const { download, finish, copies } = await startBuild(test);
    download(...layers.slice(0, 1));
    assert.equal(await finish(), undefined);
    assert.deepEqual(await copies(), ['none', 'none', 'none']);
  });

  for (const [when, blob] of [
    ['its layers are not compressed', uncompressed],
    ['Docker keeps its downloads elsewhere', { digest: digestOf('elsewhere'), size: 1 }],
  ] as const)
    it(`is left to the push if ${when}`, async (test) => {
      const { download, finish, copies } = await startBuild(test, blob);
      download(...layers);
      assert.equal(await finish(), undefined);
      assert.deepEqual(await copies(), ['none', 'none', 'none']);
    });

  it('is not stored after a cancel', async (test) => {
    const { download, cancel, finish, copies } = await startBuild(test);
    cancel.abort();
    download(...layers);
    assert.equal(await finish(), undefined);
    assert.deepEqual(await copies(), ['none', 'none', 'none']);
  });

  it('stays after a build without a release, until the app is destroyed', async (test) => {
    const { cluster, download, finish, copies } = await startBuild(test);
    download(...layers);
    await finish();
    await cluster.pass(600);
    assert.deepEqual(await copies(), ['stored', 'unpacked', 'unpacked']);
    await cluster.run(() => removeAppRecord('shop'));
    await cluster.pass(40);
    assert.deepEqual(await copies(), ['none', 'none', 'none']);
  });

  it('is no missing image if the only node that has it dies', async (test) => {
    const { cluster, builder, download } = await startBuild(test);
    download(...layers);
    await cluster.until(() => builder.agent.images.stored.has(TAG));
    builder.isOn = false;
    await cluster.pass(30);
    const [, other] = cluster.nodes;
    assert.equal((await cluster.run(() => readApp('shop'), other)).base, TAG);
    assert.deepEqual([copyOn(other), other.agent.images.missing, other.agent.images.problem], ['none', 0, undefined]);
  });

  it('takes no room on a node that has little, and gives way when a disk fills', async (test) => {
    const { cluster, download, copies } = await startBuild(test);
    const [, second, third] = cluster.nodes;
    second.freeBytes = 5_000 * MB;
    download(...layers);
    assert.deepEqual(await copies(), ['stored', 'none', 'unpacked']);
    assert.equal(await cluster.run(({ images }) => images.isFull(), second), false);
    third.freeBytes = ROOM.warning;
    assert.deepEqual(await copies(), ['stored', 'none', 'none']);
  });

  it('gives way when a second copy of the databases would not fit', async (test) => {
    const { builder, download, copies } = await startBuild(test);
    download(...layers);
    await copies();
    const sizes = { shop: 5_000 * MB };
    builder.report.database = {
      primary: { timeline: 1, standbys: [], awaited: 0, connections: 0, isReadOnly: false, sizes },
    };
    assert.deepEqual(await copies(), ['none', 'none', 'none']);
  });

  it("gives way to a release's image that does not fit", async (test) => {
    const { cluster, builder, download, copies } = await startBuild(test);
    download(...layers);
    await copies();
    const large = JSON.stringify({ config, layers: [blobOf('large', 3_000 * MB)] });
    builder.registry.blobs.set(blobOf('large').digest, '"large"');
    await builder.registry.answer(
      { line: 'PUT /v2/apps/manifests/large', query: new URLSearchParams(), body: null },
      large,
    );
    await cluster.release('blog', { tag: 'large' });
    assert.deepEqual(await copies(), ['stored', 'none', 'none']);
  });

  it('counts once in the check for room, and in full on nodes that lack it, such as those with an old agent', async (test) => {
    const { cluster, download, finish } = await startBuild(test);
    download(...layers);
    const base = await finish();
    for (const node of cluster.nodes) node.freeBytes = 1_400 * MB;
    await cluster.pass(3);
    const check = () => cluster.run((agent) => checkRoomBesideBase(agent, 1_000 * MB, base));
    await assert.rejects(check(), /node-2: 1\.37 GB free, 1\.95 GB needed/);
    cluster.nodes[1].progress = { tags: [TAG] };
    await check();
  });
});
