import assert from 'node:assert/strict';
import { after, before, beforeEach, describe, it } from 'node:test';
import { ClusterError, isCancelled } from '../../../../../src/core/model/errors';
import type { AppOperations } from '../../../../../src/core/apps/appOperations';
import type { DeployOperations } from '../../../../../src/core/deploy/deployOperations';
import { adminSecret } from '../../../../../src/core/model/cluster/secretKeys';
import { SPEC } from '../../../../samples';
import { code, context, Harness, OWN_KEY } from '../../../fakes/harness';
import { FakeController } from './fakeController';

describe('Commands for apps', () => {
  let harness: Harness;
  let apps: AppOperations;
  let deploys: DeployOperations;
  let id: string;
  let controller: FakeController;
  before(async () => {
    harness = await Harness.create();
    const { operator } = await harness.open();
    ({ apps, deploys } = operator);
    ({ id } = await operator.clusters.create(
      { ...SPEC, installPlatform: false, openPorts: false },
      context(),
      OWN_KEY,
    ));
  });
  beforeEach(async () => {
    controller = new FakeController();
    Object.assign(harness.world.platform.clients, { controllers: controller.api });
    await harness.world.secrets.store(adminSecret(id), JSON.stringify({ username: 'ann', password: 'p' }));
  });
  after(() => harness.dispose());

  const lost = new ClusterError('The connection was lost.', { code: 'sshClosed' });

  it('An app is created once although the connection breaks before the answer', async () => {
    controller.failures.set('createApp', lost);

    assert.equal((await apps.create(id, 'web-shop', context())).id, 'web-shop');
    assert.deepEqual([...controller.apps.keys()], ['web-shop']);
    await assert.rejects(apps.create(id, 'web-shop', context()), /already exists/);
  });

  it('A rollback whose answer is lost makes one release', async () => {
    controller.add('shop', 1);
    controller.failures.set('rollBack', lost);

    await apps.rollBack(id, 'shop', 2, context());

    assert.equal(controller.apps.get('shop')?.releases.length, 4);
    await assert.rejects(apps.rollBack(id, 'shop', 9, context()), /shop has no release v9/);
  });

  it('An app is not rolled back to a release that has only a configuration', async () => {
    const shop = controller.add('shop', 1);
    shop.images = [{ types: ['web'], releases: [3] }];
    await apps.setConfig(id, 'shop', { A: '1' }, context());

    assert.deepEqual((await apps.readDetails(id, 'shop', context().signal)).withImage, [3, 4]);
    await assert.rejects(apps.rollBack(id, 'shop', 2, context()), /v2 of shop has no image/);
    assert.equal(shop.releases.length, 4);
  });

  it('A completed change whose answer is lost is no error', async () => {
    const shop = controller.add('shop', 1);
    controller.failures.set('setConfig', lost);
    await apps.setConfig(id, 'shop', { A: '1' }, context());
    assert.deepEqual([shop.config, shop.releases.length], [{ A: '1' }, 4]);

    controller.failures.set('destroyApp', lost);
    await apps.destroy(id, 'shop', context());
    assert.equal(controller.apps.size, 0);
  });

  for (const [call, change, outcome] of [
    [
      'setConfig',
      () => apps.setConfig(id, 'shop', { A: '1' }, context()),
      /shop is back on its previous configuration\.$/,
    ],
    ['rollBack', () => apps.rollBack(id, 'shop', 2, context()), /shop runs v3 again\.$/],
  ] as const) {
    it(`A change by ${call} is taken back within ten minutes when the controller's node fails in the middle`, async () => {
      const shop = controller.add('shop', 2);
      const { clock, cluster } = harness.world;
      const start = clock.now();
      cluster.etcdKeys.set('/deis/controller/host', '10.132.0.1');
      controller.onCall = (name) => {
        if (name !== call) return;
        controller.onCall = () => undefined;
        shop.processes = shop.processes.map((process, i) => (i === 0 ? process : { ...process, release: 'v3' }));
        cluster.etcdKeys.set('/deis/controller/host', '10.132.0.2');
        throw lost;
      };

      await assert.rejects(change(), (error) => {
        assert.match(String(error), /controller stopped during the release/);
        assert.match(String(error), outcome);
        return true;
      });

      assert.ok(clock.now() - start < 10 * 60_000);
      assert.equal(new Set(shop.processes.map(({ release }) => release)).size, 1);
    });
  }

  it('A rollback whose image is gone leaves the app with its processes', async () => {
    const shop = controller.add('shop', 2);
    shop.images = [
      { types: ['cmd'], releases: [2] },
      { types: ['web'], releases: [3] },
    ];
    controller.failures.set('rollBack', new ClusterError('No image.', { code: 'controllerRefused' }));

    await assert.rejects(apps.rollBack(id, 'shop', 2, context()), /^ClusterError: No image\. shop runs v3 again\.$/);

    assert.deepEqual(
      shop.processes.map(({ type, release }) => `${type} ${release}`),
      ['web v5', 'web v5'],
    );
  });

  it('A rollback between a pushed app and a plain image keeps the number of processes', async () => {
    const shop = controller.add('shop', 2);
    shop.images = [
      { types: ['web', 'worker'], releases: [2] },
      { types: ['cmd'], releases: [3] },
    ];
    shop.structure = { cmd: 2 };
    shop.processes = shop.processes.map((process) => ({ ...process, type: 'cmd' }));

    await apps.rollBack(id, 'shop', 2, context());
    assert.deepEqual(
      shop.processes.map(({ type }) => type),
      ['web', 'web'],
    );
    assert.deepEqual((await apps.readScale(id, 'shop', context().signal)).types, ['web', 'worker']);

    await apps.rollBack(id, 'shop', 3, context());
    assert.deepEqual(
      shop.processes.map(({ type }) => type),
      ['cmd', 'cmd'],
    );
    assert.deepEqual((await apps.readScale(id, 'shop', context().signal)).types, ['cmd']);
  });

  it('A cancelled rollback leaves no app without processes', async () => {
    const shop = controller.add('shop', 2);
    shop.images = [
      { types: ['cmd'], releases: [2] },
      { types: ['web'], releases: [3] },
    ];
    const stop = new AbortController();
    controller.onCall = (name) => {
      if (name === 'scale') stop.abort();
    };

    await apps.rollBack(id, 'shop', 2, context(stop)).catch(() => undefined);

    assert.deepEqual(
      shop.processes.map(({ type }) => type),
      ['cmd', 'cmd'],
    );
  });

  it('Invalid input is refused before the controller is asked', async () => {
    const refusals = [
      apps.create(id, 'Web Shop', context()),
      apps.scale(id, 'shop', { web: -1 }, context()),
      apps.scale(id, 'shop', { web: 101 }, context()),
      apps.scale(id, 'shop', { 'web server': 1 }, context()),
      apps.setConfig(id, 'shop', { '1ST': 'x' }, context()),
      apps.addDomain(id, 'shop', '1.2.3.4.sslip.io', context()),
      apps.run(id, 'shop', ' ', context()),
    ];
    for (const refusal of refusals) await assert.rejects(refusal, code('invalidInput'));
    assert.deepEqual(controller.calls, []);
  });

  it('A value that looks like a time is named, and can be removed while the app has another one', async () => {
    const shop = controller.add('shop', 1);
    shop.config = { SINCE: '2024-06-20', UNTIL: '2025-01-01' };

    await assert.rejects(apps.setConfig(id, 'shop', { A: '1' }, context()), /a date or a time: SINCE, UNTIL\./);
    assert.equal(shop.releases.length, 3);

    assert.match((await apps.setConfig(id, 'shop', { SINCE: null }, context())) ?? '', /a time: UNTIL\./);
    assert.deepEqual([shop.config, shop.processes[0]?.release], [{ UNTIL: '2025-01-01' }, 'v4']);
    assert.equal(await apps.setConfig(id, 'shop', { UNTIL: '2025-01-01T00:00:00Z' }, context()), undefined);
  });

  for (const [what, earlier, current, named] of [
    ['a time', { DAY: '2024-06-20' }, {}, /a time: DAY\./],
    ['the same time as the current one', { DAY: '2024-06-20' }, { DAY: '2024-06-20' }, /a time: DAY\./],
    ['too many bytes', { BIG: 'x'.repeat(70_000) }, {}, /The longest: BIG \(70000 characters\)/],
  ] as const) {
    it(`A rollback to a release with ${what} names the variable, and the app runs what it ran`, async () => {
      const shop = controller.add('shop', 1);
      shop.config = current;
      shop.configs.set(2, earlier).set(3, current);

      await assert.rejects(apps.rollBack(id, 'shop', 2, context()), (error) => {
        assert.match(String(error), named);
        assert.match(String(error), /v2 has this configuration: choose another release\. shop runs v3 again\.$/);
        return true;
      });

      assert.deepEqual([shop.config, shop.processes[0]?.release], [current, `v${shop.releases.length}`]);
    });
  }

  it('A deploy names the variable that would break its release', async () => {
    const shop = controller.add('shop', 1);
    const deploy = () =>
      deploys.deploy(id, 'shop', { kind: 'image', image: 'ann/shop' }, { ...context(), write: () => undefined });

    shop.config = { API_VERSION: '2024-06-20' };
    await assert.rejects(deploy(), /a date or a time: API_VERSION\. Run Set App Configuration/);
    shop.config = { A: 'a'.repeat(32_768), B: 'b'.repeat(32_768) };
    await assert.rejects(deploy(), /without any variables\. The longest: A \(32768 characters\), B/);
    assert.equal(shop.releases.length, 3);
  });

  it('A rollback to a release from before a time works', async () => {
    const shop = controller.add('shop', 1);
    shop.config = { DAY: '2024-06-20' };

    await apps.rollBack(id, 'shop', 2, context());

    assert.deepEqual([shop.config, shop.sentConfig], [{}, {}]);
  });

  it('After a failed first deploy, a value is kept at once for the next deploy', async () => {
    const shop = controller.add('shop');
    shop.releases.unshift({ version: 2, summary: '' });
    shop.images = [{ types: ['cmd'], releases: [2], isMissing: true }];
    const start = harness.world.clock.now();

    await apps.setConfig(id, 'shop', { A: '1' }, context());

    assert.deepEqual([shop.config, harness.world.clock.now() - start < 15_000], [{ A: '1' }, true]);
    await assert.rejects(apps.rollBack(id, 'shop', 2, context()), /v2 of shop has no image/);
    await assert.rejects(apps.run(id, 'shop', 'env', context()), /Run Deploy App first/);
  });

  it("A domain is refused only if it is the platform's or another app's address", async () => {
    harness.world.cluster.etcdKeys.set('/deis/platform/domain', 'example.com');
    controller.add('shop', 1);
    const blog = controller.add('blog', 1);

    for (const domain of ['shop.example.com', 'shop.localhost', 'deis.example.com', 'deis-store.example.com']) {
      await assert.rejects(apps.addDomain(id, 'blog', domain, context()), /address of the (?:app shop|platform)/);
    }
    const free = ['blog.example.com', 'www.example.com', 'shop.example.org', 'www.shop.example.com', 'example.com'];
    for (const domain of free) await apps.addDomain(id, 'blog', domain, context());
    assert.deepEqual(blog.domains, free);
  });

  it('An app with a name that is refused today can be destroyed', async () => {
    controller.add('deis-controller', 1);

    await apps.destroy(id, 'deis-controller', context());

    assert.equal(controller.apps.size, 0);
  });

  it('The error for an unknown app names the existing ones', async () => {
    controller.add('shop', 1);

    await assert.rejects(apps.scale(id, 'shpo', { web: 2 }, context()), /has no app "shpo"\. Its apps: shop\./);
  });

  it('Configuration is set and removed, and only its names can be read', async () => {
    controller.add('shop', 1).config = { OLD: '1' };

    await apps.setConfig(id, 'shop', { TOKEN: 'secret', OLD: null }, context());

    assert.deepEqual(controller.apps.get('shop')?.config, { TOKEN: 'secret' });
    const details = await apps.readDetails(id, 'shop', context().signal);
    assert.deepEqual(details.configNames, ['TOKEN']);
    assert.ok(!JSON.stringify(details).includes('secret'));
  });

  it('After a refused configuration, the next change starts from the one that the app runs with', async () => {
    const shop = controller.add('shop', 1);
    shop.config = { LEVEL: 'info' };
    controller.isHealthyWith = ({ HEALTHCHECK_URL: url }) => url !== 'health';

    const refused = apps.setConfig(id, 'shop', { HEALTHCHECK_URL: 'health', LEVEL: 'debug' }, context());
    await assert.rejects(refused, /health check.* shop is back on its previous configuration\.$/);
    assert.deepEqual(shop.sentConfig, { LEVEL: 'info' });

    await apps.setConfig(id, 'shop', { A: '1' }, context());
    assert.deepEqual(shop.config, { LEVEL: 'info', A: '1' });
  });

  it('An app whose earlier configuration is refused too runs its earlier release', async () => {
    const shop = controller.add('shop', 1);
    controller.failures.set('setConfig', new ClusterError('No registry.', { code: 'controllerUnavailable' }));
    controller.isHealthyWith = ({ A: a }) => a !== undefined;

    await assert.rejects(apps.setConfig(id, 'shop', { A: '1' }, context()), /No registry\. shop runs v3 again\.$/);

    assert.deepEqual([shop.config, shop.sentConfig], [{}, {}]);
  });

  for (const [what, isConfiguring, problem] of [
    ['is refused', true, /^ClusterError: Another change is running\.$/],
    ['has failed its health check', false, /health check A change to shop is still running and may contain/],
  ] as const) {
    it(`A change that ${what} during another one leaves the processes of both`, async () => {
      const shop = controller.add('shop', 1);
      shop.processes.push(...shop.processes.map((process) => ({ ...process, release: 'v4' })));
      controller.isConfiguring = isConfiguring;
      controller.isHealthyWith = () => {
        controller.isConfiguring = true;
        return false;
      };

      await assert.rejects(apps.setConfig(id, 'shop', { A: '1' }, context()), problem);

      assert.deepEqual([shop.processes.length, controller.calls.includes('scale')], [2, false]);
    });
  }

  it('After a rollback, the next change of the configuration does not bring back a value of a later release', async () => {
    const shop = controller.add('shop', 1);
    shop.config = { LEVEL: 'info' };
    shop.configs.set(3, shop.config);
    await apps.setConfig(id, 'shop', { LEVEL: 'debug', B: 'bad' }, context());

    await apps.rollBack(id, 'shop', 3, context());
    await apps.setConfig(id, 'shop', { C: '1' }, context());

    assert.deepEqual(shop.config, { LEVEL: 'info', C: '1' });
  });

  it('A cancel after the controller has the request says that it is too late', async () => {
    const changes = {
      scale: (stop: AbortController) => apps.scale(id, 'shop', { web: 2 }, context(stop)),
      setConfig: (stop: AbortController) => apps.setConfig(id, 'shop', { A: '1' }, context(stop)),
      rollBack: (stop: AbortController) => apps.rollBack(id, 'shop', 2, context(stop)),
      destroyApp: (stop: AbortController) => apps.destroy(id, 'shop', context(stop)),
    };
    controller.add('shop', 1);
    for (const [call, change] of Object.entries(changes)) {
      const stop = new AbortController();
      controller.onCall = (name) => {
        if (name !== call) return;
        stop.abort();
        // A connection ends with the signal that it was opened with.
        controller.throwIfStopped();
      };
      await assert.rejects(change(stop), /too late to cancel ".* shop/i, call);
    }
    assert.equal(controller.apps.size, 0);
  });

  it('A change that can not be cancelled reports its failure also after a cancel', async () => {
    controller.add('shop', 1);
    const stop = new AbortController();
    controller.onCall = (name) => {
      if (name === 'rollBack') stop.abort();
    };
    controller.failures.set('rollBack', new ClusterError('No database.', { code: 'controllerUnavailable' }));

    await assert.rejects(apps.rollBack(id, 'shop', 2, context(stop)), /No database\. shop runs v3 again\.$/);
  });

  it('A cancel before the controller has the request is silent, and changes nothing', async () => {
    controller.add('shop', 1);
    const stop = new AbortController();
    const isUp = (): Promise<boolean> => {
      stop.abort();
      return Promise.resolve(false);
    };
    Object.assign(controller.api, { isUp });

    await assert.rejects(apps.destroy(id, 'shop', context(stop)), isCancelled);

    assert.deepEqual([...controller.apps.keys()], ['shop']);
  });

  it('An app is read as soon as the database answers, which starts after the controller', async () => {
    controller.add('shop', 1);
    controller.failures.set('listBuilds', new ClusterError('Failed (500).', { code: 'controllerUnavailable' }));

    assert.deepEqual((await apps.readScale(id, 'shop', context().signal)).types, ['web']);
  });

  it('The log is read as the controller sends it, also if that quotes it', async () => {
    controller.add('shop', 1).log = '"2016-05-20T11:22:33UTC shop[web.1]: said \\"hi\\"\\nnext\\n"';

    const lines = '2016-05-20T11:22:33UTC shop[web.1]: said "hi"\nnext\n';
    assert.equal(await apps.readLogs(id, 'shop', 10, context().signal), lines);
    controller.add('shop', 1).log = lines;
    assert.equal(await apps.readLogs(id, 'shop', 10, context().signal), lines);
  });

  it('Without a known administrator the error offers the login', async () => {
    await harness.world.secrets.delete(adminSecret(id));

    await assert.rejects(
      apps.scale(id, 'shop', { web: 2 }, context()),
      (error) => ClusterError.is(error, 'loginRejected') && error.remedy === 'logIn',
    );
  });
});
