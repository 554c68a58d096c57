import assert from 'node:assert/strict';
import { after, before, beforeEach, describe, it } from 'node:test';
import type { DeployContext } from '../../../../../src/core/ports/apps';
import { releaseImage } from '../../../../../src/platforms/deis/deploy/release';
import { releasePush } from '../../../../../src/platforms/deis/deploy/releasePush';
import { ClusterError } from '../../../../../src/core/model/errors';
import type { Run } from '../../../../../src/core/ports/step';
import { FakeController, type FakeApp } from '../apps/fakeController';
import { code, context, Harness } from '../../../fakes/harness';
import { runAsAdministrator } from './runAsAdministrator';

const HOST_KEY = '/deis/controller/host';
const TEN_MINUTES = 10 * 60_000;

describe('A release that is never completed', () => {
  let harness: Harness;
  let controller: FakeController;
  let shop: FakeApp;
  let run: Run;
  before(async () => {
    harness = await Harness.create();
    run = await runAsAdministrator(harness);
  });
  beforeEach(() => {
    controller = new FakeController();
    Object.assign(harness.world.platform.clients, { controllers: controller.api });
    harness.world.cluster.etcdKeys.set('/deis/registry/host', '10.132.0.1');
    harness.world.cluster.etcdKeys.set(HOST_KEY, '10.132.0.1');
    shop = controller.add('shop', 2);
    shop.processes = shop.processes.map((process) => ({ ...process, type: 'cmd' }));
    Object.assign(shop, { structure: { cmd: 2 }, images: [{ types: ['cmd'], releases: [2, 3] }] });
  });
  after(() => harness.dispose());

  /** The controller has replaced one of two processes when the connection through its node breaks. */
  async function release(whenLost: () => void): Promise<void> {
    controller.onCall = (name) => {
      if (name !== 'deploy') return;
      controller.onCall = () => undefined;
      shop.processes = shop.processes.map((process, i) => (i === 0 ? process : { ...process, release: 'v3' }));
      whenLost();
      throw new ClusterError('The connection was lost.', { code: 'sshClosed' });
    };
    await releaseImage(run, { app: 'shop', isNewApp: false }, { image: 'nginx:1.17' });
  }

  it('When the controller has moved to another node, the app runs its earlier release again within ten minutes', async () => {
    const start = harness.world.clock.now();

    await assert.rejects(
      release(() => {
        // As soon as the deploy waits.
        void harness.world.clock.sleep(60_000).then(() => harness.world.cluster.etcdKeys.set(HOST_KEY, '10.132.0.2'));
      }),
      /controller stopped during the release[^]* shop runs v3 again\.$/,
    );

    assert.ok(harness.world.clock.now() - start < TEN_MINUTES);
  });

  it('When the controller moves during a git push, the push ends and the app runs its earlier release again', async () => {
    const { clock, cluster } = harness.world;
    const push = async ({ signal }: Run, { write }: DeployContext): Promise<void> => {
      write('remote: -----> Launching... \n');
      shop.processes = shop.processes.slice(1);
      await clock.sleep(60_000);
      cluster.etcdKeys.set(HOST_KEY, '10.132.0.2');
      await clock.sleep(2 * TEN_MINUTES, signal);
    };

    await assert.rejects(
      releasePush(run, { app: 'shop', isNewApp: false }, { ...context(), write: () => undefined }, push),
      /controller stopped during the release[^]* shop runs v3 again\.$/,
    );

    assert.equal(shop.processes.length, 2);
  });

  it('A lost quorum is named within ten minutes', async () => {
    const start = harness.world.clock.now();
    const { droplets } = harness.world.cloud;

    await assert.rejects(
      release(() => {
        for (const droplet of droplets.slice(1)) droplet.isOn = false;
      }),
      code('quorumLost'),
    );

    assert.ok(harness.world.clock.now() - start < TEN_MINUTES);
  });
});
