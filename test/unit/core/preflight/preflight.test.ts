import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Account } from '../../../../src/core/model/machines/cloud';
import type { ClusterSpec } from '../../../../src/core/model/cluster/cluster';
import { ClusterError } from '../../../../src/core/model/errors';
import type { Obstacle } from '../../../../src/core/model/obstacles';
import type { Finding } from '../../../../src/core/ports/provider';
import {
  evaluateSurvey,
  runPreflight,
  runPreflightForSetup,
  type Known,
} from '../../../../src/core/preflight/preflight';
import { SURVEY_MS, takeSurvey, type Survey } from '../../../../src/core/preflight/survey';
import { createDeisPlatform } from '../../../../src/platforms/deis/platform';
import { neededArchives, neededImages, neededUnitFiles } from '../../../../src/platforms/deis/preflight/outsideRules';
import { ACCOUNT, askable, context, IMAGE, REGIONS, SIZES, SPEC } from './accountSample';

const platform = createDeisPlatform();

const GOOD: Survey = {
  account: { value: ACCOUNT },
  machineCount: { value: 2 },
  machineNames: { value: [] },
  regions: { value: REGIONS },
  sizes: { value: SIZES },
  image: { value: IMAGE },
  availableBases: { value: ['debian-13-x64'] },
  discovery: { value: undefined },
  images: all(neededImages(SPEC)),
  files: all([...neededArchives({ ...SPEC, image: 'debian-13-x64' }), ...neededUnitFiles()]),
};

function all(things: readonly { readonly name: string }[], finding: Finding = { state: 'available' }) {
  return new Map(things.map(({ name }) => [name, finding]));
}

const find = (survey: Partial<Survey>, spec: Partial<ClusterSpec> = {}, known?: Partial<Known>): Obstacle[] => [
  ...evaluateSurvey({ ...GOOD, ...survey }, { ...SPEC, ...spec }, { platform, ...known }).obstacles,
];

/** Asserts that there is exactly one obstacle, and its message. */
function assertOnly(found: Obstacle[], pattern: RegExp, isWarning = false): void {
  assert.deepEqual(
    found.map((entry) => entry.isWarning),
    [isWarning],
    found.map(({ message }) => message).join('\n'),
  );
  assert.match(found[0]?.message ?? '', pattern);
}

const failure = (code: ClusterError['code'], message: string): { failure: ClusterError } => ({
  failure: new ClusterError(message, { code, remedy: 'setToken' }),
});

