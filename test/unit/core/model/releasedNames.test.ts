import assert from 'node:assert/strict';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, it } from 'node:test';
import * as v from 'valibot';
import { QuorumFiles } from '../../../../src/core/quorum/quorumFiles';
import { newJournal } from '../../../../src/core/model/cluster/journal';
import { toPublicResult, toPublicSnapshot } from '../../../../src/core/model/cluster/publicSnapshot';
import { JournalFile, JournalFolder } from '../../../../src/core/steps/journalFile';
import { Cache } from '../../../../src/core/watch/cache';
import { NOTHING_SEEN } from '../../../../src/core/watch/observation';
import { SPEC } from '../../../samples';
import { FakeWorld } from '../../fakes/fakeWorld';
import { clusterOf } from '../quorum/cluster';

const ID = 'deis-abcde';

describe('Files keep the field names of released versions', () => {
  const empty = newJournal(ID, SPEC, { accountUuid: 'a', createdAt: 1 });
  const node = { name: 'deis-1', hostKeys: [] };
  let storage: string;
  let folder: JournalFolder;
  const read = async (file: string): Promise<unknown> => JSON.parse(await readFile(path.join(storage, file), 'utf8'));
  beforeEach(async () => {
    storage = await mkdtemp(path.join(os.tmpdir(), 'deis-names-'));
    folder = new JournalFolder(storage);
    await folder.make();
  });
  afterEach(() => rm(storage, { recursive: true, force: true }));

  it('in every part of the journal', async () => {
    const change = { verb: 'replace', node: 'deis-1' } as const;
    const file = new JournalFile(folder.fileOf(ID), empty);

    await file.change((journal) => {
      journal.nodes = [{ ...node, instanceId: 1 }];
      journal.nodeChange = { ...change, leaving: { instanceId: 2 }, arriving: { ...node, instanceId: 3 } };
      journal.reservedIpRequest = { instanceId: 4, at: 0, others: [] };
      journal.machinesRequestedAt = 5;
    });

    assert.deepEqual(await read(`clusters/${ID}.json`), {
      ...empty,
      nodes: [{ ...node, dropletId: 1 }],
      nodeChange: { ...change, leaving: { dropletId: 2 }, arriving: { ...node, dropletId: 3 } },
      reservedIpRequest: { dropletId: 4, at: 0, others: [] },
      dropletsRequestedAt: 5,
    });
    assert.deepEqual(await folder.read(ID), file.data);
  });

  it('in the error about a damaged journal', async () => {
    await writeFile(folder.fileOf(ID), JSON.stringify({ ...empty, nodes: [{ ...node, dropletId: 'one' }] }));

    await assert.rejects(folder.read(ID), /nodes\.0\.dropletId/);
  });

  it('in the last known state', async () => {
    const cache = new Cache(storage, new FakeWorld().log);
    const address = '192.0.2.1';
    const seen = { ...NOTHING_SEEN, reservedIp: { address, instanceId: 1 } };

    await cache.save(ID, seen, {});

    assert.deepEqual(await read(`${ID}.seen.json`), {
      version: 2,
      seen: { droplets: [], nodes: {}, members: [], isRemembered: true, reservedIp: { address, dropletId: 1 } },
    });
    assert.deepEqual(await cache.load(ID, { schema: v.never() }), seen);
  });

  it('in the quorum timeline', async () => {
    const files = new QuorumFiles(storage);
    const recordWith = <T>(id: T) => ({
      version: 1,
      comparedAt: 0,
      lines: [],
      scene: { members: 1, isHeld: true, units: {}, nodes: { 'deis-1': { ...id, condition: 'up' as const } } },
    });

    await files.write(ID, recordWith({ instanceId: 1 }));

    assert.deepEqual(await read(`quorum/${ID}.json`), recordWith({ dropletId: 1 }));
    assert.deepEqual(await files.read(ID), recordWith({ instanceId: 1 }));
  });
});

describe('Programs get the field names of released versions', () => {
  const cluster = clusterOf();
  const published = toPublicSnapshot(cluster);

  it('in a snapshot', () => {
    assert.deepEqual(
      published.nodes.map(({ dropletId }) => dropletId),
      [1, 2, 3, 4, 5],
    );
    assert.doesNotMatch(JSON.stringify(published), /"(instanceId|vote)"/);
  });

  it('at any depth of a result', () => {
    assert.deepEqual(toPublicResult({ runs: [{ after: cluster, node: cluster.nodes[0] }] }), {
      runs: [{ after: published, node: published.nodes[0] }],
    });
  });

  it('and other results are unchanged, even if they resemble a cluster', () => {
    const config = { software: 'a', nodes: 'b', units: 'c', missingUnits: 'd', instanceId: '1', vote: 'e' };

    for (const result of [config, published, new Date(0), null, undefined])
      assert.deepEqual(toPublicResult(result), result);
  });
});
