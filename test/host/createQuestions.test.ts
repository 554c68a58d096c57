import assert from 'node:assert/strict';
import { suggest } from '../../src/core/setup/suggest';
import type { Size } from '../../src/core/model/machines/cloud';
import type { Choices } from '../../src/core/model/cluster/requests';
import type { Operator } from '../../src/core/operator';
import { swarmPlatform } from '../../src/platforms/swarm/platform';
import { digitalOcean } from '../../src/providers/digitalocean/descriptor';
import { askForSpec } from '../../src/ui/setup/askForSpec';
import { instanceItems, regionItems, sizeItems } from '../../src/ui/setup/items';
import { providerItems } from '../../src/ui/setup/places';
import { runSteps, type Outcome } from '../../src/ui/wizard';

const size = (slug: string, diskGb: number, priceMonthly: number, regionSlugs = ['nyc3']): Size => ({
  slug,
  memoryMb: 512,
  vcpus: 1,
  diskGb,
  priceMonthly,
  priceHourly: priceMonthly / 672,
  isAvailable: true,
  regionSlugs,
});
const choices = (...sizes: Size[]): Choices => ({
  account: { uuid: 'a', email: 'a@example.com', status: 'active', statusMessage: '', isEmailVerified: true },
  machineNames: [],
  regions: ['sfo1', 'nyc3'].map((slug) => ({
    slug,
    name: slug === 'nyc3' ? 'New York 3' : 'San Francisco 1',
    isAvailable: true,
    features: [],
    sizeSlugs: [],
  })),
  sizes,
  image: 'coreos-stable',
  minDiskGb: 20,
});
const spec = { provider: 'practice', regionSlug: 'nyc3', sizeSlug: '512mb' } as const;
const labels = (items: readonly { label: string }[]): string[] => items.map(({ label }) => label);

describe('The questions of Create Cheap Cluster', () => {
  it('the size question preselects the size of the guide if it is available', () => {
    const { items, preferred } = sizeItems(choices(size('512mb', 20, 5), size('1gb', 30, 10)), spec);

    assert.equal(preferred, '512mb');
    assert.deepEqual(labels(items), ['512mb', '1gb']);
  });

  it("the size question preselects the cheapest size with enough disk in today's catalogue, and lists small disks last", () => {
    const today = choices(size('s-1vcpu-512mb-10gb', 10, 4), size('s-1vcpu-1gb', 25, 6), size('s-1vcpu-2gb', 50, 12));
    const { items, preferred } = sizeItems(today, spec);

    assert.equal(preferred, 's-1vcpu-1gb');
    assert.deepEqual(labels(items), [
      's-1vcpu-1gb',
      's-1vcpu-2gb',
      'Disk too small for 4 GB of swap',
      's-1vcpu-512mb-10gb',
    ]);
  });

  it('the size question says on Swarm which sizes are too small for a database', () => {
    const sizes = choices(size('512mb', 20, 5), { ...size('1gb', 30, 10), memoryMb: 1024 });
    const noted = (platform: 'swarm' | 'deis') =>
      labels(
        sizeItems(sizes, { ...spec, platform }).items.filter(({ detail }) => detail?.endsWith('a database needs 1 GB')),
      );

    assert.deepEqual([noted('swarm'), noted('deis')], [['512mb'], []]);
  });

  it("a deploy's plan with a database gets the cheapest size that has enough memory", async () => {
    const sizes = choices(
      size(digitalOcean.defaultSize, 20, 4),
      { ...size('1gb', 30, 6), memoryMb: 1024 },
      { ...size('2gb', 30, 12), memoryMb: 2048 },
    );
    const clusters: Partial<Operator['clusters']> = {
      choices: async () => sizes,
      suggest: (provider, offered, wanted) => suggest(provider, swarmPlatform.planning, offered, wanted),
    };
    const operator = { clusters, snapshots: () => [] } as unknown as Operator;
    const place = { provider: 'digitalocean', platform: 'swarm' } as const;
    const sizeFor = async (nodeMb?: number) =>
      (await askForSpec(operator, { place, skipsList: true, nodeMb }))?.spec.sizeSlug;

    assert.deepEqual([await sizeFor(), await sizeFor(1024)], [digitalOcean.defaultSize, '1gb']);
  });

  it('the size question offers only sizes that the region has', () => {
    const { items } = sizeItems(choices(size('512mb', 20, 5), size('1gb', 30, 10, ['sfo1'])), spec);

    assert.deepEqual(labels(items), ['512mb']);
    assert.deepEqual(labels(regionItems(choices())), ['New York 3', 'San Francisco 1']);
  });

  it('the first question offers DigitalOcean and both practice clouds, or one if both have the same catalogue', () => {
    const values = (catalogue: '2016' | 'today'): string[] => providerItems(catalogue).map(({ value }) => value);

    assert.deepEqual(values('2016'), ['practice', 'practice-today', 'local', 'digitalocean', 'servers']);
    assert.deepEqual(values('today'), ['practice', 'local', 'digitalocean', 'servers']);
    assert.match(providerItems('today')[0]?.label ?? '', /today's catalogue/);
  });

  it('the first question says for each place whether and where code runs, and what it costs', () => {
    for (const { label, description = '', detail = '' } of providerItems('2016')) {
      assert.match(detail, /^Your code (runs on|does not run)/, label);
      assert.match(description, /free|billed|no extra cost/, label);
    }
  });

  it('the question for the number of nodes shows how many may fail, recommends five and warns about others', () => {
    const items = instanceItems(choices(size('512mb', 20, 5)), '512mb', spec);
    const detail = (n: number): string => items.find(({ value }) => value === n)?.detail ?? '';

    assert.equal(items[0]?.value, 5);
    assert.equal(items[0].description, '$25 a month');
    assert.match(detail(5), /3 of 5 must be up, so 2 may fail/);
    assert.match(detail(4), /so 1 may fail, as with 3\. Not recommended/);
    assert.match(detail(3), /Not recommended/);
    assert.match(detail(7), /4 of 7 must be up, so 3 may fail/);
  });

  it('Back returns to the previous question and keeps its answer', async () => {
    const asked: string[] = [];
    const replies: Outcome<string>[] = [{ value: 'a' }, 'back', { value: 'A' }, { value: 'b' }];
    const step = (name: string) => (state: string) => {
      asked.push(`${name} after "${state}"`);
      const reply = replies.shift();
      return Promise.resolve(typeof reply === 'object' ? { value: `${state}${reply.value}` } : reply);
    };

    const end = await runSteps('', [step('first'), step('second')]);

    assert.equal(end, 'aAb');
    assert.deepEqual(asked, ['first after ""', 'second after "a"', 'first after "a"', 'second after "aA"']);
  });

  it('cancelling a question cancels the create', async () => {
    assert.equal(await runSteps('', [() => Promise.resolve(undefined)]), undefined);
  });
});
