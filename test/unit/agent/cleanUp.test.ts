import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { removeAbandonedCommands } from '../../../src/agent/apps/containers/oneOff';
import { updateApp } from '../../../src/agent/cluster/appRecord';
import { removeUnusedReleases, storeRelease } from '../../../src/agent/cluster/releaseRecord';
import { createRecord } from '../../../src/agent/cluster/recordStore';
import { removeOldRuns } from '../../../src/agent/jobs/container';
import { newRecord } from '../../../src/agent/jobs/decisions';
import { LABEL } from '../../../src/agent/docker/containers';
import { Builder } from '../../../src/agent/deploy/builder';
import { imageName } from '../../../src/agent/deploy/registry';
import { FakeCluster } from './fakes/fakeCluster';
import { KernelLimits } from '../../../src/agent/limits/kernelLimits';

const lockShop = (cluster: FakeCluster) =>
  cluster.run(() => updateApp('shop', (app) => ({ ...app, change: { id: 'next', node: '', job: '', tag: 'next' } })));

describe('The clean-up of images', () => {
  const ALL = ['current', 'next', 'previous', 'unused'];

  /** The node has last read the records before a deploy stored the image `next`. */
  async function withImages(test: TestContext) {
    const cluster = new FakeCluster(test);
    const [node] = cluster.nodes;
    for (const tag of ['previous', 'current']) await cluster.release('shop', { tag });
    await cluster.start();
    await lockShop(cluster);
    for (const tag of ALL) {
      node.registry.tags.add(tag);
      node.docker.addImage(imageName(tag));
    }
    /** Resolves with the images that are left in Docker. */
    async function cleanUp(): Promise<string[]> {
      await cluster.run(({ images }) => images.sync().then(() => images.unpack()));
      return node.docker.images.map(({ Id }) => Id.replace(imageName(''), ''));
    }
    return { cluster, node, cleanUp };
  }

  it('keeps what runs, what a rollback needs and what a deploy has just stored', async (test) => {
    const { node, cleanUp } = await withImages(test);
    node.docker.addImage('postgres:17');
    assert.deepEqual(await cleanUp(), ['current', 'next', 'previous', 'postgres:17']);
    assert.deepEqual([...node.registry.tags], ['current', 'next', 'previous']);
    assert.match(node.commands.join(), /garbage-collect/);
  });

  it('unpacks the current image, and that of a deploy before its processes start', async (test) => {
    const { node, cleanUp } = await withImages(test);
    node.docker.images = [];
    assert.deepEqual(await cleanUp(), ['current', 'next']);
  });

  it("unpacks an app's first image ahead if the app has a database, because its first process starts alone", async (test) => {
    const { cluster, node, cleanUp } = await withImages(test);
    await cluster.run(() => updateApp('shop', (app) => ({ ...app, releases: [], database: {} })));
    node.docker.images = [];
    assert.deepEqual(await cleanUp(), ['next']);
  });

  it('syncs the disk once the images are unpacked, and not again while they stay the same', async (test) => {
    const { cluster, node, cleanUp } = await withImages(test);
    await cluster.pass(3);
    await cleanUp();
    await cluster.pass(301);
    await cleanUp();
    assert.deepEqual(
      node.commands.filter((command) => command.startsWith('sync')),
      ['sync --file-system /var/lib/docker'],
    );
  });

  it('goes on while an image is being unpacked', async (test) => {
    const { cluster, node } = await withImages(test);
    await cluster.pass(3);
    node.docker.images = [];
    cluster.intercept(/^POST \/images\/create/, () => new Promise(() => undefined));
    await cluster.run(({ images }) => images.sync());
    cluster.on(node, ({ images }) => void images.unpack());
    await cluster.run(() => updateApp('shop', (app) => ({ ...app, change: undefined })));
    for (const seconds of [3, 30]) {
      await cluster.pass(seconds);
      await cluster.run(({ images }) => images.sync());
    }
    assert.deepEqual([...node.registry.tags], ['current', 'previous']);
  });

  /** Gives the seconds until the node has removed the image of a change that has failed. */
  async function removalAfter(test: TestContext, freeBytes: number, between?: (cluster: FakeCluster) => unknown) {
    const { cluster, node, cleanUp } = await withImages(test);
    await cluster.pass(3);
    await cleanUp();
    node.freeBytes = freeBytes;
    await cluster.run(() => updateApp('shop', (app) => ({ ...app, change: undefined })));
    let seconds = 0;
    for (; seconds < 400 && node.registry.tags.has('next'); seconds += 15) {
      await between?.(cluster);
      await cluster.pass(15);
      await cleanUp();
    }
    return seconds;
  }

  it('waits until the deploys have been over for half a minute', async (test) => {
    assert.equal(await removalAfter(test, 9e9), 45);
  });

  it('does not wait on a disk with little room', async (test) => {
    assert.equal(await removalAfter(test, 2e9), 15);
  });

  it('waits for five minutes at most', async (test) => {
    let count = 0;
    const deployAnother = (cluster: FakeCluster) => {
      cluster.nodes[0].registry.tags.add(`other${++count}`);
      return cluster.release('blog', { tag: `other${count}` });
    };
    assert.equal(await removalAfter(test, 9e9, deployAnother), 300);
  });

  it('syncs the disk for each new image, and unpacks a lost one again', async (test) => {
    const { cluster, node, cleanUp } = await withImages(test);
    const syncs = () => node.commands.filter((command) => command.startsWith('sync')).length;
    await cluster.pass(3);
    await cleanUp();
    node.registry.tags.add('blog');
    node.docker.addImage(imageName('blog'));
    await cluster.release('blog', { tag: 'blog' });
    await cluster.pass(3);
    await cleanUp();
    assert.equal(syncs(), 2);
    node.docker.images = [];
    await cluster.pass(30);
    assert.deepEqual([(await cleanUp()).sort(), syncs()], [['blog', 'current', 'next'], 3]);
  });

  it('tries again to unpack once the disk has room', async (test) => {
    const { cluster, node, cleanUp } = await withImages(test);
    await cluster.pass(3);
    node.docker.images = [];
    node.freeBytes = 1e6;
    await assert.rejects(cleanUp(), /disk is full/);
    node.freeBytes = 1e9;
    assert.deepEqual(await cleanUp(), ['current', 'next']);
  });

  it('removes nothing while a record is unreadable', async (test) => {
    const { cluster, node, cleanUp } = await withImages(test);
    cluster.makeUnreadable('deis.app.shop');
    assert.deepEqual([await cleanUp(), [...node.registry.tags]], [ALL, ALL]);
  });

  it('removes nothing on a leader that has lost its majority, whose records may be old', async (test) => {
    const { cluster, node, cleanUp } = await withImages(test);
    cluster.cutOff = [(cluster.formerLeader = node)];
    await cluster.pass(3);
    assert.deepEqual([await cleanUp(), [...node.registry.tags]], [ALL, ALL]);
  });

  it("keeps the owner's untagged images on a server, and removes an image only after its last container", async (test) => {
    const { cluster, node, cleanUp } = await withImages(test);
    node.files.set('/var/lib/deis-server', '');
    node.docker.addImage('untagged', []);
    node.docker.addContainer({ Image: imageName('unused') });
    assert.deepEqual(await cleanUp(), [...ALL, 'untagged']);
    node.docker.containers = [];
    await cluster.pass(3);
    await cleanUp();
    await cluster.pass(30);
    assert.deepEqual(await cleanUp(), ['current', 'next', 'previous', 'untagged']);
  });
});

