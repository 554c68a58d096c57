import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { createClock } from '../../../../src/adapters/net/clock';
import type { Certificate } from '../../../../src/core/model/apps/https';
import { AppWatch } from '../../../../src/core/apps/appWatch';
import { ClusterError } from '../../../../src/core/model/errors';
import type { ClusterSnapshot } from '../../../../src/core/model/cluster/snapshot';
import type { PlatformApps } from '../../../../src/core/ports/apps';
import { readDetails } from '../../../../src/platforms/deis/apps/appDetails';
import { unitSeen } from '../../../samples';
import { FakeTime } from '../watch/fakeTime';
import { silentLog } from '../watch/fakeWorld';
import { FakeController } from '../../platforms/deis/apps/fakeController';
import { inFleet } from '../../../software';

describe('The apps that the tree shows', () => {
  let time: FakeTime;
  let controller: FakeController;
  let units: ClusterSnapshot['units'][number][];
  let changes: number;
  let isLoggedIn: boolean;
  let shop: ReturnType<FakeController['add']>;
  let watch: AppWatch;
  let certificates: Certificate[];
  let memoryMb: number;
  beforeEach(() => {
    [time, controller, units, changes, isLoggedIn] = [new FakeTime(), new FakeController(), [], 0, true];
    certificates = [];
    memoryMb = 100;
    shop = controller.add('shop', 1);
    shop.config = { TOKEN: 'secret' };
    const api = controller.api.open({} as never, '');
    const apps: Partial<PlatformApps> = {
      list: () =>
        isLoggedIn
          ? api.listApps().then((all) => all.map((app) => ({ ...app, certificates, memoryMb })))
          : Promise.reject(new ClusterError('Log in.', { code: 'loginRejected' })),
      readDetails: (_run, app) => readDetails(api, app, createClock()),
      readConfig: (_run, app) => api.getConfig(app),
    };
    watch = new AppWatch({
      // Nothing else of the snapshot and the run is used.
      clusters: () => [{ id: 'c', platform: { state: 'complete' }, ...inFleet(units) }] as unknown as ClusterSnapshot[],
      open: () => Promise.resolve({ platform: { apps }, provider: {}, journal: { data: { nodes: [] } } } as never),
      time,
      log: silentLog,
      onDidChange: () => (changes += 1),
    });
  });
  afterEach(() => watch.dispose());

  it('An unchanged list costs one call every ten seconds, and none without watchers', async () => {
    const handle = watch.watch();
    await time.advance(60_000);
    assert.deepEqual([...new Set(controller.calls)], ['listApps']);
    assert.deepEqual([controller.calls.length, changes], [7, 1]);

    handle.dispose();
    await time.advance(60_000);
    assert.equal(controller.calls.length, 7);
  });

  it('Memory is news only after a clear change, and at most once a minute', async () => {
    const after = async (seconds: number, ...readings: number[]) => {
      for (memoryMb of readings) await time.advance(seconds * 1000);
      return [watch.appsOf('c')?.apps[0]?.memoryMb, changes];
    };
    watch.watch();
    assert.deepEqual(await after(30, 100, 111, 92, 104, 87, 113), [100, 1]);
    assert.deepEqual(await after(10, 180, 90, 170, 95), [180, 2]);
    assert.deepEqual(await after(30, 95), [95, 3]);
  });

  it('Values with http:// are named once their address has a certificate, and are read once for each release', async () => {
    shop.config = {
      URL: 'http://shop.test/a',
      SOCKETS: '["ws://shop.test"]',
      BOTH: 'http://shop.test,https://shop.test',
      OTHERS: 'http://shop.test.example http://shop.test:8080 http://api.internal shop.test',
    };
    const named = () => watch.appsOf('c')?.apps[0]?.plainValues;
    watch.watch();
    await time.advance(1);
    assert.equal(named(), undefined);

    certificates = [{ domain: 'shop.test', state: 'issued', expiresAt: 1, hasSharedQuota: false }];
    await time.advance(60_000);
    assert.deepEqual(named(), ['URL', 'SOCKETS']);
    assert.equal(controller.calls.filter((call) => call === 'getConfig').length, 1);

    shop.config = { URL: 'https://shop.test/a' };
    await watch.reread('c');
    assert.equal(named(), undefined);
  });

  it('The details of an app are read while its row is open', async () => {
    watch.watch();
    await time.advance(1);
    assert.equal(watch.detailsOf('c', 'shop'), undefined);
    await time.advance(1);
    assert.deepEqual(watch.detailsOf('c', 'shop')?.configNames, ['TOKEN']);

    const count = (): number => controller.calls.filter((call) => call === 'getConfig').length;
    await time.advance(20_000);
    assert.equal(count(), 1, 'nothing has changed');
    units = [unitSeen('shop_v2.web.1.service', 'active running', 2)];
    watch.noticeChange();
    await time.advance(1);
    assert.equal(count(), 2, 'fleet shows a new release');
    await time.advance(120_000);
    const before = count();
    await time.advance(120_000);
    assert.equal(count(), before, 'the row is closed');
  });

  it('A change is shown at once, although the details were being read just before it', async () => {
    watch.detailsOf('c', 'shop');
    watch.watch();
    for (let turns = 0; !controller.calls.includes('getConfig') && turns < 1_000; turns++) await Promise.resolve();
    shop.config = { COLOUR: 'red' };

    await watch.reread('c');

    assert.deepEqual(watch.detailsOf('c', 'shop')?.configNames, ['COLOUR']);
  });

  it('The last known apps stay while the controller is away', async () => {
    watch.watch();
    await time.advance(1);
    const seenAt = watch.appsOf('c')?.seenAt;
    controller.isDown = true;
    await time.advance(60_000);

    const known = watch.appsOf('c');
    assert.deepEqual([known?.apps.map(({ id }) => id), known?.seenAt], [['shop'], seenAt]);
    assert.match(known?.problem ?? '', /not running/);
    assert.equal(changes, 2);
  });

  it('The tree can offer the login when the administrator is not known', async () => {
    isLoggedIn = false;
    watch.watch();
    await time.advance(1);

    assert.equal(watch.appsOf('c')?.needsLogin, true);
  });
});
