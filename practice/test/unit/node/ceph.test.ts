import assert from 'node:assert/strict';
import { afterEach, describe, it } from 'node:test';
import { disposeClusters } from './fakes';
import { ceph, storeOnFourNodes } from './store';

afterEach(disposeClusters);

describe('Ceph in the containers of the store', () => {
  it('Ceph in the containers of the store keeps the object store and the monitor of a dead node until they are removed, as the runbook of Deis does', async () => {
    const { simulation, first, last } = await storeOnFourNodes();
    const before = await ceph(first, 'health');
    const id = (await first.run('etcdctl get /deis/store/osds/10.132.0.4')).stdout.trim();

    last.cutPower();
    const degraded = await ceph(first, '-s');
    const said = [];
    for (const words of [`osd out ${id}`, `osd crush remove osd.${id}`, `auth del osd.${id}`, `osd rm ${id}`]) {
      said.push(await ceph(first, words));
    }
    said.push(await ceph(first, 'mon remove deis-4'));
    await simulation.timeline.sleep(30_000);

    assert.equal(before, 'HEALTH_OK');
    assert.match(degraded, /1\/4 in osds are down; 1 mons down, quorum 0,1,2 deis-1,deis-2,deis-3\n/);
    assert.match(degraded, /4 osds: 3 up, 4 in\n/);
    assert.deepEqual(said, [
      `marked out osd.${id}.`,
      `removed item id ${id} name 'osd.${id}' from crush map`,
      'updated',
      `removed osd.${id}`,
      'removed mon.deis-4 at 10.132.0.4:6789/0, there are now 3 monitors',
    ]);
    assert.match(await ceph(first, '-s'), /health HEALTH_OK\n[^]* 3 osds: 3 up, 3 in\n/);
    assert.match(await ceph(first, `osd out ${id}`), /does not exist/);
  });

  it('An object store that was marked out can be marked in again', async () => {
    const { simulation, first } = await storeOnFourNodes();

    const said = [await ceph(first, 'osd out 2'), await ceph(first, 'osd in 2'), await ceph(first, 'osd in 2')];
    await simulation.timeline.sleep(30_000);

    assert.deepEqual(said, ['marked out osd.2.', 'marked in osd.2.', 'osd.2 is already in.']);
    assert.match(await ceph(first, '-s'), /health HEALTH_OK\n[^]* 4 osds: 4 up, 4 in\n/);
  });

  it('Ceph in the containers of the store marks an object store out after five minutes, but not while noout is set', async () => {
    const { simulation, first, last } = await storeOnFourNodes();

    await ceph(first, 'osd set noout');
    last.cutPower();
    await simulation.timeline.sleep(8 * 60_000);
    const kept = await ceph(first, '-s');
    await ceph(first, 'osd unset noout');
    await simulation.timeline.sleep(2 * 60_000);

    assert.match(kept, /noout flag\(s\) set/);
    assert.match(kept, /4 osds: 3 up, 4 in\n/);
    assert.match(await ceph(first, '-s'), /4 osds: 3 up, 3 in\n/);
  });
});
