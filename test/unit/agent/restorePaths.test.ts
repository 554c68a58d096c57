import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { createApp, destroyApp } from '../../../src/agent/apps/appCalls';
import { changeApp } from '../../../src/agent/apps/changes/change';
import { parseContents } from '../../../src/agent/backups/contents';
import { describeCluster } from '../../../src/agent/backups/saveApps';
import { createAppRecord, readApp, settingsOf } from '../../../src/agent/cluster/appRecord';
import { readState, type State } from '../../../src/agent/cluster/state';
import { claimWithPaths, savedAppOf } from '../../../src/agent/restore/cluster/beginApp';
import { describeApp } from '../../../src/agent/restore/cluster/findApps';
import { withConfiguration } from '../../../src/agent/restore/cluster/finishApp';
import { stickyModeOf } from '../../../src/core/model/apps/appSettings';
import { VERSION } from '../../../src/protocol';
import { FakeCluster, UNREAD_STREAM } from './fakes/fakeCluster';

const { signal } = UNREAD_STREAM;
const paths = [
  { prefix: '/api', app: 'api' },
  { prefix: '/v2', app: 'api', strip: true as const },
];

/** Takes a backup of an older app with a path to a new one, and destroys both. */
async function loseSite(test: TestContext) {
  const cluster = new FakeCluster(test);
  for (const node of cluster.nodes) {
    node.progress = { tags: [], routed: { hosts: [], ids: [] } };
    node.report = { agentVersion: VERSION };
  }
  await cluster.start();
  await cluster.pass(5);
  const create = (name: string) => cluster.run((agent) => createApp(agent, name, signal));
  const destroy = (name: string) => cluster.run((agent) => destroyApp(agent, name, signal));
  await create('api');
  await cluster.run(() => createAppRecord('shop', { settings: { paths } }));
  const before = await cluster.run(() => readState());
  const contents = parseContents(JSON.stringify(await cluster.run(() => describeCluster(before))));
  const backup = { id: 'aaaaaaaa', cluster: 'old', takenAt: cluster.on(cluster.nodes[0], () => Date.now()) };
  for (const name of ['shop', 'api']) await destroy(name);
  await cluster.pass(5);

  const find = (state: State, name: string) =>
    describeApp(state, contents, savedAppOf(contents, name), { backup, dumps: [], isNewest: true });
  const restore = (name: string) =>
    cluster.run(async (agent) => {
      const state = await readState();
      const app = savedAppOf(contents, name);
      await claimWithPaths(agent, { state, contents, app, backup }, signal);
      await changeApp(agent, UNREAD_STREAM, { app: name, what: 'restore' }, (change) =>
        withConfiguration(state, change, app),
      );
      return find(state, name);
    });
  const settings = async (name = 'shop') => settingsOf(await cluster.run(() => readApp(name)));
  return { before, backup, create, destroy, find, restore, settings };
}

describe('A site of two apps in a backup', () => {
  for (const [first, second] of [
    ['api', 'shop'],
    ['shop', 'api'],
  ] as const) {
    it(`gets its path back if ${first} is restored first`, async (test) => {
      const { restore, settings } = await loseSite(test);
      assert.deepEqual((await restore(first)).partners, [second]);
      await restore(second);
      assert.deepEqual((await settings()).paths, paths);
    });

    it(`gets no path if the cluster has another app named ${first}`, async (test) => {
      const { create, restore, settings } = await loseSite(test);
      await create(first);
      assert.match((await restore(second)).notes.join(), new RegExp(`does not send /api to api, because ${first} is`));
      assert.deepEqual((await settings()).paths, []);
    });
  }

  it('gets its path back if only the API is destroyed and restored', async (test) => {
    const { destroy, restore, settings } = await loseSite(test);
    for (const name of ['api', 'shop']) await restore(name);
    await destroy('api');
    await restore('api');
    assert.deepEqual((await settings()).paths, paths);
  });

  it("tells its own cluster's app from one that was created after the backup", async (test) => {
    const { before, backup, find } = await loseSite(test);
    const own = { ...before, backups: { cluster: backup.cluster } } as State;
    assert.deepEqual(find(own, 'api').notes, []);
    const apps = own.apps.map((app) => ({ ...app, createdAt: backup.takenAt + 1 }));
    assert.match(find({ ...own, apps }, 'api').notes.join(), /shop is another app/);
  });

  it('keeps the sticky sessions of each app as they were', async (test) => {
    const { restore, settings } = await loseSite(test);
    for (const name of ['api', 'shop']) await restore(name);
    assert.equal(stickyModeOf(await settings('shop')), 'off');
    assert.equal(stickyModeOf(await settings('api')), 'automatic');
  });
});