describe('Preflight', () => {
  it('A valid cluster has no obstacles', () => {
    assert.deepEqual(find({}), []);
  });

  it('All obstacles are found together, without duplicates, warnings last', () => {
    const found = find(
      { machineCount: { value: 9 }, image: { value: undefined }, sizes: { value: [] } },
      { instances: 4, domain: '1.2.3.4', routerMeshSize: 6, regionSlug: 'nowhere' },
    );
    assert.equal(found.length, 7);
    assert.deepEqual(
      found.map(({ isWarning }) => isWarning),
      [false, false, false, false, false, false, true],
    );
  });

  describe('Account', () => {
    it("A locked account is reported with DigitalOcean's reason", () => {
      const account = { value: { ...ACCOUNT, status: 'locked' as const, statusMessage: 'Payment failed' } };
      assertOnly(find({ account }), /me@example\.com is locked \(Payment failed\)/);
    });

    it('A warning is reported, unless the droplet limit explains it', () => {
      const account = { value: { ...ACCOUNT, status: 'warning' as const } };
      assertOnly(find({ account }), /flagged with a warning/);
      assertOnly(find({ account, machineCount: { value: 10 } }), /Droplet limit reached/);
    });

    it('An unverified email address is reported', () => {
      assertOnly(
        find({ account: { value: { ...ACCOUNT, isEmailVerified: false } } }),
        /me@example\.com is not verified/,
      );
    });

    it('Existing droplets count towards the droplet limit', () => {
      assertOnly(find({ machineCount: { value: 6 } }), /Droplet limit reached: 6 of 10 in use, 5 more needed/);
      assert.deepEqual(find({ machineCount: { value: 5 } }), []);
    });

    it("A droplet limit that the token can't read is unknown", () => {
      const hidden: Account = { ...ACCOUNT };
      Reflect.deleteProperty(hidden, 'machineLimit');
      assertOnly(
        find({ account: { value: hidden } }),
        /Not checked \(the token has no access to it\): droplet limit/,
        true,
      );
    });

    it('A rejected token is reported only once', () => {
      const rejected = failure('tokenRejected', 'DigitalOcean rejects the token.');
      const found = find({
        account: rejected,
        machineCount: rejected,
        machineNames: rejected,
        regions: rejected,
        sizes: rejected,
        image: rejected,
        availableBases: rejected,
      });
      assertOnly(found, /rejects the token/);
      assert.equal(found[0]?.remedy, 'setToken');
    });
  });

  describe('Names', () => {
    it('A droplet name in use is found in any case, and a free prefix is suggested', () => {
      const machineNames = { value: ['Deis-2', 'deis2-7', 'web'] };
      assertOnly(find({ machineNames }), /names are already in use: deis-2\. The prefix "deis3" is free/);
    });

    it("Names of clusters in this computer's journals are in use too", () => {
      assertOnly(find({}, {}, { existingNames: ['deis-1', 'deis-5'] }), /deis-1, deis-5/);
    });

    it('A prefix that is not a valid host name is refused', () => {
      for (const prefix of ['', '-a', 'a-', 'A', 'a b', 'a.b', 'a'.repeat(60)]) {
        assertOnly(find({}, { prefix }), /is not a valid name prefix/);
      }
      for (const prefix of ['-a', 'a-']) assertOnly(find({}, { prefix }), /begin or end with a dash/);
    });
  });

  describe('Region and size', () => {
    it('The message for an unusable region names other regions', () => {
      assertOnly(find({}, { regionSlug: 'mars1' }), /Region "mars1" does not exist\. Choose one of: nyc3, ams3\./);
      const image = { value: { ...IMAGE, regionSlugs: ['sfo1'] } };
      assertOnly(find({ image }, { regionSlug: 'sfo1' }), /does not accept new droplets/);
    });

    it('A region must support user data, but no other features', () => {
      const image = { value: { ...IMAGE, regionSlugs: [] } };
      assertOnly(find({ image }, { regionSlug: 'old1' }), /old1 does not support user data.*Choose one of: nyc3, ams3/);
    });

    it('A size must be available in the region', () => {
      assertOnly(
        find({}, { sizeSlug: 's-1vcpu-2gb' }),
        /Size s-1vcpu-2gb is not available in nyc3.*Choose one of: ams3/,
      );
    });

    it('The message for an unavailable size names the cheapest size that works', () => {
      assertOnly(
        find({ sizes: { value: SIZES.slice(0, 3) } }, { sizeSlug: '512mb' }),
        /Size "512mb" does not exist.*s-1vcpu-1gb \(1 GB, 25 GB, \$6 a month/,
      );
      assert.match(find({}, { sizeSlug: '512mb' })[0]?.message ?? '', /is not available in|is no longer available/);
    });

    it('A disk of less than 20 GB is refused', () => {
      const found = find({ image: { value: { ...IMAGE, minDiskGb: 8 } } }, { sizeSlug: 's-1vcpu-512mb-10gb' });
      assertOnly(found, /too small: 10 GB, at least 20 GB needed for 4096 MB of swap.*s-1vcpu-1gb/);
    });

    it('Too much swap for the disk is refused, too little for the platform is a warning', () => {
      assertOnly(
        find({}, { swapSizeMb: 16_384 }),
        /16384 MB of swap does not fit on a disk of 25 GB.*at most 12288 MB/,
      );
      assertOnly(find({}, { swapSizeMb: 512 }), /may not start/, true);
      assertOnly(find({}, { swapSizeMb: -1 }), /Invalid swap size: -1 MB/);
      assertOnly(find({}, { swapSizeMb: 1 }), /at least 64, or 0 for no swap/);
      assertOnly(find({}, { swapSizeMb: 0 }), /may not start.*the nodes have 1024 MB/, true);
    });
  });

  describe('Image', () => {
    it('The message for a missing image names one that works', () => {
      const found = find({ image: { value: undefined } });
      assertOnly(found, /Image "coreos-stable" does not exist\. Use debian-13-x64\./);
      assert.equal(found[0]?.remedy, 'openSettings');
      assertOnly(
        find({ image: { value: undefined } }, { image: 4711 }),
        /Image 4711 does not exist\. Use debian-13-x64/,
      );
      const availableBases = { value: ['coreos-stable'] };
      assertOnly(
        find({ image: { value: undefined }, availableBases }, { image: 'debian-13-x64' }),
        /Use coreos-stable/,
      );
    });

    it('CoreOS with fleet, Debian 13 and custom images are accepted, others are refused', () => {
      const named = (name: string, distribution: string, slug?: string): Obstacle[] => {
        const image = { id: 7, name, distribution, status: 'available', regionSlugs: [], minDiskGb: 20 };
        return find({ image: { value: slug === undefined ? image : { ...image, slug } } });
      };
      assert.deepEqual(named('899.17.0', 'CoreOS', 'coreos-stable'), []);
      assert.deepEqual(named('13 x64', 'Debian', 'debian-13-x64'), []);
      assertOnly(named('my image', 'Unknown'), /my image.*not named CoreOS/, true);
      assertOnly(named('2512.3.0 (stable)', 'CoreOS'), /after February 2018.*Use debian-13-x64/);
      assertOnly(named('flatcar-3510', 'Unknown'), /Flatcar.*Use debian-13-x64/);
      assertOnly(named('24.04 (LTS) x64', 'Ubuntu', 'ubuntu-24-04-x64'), /can't run ubuntu.*Use debian-13-x64/);
    });

    it('An image that is being imported or was retired is refused', () => {
      assertOnly(find({ image: { value: { ...IMAGE, status: 'pending' } } }), /still being imported/);
      assertOnly(find({ image: { value: { ...IMAGE, status: 'retired' } } }), /"retired"/);
    });

    it('An image must be available in the region and fit on the disk', () => {
      assertOnly(find({ image: { value: { ...IMAGE, regionSlugs: ['ams3'] } } }), /not available in nyc3\. .*: ams3\./);
      assertOnly(
        find({ image: { value: { ...IMAGE, minDiskGb: 30 } } }),
        /needs a disk of 30 GB, but s-1vcpu-1gb has 25 GB/,
      );
    });
  });

  describe('Settings', () => {
    it('A cluster has 3 to 9 nodes, with a warning for fewer than 5 and for even numbers', () => {
      for (const instances of [0, 1, 2, 10, 4.5, NaN]) {
        assertOnly(
          find({ machineCount: { value: 0 } }, { instances, routerMeshSize: 1 }).filter(
            (entry) => !entry.message.includes('routers'),
          ),
          /3 to 9 nodes/,
        );
      }
      assertOnly(
        find({}, { instances: 3, routerMeshSize: 3 }),
        /3 etcd members need 2 for a majority, so 1 may fail/,
        true,
      );
      assertOnly(
        find({}, { instances: 6 }),
        /6 etcd members need 4 for a majority, so 2 may fail: no more than with 5/,
        true,
      );
      assert.deepEqual(find({}, { instances: 7 }), []);
    });

    it('More routers than nodes are refused', () => {
      assertOnly(find({}, { release: '2.0.0' }), /"2\.0\.0" is not a release of Deis 1\.13/);
      assertOnly(find({}, { routerMeshSize: 6 }), /6 routers don't fit on 5 nodes/);
      assertOnly(find({}, { routerMeshSize: 0 }), /at least one router/);
      assert.deepEqual(find({}, { routerMeshSize: 6, installPlatform: false }), []);
    });

    it('A pasted URL is accepted as a domain, an IP address is not', () => {
      assert.deepEqual(find({}, { domain: 'https://Example.COM/' }), []);
      assertOnly(find({}, { domain: '1.2.3.4' }), /IP address/);
    });
  });
});

describe('Preflight of downloads', () => {
  const images = (missing: readonly string[], finding: Finding): ReadonlyMap<string, Finding> =>
    new Map([...GOOD.images, ...missing.map((name) => [name, finding] as const)]);

  it('A missing image of the platform stops the create and suggests the practice cloud', () => {
    const found = find({ images: images(['deis/router:v1.13.4', 'deis/logger:v1.13.4'], { state: 'missing' }) });

    assertOnly(found, /Not found on Docker Hub or quay\.io: deis\/logger:v1\.13\.4, deis\/router:v1\.13\.4\./);
    assert.equal(found[0]?.remedy, 'tryPractice');
  });

  it('A missing image of the builder is only a warning', () => {
    const found = find({ images: images(['heroku/cedar:14'], { state: 'missing' }) });

    assertOnly(found, /The builder can't run without it.*Deploy App still builds a folder with a Dockerfile/, true);
  });

  it('Without a platform, its images are not needed', () => {
    assert.deepEqual(find({ images: new Map() }, { installPlatform: false }), []);
  });

  it('A missing download stops the create if the base needs it', () => {
    const files = new Map(GOOD.files).set('docker', { state: 'missing' });

    assert.deepEqual(find({ files }), [], 'CoreOS includes docker');
    const debian = { image: { value: { ...IMAGE, slug: 'debian-13-x64' } }, files };
    assertOnly(find(debian, { image: 'debian-13-x64' }), /Download not found: docker\..*deis\.mirrorUrl/);
  });

  it('All checks that failed for the same reason share one warning', () => {
    const unknown: Finding = { state: 'unknown', reason: 'status 503' };
    const firstTen = neededImages(SPEC).slice(0, 10);
    const found = find({ images: all(neededImages(SPEC), unknown), sizes: failure('rateLimited', 'Wait 60 seconds.') });

    assert.deepEqual(
      found.map(({ isWarning, message }) => [isWarning, message]),
      [
        [true, 'Not checked (too many requests): size s-1vcpu-1gb.'],
        [
          true,
          `Not checked (status 503): ${firstTen.map(({ name }) => `container image ${name}`).join(', ')} and 4 more.`,
        ],
      ],
    );
  });
});

describe('Requests of the preflight', () => {
  it('The preflight only reads, and sends all requests in parallel', async () => {
    const { provider, calls } = askable();
    const survey = runPreflight(provider, { ...SPEC, instances: 3, routerMeshSize: 3 }, { platform }, context());

    const asked = [...calls];
    assert.ok(asked.length > 0);
    await survey;
    assert.deepEqual(calls, asked, 'no request waits for another answer');
    assert.deepEqual(calls.filter((call) => !call.startsWith('find')).sort(), [
      'check',
      'countMachines',
      'getAccount',
      'getImage coreos-stable',
      'getImage coreos-stable',
      'getImage debian-13-x64',
      'listMachineNames',
      'listRegions',
      'listSizes',
    ]);
  });

  it('A missing token is reported once, and the settings are still checked', async () => {
    const missing = new ClusterError('No token is stored.', { code: 'tokenMissing', remedy: 'setToken' });
    const fail = (): Promise<never> => Promise.reject(missing);
    const { provider } = askable({
      getAccount: fail,
      countMachines: fail,
      listRegions: fail,
      listSizes: fail,
      getImage: fail,
    });
    const { obstacles } = await runPreflight(provider, { ...SPEC, routerMeshSize: 9 }, { platform }, context());
    assert.deepEqual(
      obstacles.map(({ message }) => message.slice(0, 19)),
      ['No token is stored.', "9 routers don't fit"],
    );
  });

  it('The other checks continue when a request fails', async () => {
    const { provider } = askable(
      {
        listSizes: () => Promise.reject(new ClusterError('The API has a problem.', { code: 'cloudUnavailable' })),
        countMachines: () => Promise.resolve(9),
      },
      {
        check: () =>
          Promise.reject(
            new ClusterError('The discovery service does not answer. Use static.', { code: 'discoveryFailed' }),
          ),
      },
    );
    const { obstacles } = await runPreflight(provider, SPEC, { platform }, context());
    assert.match(
      obstacles.map(({ message }) => message).join(),
      /9 of 10 in use, 5 more needed.*Use static.*\(the API does not answer\): size s-1vcpu-1gb/,
    );
  });

  it('The preflight ends within its time limit when no request returns', async () => {
    const silence = (): Promise<never> => new Promise(() => undefined);
    const cloud = { getAccount: silence, countMachines: silence, listRegions: silence, listSizes: silence };
    const { provider } = askable(
      { ...cloud, getImage: silence, listMachineNames: silence },
      { check: silence, outside: { findImage: silence, findFile: silence } },
    );
    const survey = await takeSurvey(provider, platform.planning, SPEC, context(), 20);
    const { verdicts, obstacles } = evaluateSurvey(survey, SPEC, { platform });

    assert.deepEqual([...new Set(verdicts.map(({ state }) => state))], ['unknown']);
    assert.equal(obstacles.length, 1);
    assert.match(obstacles[0]?.message ?? '', /^Not checked \(no answer in time\): team/);
  });

  it('A setup repeats its checks if the account has not answered in time, and waits longer', async (t) => {
    t.mock.timers.enable({ apis: ['setTimeout'] });
    const getAccount = async (): Promise<Account> => {
      await new Promise(setImmediate);
      t.mock.timers.tick(SURVEY_MS + 1);
      return ACCOUNT;
    };
    const { survey } = await runPreflightForSetup(askable({ getAccount }).provider, SPEC, { platform }, context());
    assert.deepEqual(survey?.account, { value: ACCOUNT });
  });

  it('The discovery service is checked only when it is needed', async () => {
    const { provider, calls } = askable();
    await runPreflight(provider, { ...SPEC, bootstrap: 'static' }, { platform }, context());
    assert.ok(!calls.includes('check'));
  });

  it('A cancelled preflight rejects with the reason of the cancel', async () => {
    const reason = new DOMException('enough', 'AbortError');
    const { provider } = askable({ getAccount: () => Promise.reject(new Error('aborted')) });
    await assert.rejects(runPreflight(provider, SPEC, { platform }, context(AbortSignal.abort(reason))), reason);
  });
});
