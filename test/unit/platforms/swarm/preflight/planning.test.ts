import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { createClock } from '../../../../../src/adapters/net/clock';
import { readChoices, suggest } from '../../../../../src/core/setup/suggest';
import type { Image, Size } from '../../../../../src/core/model/machines/cloud';
import type { ClusterSpec } from '../../../../../src/core/model/cluster/cluster';
import { ClusterError } from '../../../../../src/core/model/errors';
import type { PlanPreview } from '../../../../../src/core/model/cluster/requests';
import type { Computer, Provider } from '../../../../../src/core/ports/provider';
import { previewPlan } from '../../../../../src/core/preflight/preview';
import { createDeisPlatform } from '../../../../../src/platforms/deis/platform';
import { swarmPlatform as platform } from '../../../../../src/platforms/swarm/platform';
import { askable, context, IMAGE, REGIONS, SPEC } from '../../../core/preflight/accountSample';

const SMALL: Size = {
  slug: 's-1vcpu-512mb-10gb',
  memoryMb: 512,
  vcpus: 1,
  diskGb: 10,
  priceMonthly: 4,
  priceHourly: 0.00595,
  isAvailable: true,
  regionSlugs: REGIONS.map(({ slug }) => slug),
};
const DEBIAN: Image = { ...IMAGE, slug: 'debian-13-x64', minDiskGb: 7 };
const SWARM: ClusterSpec = {
  ...SPEC,
  platform: 'swarm',
  image: 'debian-13-x64',
  sizeSlug: SMALL.slug,
  bootstrap: 'static',
  swapSizeMb: 1024,
};
const LOCAL: ClusterSpec = { ...SWARM, provider: 'local' };

const account = (image = DEBIAN): ReturnType<typeof askable> =>
  askable({ listSizes: () => Promise.resolve([SMALL]), getImage: () => Promise.resolve(image) });
const computer = (check: Computer['check']): Provider =>
  ({ clock: createClock(), cloud: {}, computer: { check, describe: () => [] } }) as unknown as Provider; // Only what a preflight uses.
const problems = ({ obstacles }: PlanPreview): string => obstacles.map(({ message }) => message).join('\n');

describe('The plan of a Swarm cluster', () => {
  it('suggests the smallest droplet, with swap that leaves room on its disk', async () => {
    const choices = await readChoices(account().provider.cloud, platform.planning);
    const { chosen } = suggest('digitalocean', platform.planning, choices, {});

    assert.deepEqual([chosen.sizeSlug, chosen.image, chosen.swapSizeMb], [SMALL.slug, 'debian-13-x64', 1024]);
  });

  it('needs no image of Docker Hub and no download, and names nothing of Deis', async () => {
    const { provider, calls } = account();
    const preview = await previewPlan(provider, SWARM, { platform }, context());

    assert.equal(problems(preview), '');
    assert.equal(preview.monthly, 20);
    assert.doesNotMatch(calls.join(), /find/);
    assert.doesNotMatch(preview.markdown, /etcd|fleet|deisctl|administrator/);
    assert.match(preview.markdown, /80, 443 and 2222/);
  });

  it('refuses too much swap, another system and the practice cloud', async () => {
    const spec = { ...SWARM, provider: 'practice', swapSizeMb: 4096 } as const;
    const found = problems(await previewPlan(account(IMAGE).provider, spec, { platform }, context()));

    assert.match(found, /4096 MB of swap does not fit on a disk of 10 GB/);
    assert.match(found, /can't run .* Use debian-13-x64\./);
    assert.match(found, /practice cloud does not simulate Docker Swarm/);
  });

  it("is offered when Deis' images are missing, but not for a missing image of the builder", async () => {
    const without = async (name: string): Promise<PlanPreview> => {
      const findImage = (image: string) =>
        Promise.resolve({ state: image.startsWith(name) ? 'missing' : 'available' } as const);
      const { provider } = askable({}, { outside: { findImage } });
      return await previewPlan(provider, SPEC, { platform: createDeisPlatform() }, context());
    };
    const preview = await without('deis/router');

    assert.equal(preview.isPlatformRuledOut, true);
    assert.match(problems(preview), /Docker Swarm needs none of them/);
    assert.equal((await without('heroku/cedar')).isPlatformRuledOut, false);
  });
});

describe('The plan of a cluster on this computer', () => {
  it('lists what Docker lacks together with names that are taken', async () => {
    const stopped = computer(() =>
      Promise.reject(new ClusterError('Docker is stopped.', { code: 'cloudUnavailable' })),
    );
    const known = { platform, existingNames: [`${SPEC.prefix}-2`] };

    assert.match(
      problems(await previewPlan(stopped, LOCAL, known, context())),
      /Docker is stopped\.\n.*already in use/,
    );
  });

  it('refuses Deis V1', async () => {
    const running = computer(() => Promise.resolve({ id: 'a', title: 'Docker 26', problem: undefined }));
    const preview = await previewPlan(
      running,
      { ...SPEC, provider: 'local' },
      { platform: createDeisPlatform() },
      context(),
    );

    assert.match(problems(preview), /^Deis V1 does not run on this computer/);
  });

  it('does not cite the guide of 2016, whatever the number of nodes', async () => {
    for (const instances of [3, 4, 5, 7]) {
      const preview = await previewPlan(account().provider, { ...SWARM, instances }, { platform }, context());
      assert.doesNotMatch(preview.markdown + problems(preview), /guide|2016/i);
    }
  });
});
