import assert from 'node:assert/strict';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { onMessage } from '../../../onMessage';
import { context, Harness, OWN_KEY } from '../../fakes/harness';
import { SPEC } from '../../../samples';

const BARE = { ...SPEC, installPlatform: false, openPorts: false };

describe('Two windows with the same storage folder', () => {
  let harness: Harness;
  beforeEach(async () => (harness = await Harness.create()));
  afterEach(() => harness.dispose());

  it('a cluster has the name of its plan in every window, and one of an earlier version or a later namesake its id', async () => {
    const { operator } = await harness.open();
    const { id } = await operator.clusters.create(BARE, context(), OWN_KEY);
    const journal = JSON.parse(await readFile(harness.fileOf(id), 'utf8')) as { createdAt: number };
    const later = { ...journal, id: 'deis-aaaaa', createdAt: journal.createdAt + 1 };
    await writeFile(harness.fileOf(later.id), JSON.stringify(later));
    const old = { ...journal, id: 'deis-bbbbb', createdAt: journal.createdAt - 1, name: undefined };
    await writeFile(harness.fileOf(old.id), JSON.stringify(old));

    const second = await harness.open();

    const names = second.operator.snapshots().map((cluster) => [cluster.id, cluster.name]);
    assert.deepEqual(Object.fromEntries(names), { [id]: 'deis', [later.id]: later.id, [old.id]: old.id });
  });

  it('two windows show the same clusters, progress and deletions', async () => {
    const [first, second] = await Promise.all([harness.open(), harness.open()]);
    let seen: Promise<void> | undefined;
    const activities = new Set<string | undefined>();
    second.observer.onTrack = ({ activity }) => void activities.add(activity);
    const { etcd } = harness.world.platform.clients;
    const listMembers = etcd.listMembers.bind(etcd);
    etcd.listMembers = async (...args) => {
      if (first.observer.ran.at(-1) === 'etcd') await (seen ??= second.operator.refresh());
      return await listMembers(...args);
    };

    const { id } = await first.operator.clusters.create(BARE, context(), OWN_KEY);

    assert.ok(activities.has('creating'));
    assert.ok(second.observer.ran.includes('etcd'));
    await second.operator.refresh();
    assert.equal(second.observer.clusters.get(id)?.activity, undefined);
    await first.operator.clusters.destroy(id, context());
    await second.operator.refresh();
    assert.deepEqual([...second.observer.clusters.keys()], []);
  });

  it('a damaged cluster disappears from a window when its file is deleted', async () => {
    const { operator } = await harness.open();
    const { id } = await operator.clusters.create(BARE, context(), OWN_KEY);
    await writeFile(harness.fileOf(id), 'no JSON');
    await operator.refresh();
    assert.match(operator.snapshots()[0]?.problem ?? '', /damaged/);

    await rm(harness.fileOf(id));
    await operator.refresh();

    assert.deepEqual(operator.snapshots(), []);
  });

  it('a window notices changes of another one without a refresh', async () => {
    const [first, second] = await Promise.all([harness.open(), harness.open()]);
    const noticed = new Promise<void>((resolve) => {
      second.observer.onTrack = () => resolve();
    });

    await first.operator.clusters.create(BARE, context(), OWN_KEY);

    await noticed;
    [first, second].forEach(({ operator }) => operator.dispose());
  });
});

describe('Closing a window', () => {
  it('a closed window stops its operation, and another window can continue it', async () => {
    const harness = await Harness.create();
    const first = await harness.open();
    const report = onMessage((message) => {
      if (message.startsWith('Wait for etcd')) {
        first.operator.dispose();
      }
    });

    await assert.rejects(first.operator.clusters.create(BARE, { ...context(), report }, OWN_KEY), {
      name: 'AbortError',
    });

    const second = await harness.open();
    const [cluster] = second.operator.snapshots();
    assert.ok(cluster?.steps.some(({ state }) => state === 'pending'));
    const whole = await second.operator.clusters.resume(cluster?.id ?? '', context());
    assert.ok(whole.steps.every(({ state }) => state === 'done'));
    assert.equal(harness.world.cloud.count('createMachines'), 1);
    second.operator.dispose();
    await harness.dispose();
  });
});