describe('The clean-up of releases', () => {
  async function withReleases(test: TestContext) {
    const cluster = new FakeCluster(test);
    await cluster.release('shop', { tag: 'previous' });
    const { releases } = await cluster.release('shop');
    await cluster.run(() => storeRelease('shop', 'failed', { config: {} }));
    async function cleanUp(): Promise<string[]> {
      await cluster.run(() => removeUnusedReleases());
      return cluster.swarm.configs.names.flatMap((name) => /^deis\.release\.(.*)/.exec(name)?.[1] ?? []);
    }
    return { cluster, cleanUp, kept: releases.map(({ id }) => id) };
  }

  it('keeps those for a rollback, and one that a deploy stores meanwhile', async (test) => {
    const { cluster, cleanUp, kept } = await withReleases(test);
    await lockShop(cluster);
    await cluster.run(() => storeRelease('shop', 'next', { config: {} }));
    await cluster.release('blog').then(({ releases }) => kept.push(...releases.map(({ id }) => id)));
    cluster.interceptOnce(/^GET \/configs$/, async (send) => {
      const reply = send();
      await updateApp('blog', (app) => ({ ...app, change: { id: 'later', node: '', job: '' } }));
      await storeRelease('blog', 'later', { config: {} });
      return reply;
    });
    assert.deepEqual(await cleanUp(), [...kept, 'later', 'next'].sort());
  });

  it('removes nothing while a record is unreadable', async (test) => {
    const { cluster, cleanUp, kept } = await withReleases(test);
    cluster.makeUnreadable('deis.app.shop');
    assert.deepEqual(await cleanUp(), [...kept, 'failed'].sort());
  });
});

