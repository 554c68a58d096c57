import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { formatCostSoFar } from '../../../../src/core/model/machines/cost';
import { Cache } from '../../../../src/core/watch/cache';
import { describeCost } from '../../../../src/core/watch/describe';
import { NOTHING_SEEN } from '../../../../src/core/watch/observation';
import { readCloud } from '../../../../src/core/watch/readCloud';
import { Bench } from './bench';
import { silentLog } from './fakeWorld';

const AT = { provider: 'digitalocean' } as const;

const HOUR = 3_600_000;
const SMALL = { sizeSlug: '512mb', priceHourly: 0.00744, priceMonthly: 5 };
const LARGE = { sizeSlug: '16gb', priceHourly: 0.25, priceMonthly: 168 };

const bench = new Bench();
const wait = (hours: number): Promise<void> => bench.world.time.advance(hours * HOUR);

function resize(size: typeof SMALL): void {
  const { world } = bench;
  world.droplets = world.droplets.map((droplet) => ({ ...droplet, ...size }));
  for (const { id } of world.droplets) {
    world.actions.unshift({ id, type: 'resize', status: 'completed', instanceId: id, completedAt: world.time.now() });
  }
}

/** The cost so far as a new window shows it: all that it knows of earlier ones is in the cache. */
async function costInNewWindow(): Promise<string> {
  const { world } = bench;
  const cache = new Cache(bench.cacheFolder, silentLog);
  const before = (await cache.load('c', world.cluster().platform.watch))?.machines ?? [];
  const droplets = await readCloud(world.provider(), world.cluster(), before, new AbortController().signal);
  await cache.save('c', { ...NOTHING_SEEN, machines: droplets }, {});
  return formatCostSoFar(describeCost(droplets, world.time.now(), AT), AT);
}

describe('The cost so far', () => {
  bench.renewForEachTest();

  it('prices each size for its own time, also if no window was open at the resize', async () => {
    await costInNewWindow();
    await wait(10);
    resize(LARGE);
    await wait(2);
    assert.equal(await costInNewWindow(), '$2.87');
    await wait(1);
    resize(SMALL);
    await wait(10);
    assert.equal(await costInNewWindow(), '$4.49');
    assert.equal(await costInNewWindow(), '$4.49');
  });

  it("begins with the cluster's size on a computer that sees the droplets for the first time", async () => {
    const rest = { memoryMb: 512, vcpus: 1, diskGb: 20, isAvailable: true, regionSlugs: [] };
    bench.world.sizes = [{ slug: '512mb', ...SMALL, ...rest }];
    await wait(10);
    resize(LARGE);
    await wait(2);
    assert.equal(await costInNewWindow(), '$2.87');
  });

  it('is an estimate if the first size is no longer sold', async () => {
    await wait(10);
    resize(LARGE);
    assert.match(await costInNewWindow(), /^about /);
  });

  it('is an estimate after a resize there and back, whose size was never seen', async () => {
    await costInNewWindow();
    await wait(4);
    resize(LARGE);
    await wait(2);
    resize(SMALL);
    await wait(4);
    assert.equal(await costInNewWindow(), 'about $0.37');
  });

  it('is an estimate if no action tells when the price changed', async () => {
    await costInNewWindow();
    await wait(10);
    resize(LARGE);
    bench.world.actions = [];
    assert.equal(await costInNewWindow(), 'about $6.44');
  });

  it('is an estimate if a droplet was deleted while no window was open', async () => {
    await costInNewWindow();
    await wait(10);
    bench.world.droplets.pop();
    assert.equal(await costInNewWindow(), 'about $0.31');
  });

  it('needs no further request while the size stays', async () => {
    await bench.watch();
    await bench.nextLook();
    assert.equal(bench.world.count('listMachineActions'), 0);
    assert.equal(bench.cluster.cost.isEstimate, undefined);
  });
});
