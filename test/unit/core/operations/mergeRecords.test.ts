import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { mergeRecords } from '../../../../src/core/operations/mergeRecords';
import { newJournal, type Journal } from '../../../../src/core/model/cluster/journal';
import { SPEC } from '../../../samples';

/** A finished cluster whose nodes have these droplets, in this order. */
function records(...droplets: number[]): Journal {
  const spec = { ...SPEC, instances: droplets.length };
  const journal = newJournal('deis-ab12c', spec, { accountUuid: 'a', createdAt: 1 });
  const nodes = droplets.map((instanceId, i) => ({
    name: `deis-${i + 1}`,
    instanceId,
    hostKeys: [`key of ${instanceId}`],
  }));
  return { ...journal, nodes, wasSetUp: true };
}

const merge = (here: Journal, file: Journal, ...living: number[]): Promise<Journal> =>
  mergeRecords(here, file, {
    exists: (id) => Promise.resolve(living.includes(id)),
    isHereComplete: () => Promise.resolve(true),
  });
const droplets = ({ nodes }: Journal): (number | undefined)[] => nodes.map(({ instanceId }) => instanceId);

describe('Merging the records of a cluster', () => {
  it('merged records include replaced and added nodes with their host keys', async () => {
    const merged = await merge(records(1, 2, 3), records(1, 12, 3, 14), 1, 12, 3, 14);

    assert.deepEqual([droplets(merged), merged.spec.instances], [[1, 12, 3, 14], 4]);
    assert.deepEqual(merged.nodes[1]?.hostKeys, ['key of 12']);
  });

  it('merged records omit a removed node, but keep every node whose droplet exists', async () => {
    assert.deepEqual(droplets(await merge(records(1, 2, 3, 4), records(1, 2, 3), 1, 2, 3)), [1, 2, 3]);

    await assert.rejects(merge(records(1, 2, 3, 4), records(1, 2, 3), 1, 2, 3, 4), /older .*deis-4 \(droplet 4\)/);
  });

  it('a file that names a node which was removed here is refused, unless etcd has a member that only the file names', async () => {
    const here = records(1, 2, 3);
    const file = records(1, 2, 3, 4);

    await assert.rejects(merge(here, file, 1, 2, 3), /file is older .*: deis-4 \(droplet 4\) no longer exists/);

    const evidence = {
      exists: (id: number) => Promise.resolve(id !== 4),
      isHereComplete: () => Promise.resolve(false),
    };
    assert.deepEqual(droplets(await mergeRecords(here, file, evidence)), [1, 2, 3, 4]);
  });

  it('merged records keep the DNS records that this computer has created', async () => {
    const record = { zone: 'example.com', type: 'A', name: 'example.com', data: '192.0.2.1', id: 1 };
    const here = { ...records(1, 2, 3), spec: { ...SPEC, instances: 3, dnsZone: 'example.com' }, dnsRecords: [record] };

    const merged = await merge(here, records(1, 2, 3), 1, 2, 3);

    assert.deepEqual([merged.spec.dnsZone, merged.dnsRecords], ['example.com', [record]]);
  });

  it('records are combined if each computer has replaced another node', async () => {
    assert.deepEqual(droplets(await merge(records(1, 12, 3), records(1, 2, 13), 1, 12, 13)), [1, 12, 13]);
  });

  it('a merge is refused if both records have an existing droplet for the same node', async () => {
    await assert.rejects(
      merge(records(1, 2, 3), records(1, 12, 3), 1, 2, 3, 12),
      /deis-2 \(droplet 2\) is missing from the file/,
    );
  });

  it('merged records keep the old droplet of an unfinished replacement', async () => {
    const nodeChange = { verb: 'replace' as const, node: 'deis-2', leaving: { instanceId: 2 } };

    await assert.rejects(merge({ ...records(1, 12, 3), nodeChange }, records(1, 13, 3), 1, 2, 3, 13), /droplet 2/);
  });

  it('merged records keep learned host keys if the file is from before the first login', async () => {
    const file = records(1, 2, 3);
    const early = { ...file, nodes: file.nodes.map((node) => ({ ...node, hostKeys: [] })) };

    assert.deepEqual((await merge(file, early)).nodes, file.nodes);
  });

  it('a merge refuses an older setup, a cluster that is being destroyed and another cluster of the same name', async () => {
    const { wasSetUp, ...unfinished } = records(1, 2, 3);
    assert.equal(wasSetUp, true);
    await assert.rejects(merge(records(1, 2, 3), unfinished), /the setup has made progress since the export/);
    await assert.rejects(merge({ ...records(1), isDestroying: true }, records(1)), /partly deleted/);
    await assert.rejects(merge(records(1), { ...records(1), createdAt: 2 }), /another cluster/);
  });
});