describe('The clean-up of containers', () => {
  it("removes a command whose owner has ended, but no process of an app and none of the server's owner", async (test) => {
    const cluster = new FakeCluster(test);
    const [{ docker, files }] = cluster.nodes;
    files.set('/proc/1', '');
    docker.addContainer({ Name: 'awaited', Labels: { [LABEL.owner]: '1' }, Created: 0 });
    docker.addContainer({ Name: 'about to start', Labels: { [LABEL.owner]: '1' }, State: 'created' });
    docker.addContainer({ Name: 'abandoned', Labels: { [LABEL.owner]: '2' } });
    docker.addContainer({ Name: 'before a reboot', Labels: { [LABEL.owner]: '1' }, Created: 0, State: 'exited' });
    docker.addContainer({ Name: 'web', Labels: { [LABEL.app]: 'shop' } });
    docker.addContainer({ Name: 'own', Created: 0, State: 'exited' });
    await cluster.run(removeAbandonedCommands);
    assert.deepEqual(
      docker.containers.map(({ Name }) => Name),
      ['awaited', 'about to start', 'web', 'own'],
    );
  });

  it('removes the command of a destroyed app', async (test) => {
    const cluster = new FakeCluster(test);
    const [{ docker, files }] = cluster.nodes;
    await cluster.release('shop');
    files.set('/proc/1', '');
    for (const app of ['shop', 'destroyed', ''])
      docker.addContainer({ Name: `of ${app}`, Labels: { [LABEL.owner]: '1', [LABEL.app]: app } });
    await cluster.run(removeAbandonedCommands);
    assert.deepEqual(
      docker.containers.flatMap(({ Name }) => (Name.startsWith('of ') ? Name : [])),
      ['of shop', 'of '],
    );
  });

  it('keeps the logs of the last three runs of a job, and a run that is being prepared', async (test) => {
    const cluster = new FakeCluster(test);
    const [{ docker }] = cluster.nodes;
    await cluster.run(() =>
      createRecord('mail', newRecord('mail', 'shop', { time: 0, schedules: [], recoveredAt: 0 })),
    );
    await cluster.start();
    const add = (Name: string, job: string, State: 'created' | 'exited', age: number) =>
      docker.addContainer({
        Name,
        State,
        Created: Date.now() / 1000 - age,
        Labels: { [LABEL.job]: job, [LABEL.run]: Name },
      });
    for (const age of [4, 3, 2, 1]) add(`run ${age}`, 'mail', 'exited', age);
    add('never started', 'mail', 'created', 0);
    add('of a removed job', 'other', 'exited', 0);
    add('prepared', 'new', 'created', 0);
    docker.addContainer({ Name: 'own', Created: 0, State: 'exited' });
    await cluster.run(({ view }) => removeOldRuns(view, new Set(['prepared'])));
    assert.deepEqual(
      docker.containers.map(({ Name }) => Name),
      ['run 3', 'run 2', 'run 1', 'never started', 'prepared', 'own'],
    );
  });
});

describe('The build cache', () => {
  for (const [when, files, prunes] of [
    ['is cleared once after a crash in the middle of a build', ['/var/lib/deis/builds/a/Dockerfile'], 1],
    ['stays after any other start of the agent', [], 0],
  ] as const)
    it(when, async (test) => {
      const cluster = new FakeCluster(test);
      for (const file of files) cluster.nodes[0].files.set(file, '');
      let count = 0;
      cluster.intercept(/^POST \/build\/prune/, () => ++count);
      await cluster.run(() => new Builder(new KernelLimits()).start(() => false));
      await cluster.pass(130);
      assert.equal(count, prunes);
    });
});
