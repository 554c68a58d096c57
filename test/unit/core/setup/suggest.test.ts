import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Image, Region, Size } from '../../../../src/core/model/machines/cloud';
import { readChoices, suggest } from '../../../../src/core/setup/suggest';
import type { CloudApi } from '../../../../src/core/ports/cloud';
import { deisPlanning } from '../../../../src/platforms/deis/preflight/planning';

/** As `GET /v2/regions` and `GET /v2/sizes` answer in October 2026: no region names private networking as a feature. */
const FEATURES = ['backups', 'ipv6', 'metadata', 'install_agent', 'storage', 'image_transfer'];
const region = (slug: string, change: Partial<Region> = {}): Region => ({
  slug,
  name: slug,
  isAvailable: true,
  features: FEATURES,
  sizeSlugs: [],
  ...change,
});
const size = (slug: string, diskGb: number, priceMonthly: number, regionSlugs = ['fra1', 'nyc3']): Size => ({
  slug,
  memoryMb: 1024,
  vcpus: 1,
  diskGb,
  priceMonthly,
  priceHourly: priceMonthly / 672,
  isAvailable: true,
  regionSlugs,
});
const TODAY = {
  regions: [region('ams2', { isAvailable: false }), region('fra1'), region('nyc3')],
  sizes: [size('s-1vcpu-2gb', 50, 12), size('s-1vcpu-512mb-10gb', 10, 4), size('s-1vcpu-1gb', 25, 6)],
  images: ['debian-13-x64'],
};
const IN_2016 = { ...TODAY, sizes: [size('1gb', 30, 10), size('512mb', 20, 5)], images: ['coreos-stable'] };

/** Answers only the calls for the questions before a setup. */
const api = ({ regions, sizes, images }: typeof TODAY): CloudApi =>
  ({
    getAccount: () =>
      Promise.resolve({
        uuid: 'user',
        team: { uuid: 'team', name: 'My Team' },
        email: 'sammy@example.com',
        status: 'active',
        statusMessage: '',
        isEmailVerified: true,
      }),
    listMachineNames: () => Promise.resolve([]),
    listRegions: () => Promise.resolve(regions),
    listSizes: () => Promise.resolve(sizes),
    getImage: (ref) => Promise.resolve(images.includes(String(ref)) ? ({ slug: ref } as Image) : undefined),
  }) as Partial<CloudApi> as CloudApi;

const choicesOf = (cloud: CloudApi): ReturnType<typeof readChoices> => readChoices(cloud, deisPlanning);

describe('Default values of a new cluster', () => {
  it('the default at DigitalOcean is Debian on the cheapest size with 20 GB of disk and static members', async () => {
    const choices = await choicesOf(api(TODAY));

    assert.deepEqual(
      choices.regions.map(({ slug }) => slug),
      ['fra1', 'nyc3'],
    );
    assert.deepEqual(suggest('digitalocean', deisPlanning, choices, {}), {
      chosen: { image: 'debian-13-x64', regionSlug: 'nyc3', sizeSlug: 's-1vcpu-1gb', bootstrap: 'static' },
      baseTitle: 'Debian 13',
    });
    assert.equal(suggest('practice-today', deisPlanning, choices, {}).chosen.bootstrap, 'static');
  });

  it('the default in the practice cloud of 2016 is the guide', async () => {
    assert.deepEqual(suggest('practice', deisPlanning, await choicesOf(api(IN_2016)), {}), {
      chosen: { image: 'coreos-stable', regionSlug: 'nyc3', sizeSlug: '512mb', bootstrap: 'discovery' },
      baseTitle: 'CoreOS',
    });
  });

  it('another region is chosen if New York 3 is full or lacks the size', async () => {
    const closed = await choicesOf(
      api({ ...TODAY, regions: [region('nyc3', { isAvailable: false }), region('fra1')] }),
    );
    assert.equal(suggest('digitalocean', deisPlanning, closed, {}).chosen.regionSlug, 'fra1');

    const large = await choicesOf(api({ ...TODAY, sizes: [...TODAY.sizes, size('large', 80, 48, ['fra1'])] }));
    assert.equal(suggest('digitalocean', deisPlanning, large, { sizeSlug: 'large' }).chosen.regionSlug, 'fra1');
  });

  it('the cheapest size in the chosen region is used', async () => {
    const sizes = [size('cheap', 25, 6, ['nyc3']), size('dear', 25, 9, ['fra1']), size('dearer', 25, 10, ['fra1'])];
    const choices = await choicesOf(api({ ...TODAY, sizes }));

    assert.equal(suggest('digitalocean', deisPlanning, choices, { regionSlug: 'fra1' }).chosen.sizeSlug, 'dear');
  });
});

describe('Given values of a new cluster', () => {
  it('given values are kept even if they are not available', async () => {
    const preferences = { image: 4711, regionSlug: 'nyc1', sizeSlug: '512mb', bootstrap: 'discovery' } as const;
    const choices = await choicesOf(api(TODAY));

    assert.deepEqual(suggest('digitalocean', deisPlanning, choices, preferences), {
      chosen: preferences,
      baseTitle: 'CoreOS',
    });
  });
});
