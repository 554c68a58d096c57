import assert from 'node:assert/strict';
import { mkdtemp } from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { createLessonOperations } from '../../../../src/core/lesson/lessonOperations';
import { StartOver, type StartOverParts } from '../../../../src/core/lesson/startOver';
import type { ClusterSpec } from '../../../../src/core/model/cluster/cluster';
import type { ClusterSnapshot } from '../../../../src/core/model/cluster/snapshot';
import { removeFolder } from '../../../integration/removeFolder';
import { PRACTICE_SPEC } from '../../../samples';
import { context } from '../../fakes/harness';

describe('A Start Over that was cancelled after the destroy', () => {
  let folder: string;
  let clusters: { id: string; spec: ClusterSpec }[];
  let startOver: StartOver;
  beforeEach(async () => {
    folder = await mkdtemp(path.join(os.tmpdir(), 'deis-start-over-'));
    clusters = [{ id: 'deis-a', spec: PRACTICE_SPEC }];
    const store = {
      all: () => clusters,
      open: (id: string) => Promise.resolve({ data: clusters.find((cluster) => cluster.id === id) }),
    };
    const parts = {
      deps: { storageFolder: folder },
      clusterStore: store,
      endFaults: () => Promise.resolve(),
      destroy: (id: string) => {
        clusters = clusters.filter((cluster) => cluster.id !== id);
        return Promise.resolve();
      },
      create: () => Promise.reject<ClusterSnapshot>(new Error('cancelled')),
    };
    startOver = new StartOver(parts as unknown as StartOverParts); // Only what it uses.
  });
  afterEach(() => removeFolder(folder));
  const createOther = (): unknown => clusters.push({ id: 'other-b', spec: { ...PRACTICE_SPEC, prefix: 'other' } });

  it('A cancelled Start Over is continued by the next one, although there was another practice cluster before', async () => {
    createOther();
    await assert.rejects(startOver.run('deis-a', context()), /cancelled/);

    assert.deepEqual(await startOver.unfinished(), PRACTICE_SPEC);
  });

  for (const provider of ['local', 'digitalocean'] as const) {
    it(`Start Over never destroys a cluster at the provider ${provider}, billed or not`, async () => {
      clusters = [{ id: 'mine-a', spec: { ...PRACTICE_SPEC, provider, platform: 'swarm' } }];

      await assert.rejects(startOver.run('mine-a', context()), /only replaces practice clusters/);

      assert.equal(clusters.length, 1);
      assert.equal(await startOver.unfinished(), undefined);
    });
  }

  it('A cancelled Start Over is forgotten when the user has created another practice cluster, which the next one replaces', async () => {
    await assert.rejects(startOver.run('deis-a', context()), /cancelled/);
    assert.deepEqual(await startOver.unfinished(), PRACTICE_SPEC);

    createOther();

    assert.equal(await startOver.unfinished(), undefined);
    clusters = [];
    assert.equal(await startOver.unfinished(), undefined);
  });
});

describe('Start Over with two open windows', () => {
  it('the steps of the last lesson end in the other window too, and its cluster does not count as destroyed', async () => {
    const folder = await mkdtemp(path.join(os.tmpdir(), 'deis-start-over-'));
    let clusters = [{ id: 'deis-a', spec: PRACTICE_SPEC }];
    const listeners = new Set<() => void>();
    const observer = {
      snapshots: () =>
        clusters.map(({ id }) => ({ id, provider: 'practice', state: 'creating', nodes: [], steps: [] })),
      onDidChange: (listener: () => void) => {
        listeners.add(listener);
        return { dispose: () => listeners.delete(listener) };
      },
    };
    const parts = {
      deps: { storageFolder: folder, observer },
      clusterStore: { all: () => clusters, open: () => Promise.resolve({ data: clusters[0] }) },
      changed: () => undefined,
      endFaults: () => Promise.resolve(),
      destroy: () => {
        clusters = [];
        listeners.forEach((listener) => listener());
        return Promise.resolve();
      },
      create: () => Promise.resolve({}),
    } as unknown as StartOverParts; // Only what it uses.
    const teacher = createLessonOperations(parts);
    const other = createLessonOperations(parts);
    try {
      other.reach('terminal');

      await teacher.startOver('deis-a', context());

      assert.deepEqual([...other.reached()], []);
    } finally {
      teacher.dispose();
      other.dispose();
      await removeFolder(folder);
    }
  });
});
