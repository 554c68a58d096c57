import assert from 'node:assert/strict';
import { after, describe, it } from 'node:test';
import type { ClusterSnapshot } from '../../../src/core/model/snapshot';
import { onMessage } from '../../onMessage';
import { context, slowDownBeforeStart } from '../core/window';
import { failure, fails, NOTHING, one, World } from './world';
import { PRACTICE_SPEC } from '../../samples';
import { SUITE_LIMIT } from '../../suiteLimit';

describe('nodes that fail under a cluster', SUITE_LIMIT, () => {
  const world = new World();
  after(() => world.dispose());
  let cluster: ClusterSnapshot | undefined;

  it("a power-off during the start is reported with the node's name, and the start continues when the node is on", async () => {
    const operator = await world.open();
    let off: Promise<unknown> | undefined;
    const report = onMessage((message) => {
      slowDownBeforeStart(operator, message);
      if (off === undefined && /^Start the platform: [1-9]/.test(message)) {
        off = world
          .dropletId('deis-1')
          .then((id) => world.call('POST', `/v2/droplets/${id}/actions`, { type: 'power_off' }));
      }
    });

    const { code, remedy, message } = await failure(operator.clusters.create(PRACTICE_SPEC, { ...context(), report }));
    await off;
    await operator.speeds.change('practice', 'max');
    assert.deepEqual([code, remedy], ['timedOut', 'powerOnNode'], message);
    assert.match(message, /deis-1 is missing.*Power on/);

    const id = operator.snapshots()[0]?.id ?? '';
    await operator.nodes.power(id, 'deis-1', 'power_on', context());
    cluster = await operator.clusters.resume(id, context());
    assert.deepEqual([cluster.state, cluster.problem], ['healthy', undefined]);
    assert.deepEqual(await world.holdings(), one(PRACTICE_SPEC));
  });

  it('nothing is sent to a node whose host key has changed, and the other nodes work', async () => {
    const id = cluster?.id ?? '';
    const operator = await world.open();
    const node = await operator.nodes.connect(id, 'deis-2');
    const key = '/etc/ssh/ssh_host_ed25519_key';
    await node.exec(['sh', '-c', `sudo rm -f ${key}* && sudo ssh-keygen -q -t ed25519 -N "" -f ${key}`]);
    node.dispose();
    world.computer.close(operator);

    const later = await world.open();
    await fails(later.nodes.connect(id, 'deis-2'), 'hostKeyChanged', /host key of deis-2/);
    const other = await later.nodes.connect(id, 'deis-3');
    const { stdout } = await other.exec(['fleetctl', 'list-machines', '--no-legend']);
    assert.equal(stdout.trim().split('\n').length, 5);
    other.dispose();
    await later.refresh(id);
    const seen = later.snapshots().find((one) => one.id === id);
    assert.match(seen?.nodes.find(({ name }) => name === 'deis-2')?.problem ?? '', /host key/);
  });

  it('a cluster whose nodes all hang can be destroyed', async () => {
    const operator = await world.open();
    for (const { name } of cluster?.nodes ?? []) {
      await world.fault({ kind: 'node-hangs', dropletId: await world.dropletId(name) });
    }

    await operator.clusters.destroy(cluster?.id ?? '', context());
    assert.deepEqual(await world.holdings(), NOTHING);
  });
});
