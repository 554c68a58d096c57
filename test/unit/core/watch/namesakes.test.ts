import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Machine } from '../../../../src/core/model/machines/cloud';
import { describeState } from '../../../../src/ui/words';
import { Bench } from './bench';
import { machineId } from './fakeWorld';

const bench = new Bench();

/** Deletes deis-3 and returns a new droplet with its name. */
async function makeAgain(change: Partial<Machine> = {}): Promise<Machine> {
  const { world } = bench;
  await bench.watch();
  const old = world.droplets.find(({ name }) => name === 'deis-3') ?? assert.fail();
  world.droplets = world.droplets.filter((droplet) => droplet !== old);
  world.machines = world.machines.filter(({ id }) => id !== machineId(3));
  return { ...old, id: 9, privateAddress: '10.0.0.9', ...change };
}

function assertNoMember(): void {
  assert.equal(describeState(bench.cluster), '4 of 5 up · 1 more may fail · deis-3 is not a member');
  assert.match(bench.cluster.summary, /; deis-3 is not a member/);
  assert.match(bench.cluster.problem ?? '', /^deis-3 is not a member of etcd: run Replace Node\. /);
  assert.doesNotMatch(bench.cluster.problem ?? '', /Unexpected|Deleted droplets/);
}

describe("A droplet that was made again by hand under a node's name", () => {
  bench.renewForEachTest();

  for (const privateAddress of ['10.0.0.9', '10.0.0.3']) {
    it(`is not a member with the cluster's tag and the address ${privateAddress}`, async () => {
      const again = await makeAgain({ privateAddress });
      bench.world.droplets.push(again);
      await bench.nextLook();
      assertNoMember();
    });

    it(`is not a member when it is in the records and answers at ${privateAddress}`, async () => {
      const again = await makeAgain({ privateAddress });
      bench.world.droplets.push(again);
      bench.world.machines.push({ id: machineId(9), primaryIp: privateAddress, metadata: {} });
      bench.observer.track(bench.world.cluster());
      await bench.nextLook();
      assertNoMember();

      bench.observer.track(bench.world.cluster({ isBusy: true }));
      assert.doesNotMatch(bench.cluster.summary, /not a member/, 'Replace Node is making it one');
    });
  }

  it('is not a member without the tag, and is looked for twice a minute', async () => {
    bench.world.untagged = [await makeAgain({ tags: [] })];
    await bench.world.time.advance(60_000);
    assertNoMember();
    assert.ok(bench.world.count('listMachinesByName') <= 2);
  });

  it("is not confused with another cluster's node", async () => {
    bench.world.untagged = [await makeAgain({ tags: ['deis-cluster:deis-other'] })];
    await bench.observer.refresh();
    assert.equal(bench.cluster.problem, 'Deleted droplets: deis-3.');
  });

  it('is not confused with a node that another computer has replaced', async () => {
    const again = await makeAgain();
    bench.world.droplets.push(again);
    bench.world.members[2] = { id: '9', name: machineId(9), peerUrls: ['http://10.0.0.9:2380'], clientUrls: [] };
    await bench.nextLook();
    assert.match(bench.cluster.problem ?? '', /^Unexpected droplets.*records on this computer are outdated/);
  });
});
