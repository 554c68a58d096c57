import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { cancelledByDestroy, ClusterError, isCancelledByDestroy } from '../../../../../src/core/model/errors';
import { code } from '../../../fakes/harness';
import { useDeisV1 } from './deisDeploys';

describe('A deploy of an image', () => {
  const { v1, deploy } = useDeisV1();

  const WAITING = 'Waiting for the first answer';

  it('An app that was pushed with git before keeps its number of processes', async () => {
    const shop = v1.controller.add('shop', 3);

    await deploy();

    assert.deepEqual(shop.structure, { cmd: 3 });
    assert.equal(shop.processes.length, 3);
  });

  it('A release that can no longer be cancelled is completed with its processes', async () => {
    const shop = v1.controller.add('shop', 3);
    const stop = new AbortController();
    v1.controller.onCall = (name) => {
      if (name === 'deploy') stop.abort();
    };

    await assert.rejects(deploy(stop), /Too late to cancel/);

    assert.equal(shop.processes.length, 3);
  });

  it('An app keeps running when the controller can not pull the image of its next release', async () => {
    const shop = v1.controller.add('shop', 3);
    v1.controller.missingImages.add('nginx:1.17');

    await assert.rejects(deploy(), /Can't release nginx:1\.17\. shop runs v3 again\./);

    assert.deepEqual(
      shop.processes.map(({ type, release }) => `${type} ${release}`),
      ['web v5', 'web v5', 'web v5'],
    );
  });

  it('An image is not released while the registry of the platform is missing, so that the app keeps running', async () => {
    const shop = v1.controller.add('shop', 3);
    v1.harness.world.cluster.etcdKeys.delete('/deis/registry/host');

    await assert.rejects(deploy(), /The registry of the platform is not running/);

    assert.deepEqual([shop.processes.length, v1.controller.calls.includes('deploy')], [3, false]);
  });

  it('An app that has lost its processes gets them back when the registry runs again', async () => {
    const shop = v1.controller.add('shop', 3);
    v1.controller.missingImages.add('nginx:1.17');
    let attempts = 0;
    v1.controller.onCall = (name) => {
      if (name === 'rollBack' && ++attempts < 4) throw new ClusterError('No registry.', { code: 'controllerRefused' });
    };

    await assert.rejects(deploy(), /shop runs v3 again\.$/);

    assert.equal(shop.processes.length, 3);
  });

  for (const [what, failing, hint] of [
    ['its current release', 'scale', /may be down: run Scale App to start its processes\.$/],
    ['a release before the current one', 'rollBack', /may be down: run Roll Back App and choose v3\.$/],
  ] as const) {
    it(`An app that could not be returned to ${what} is reported with the command that does it`, async () => {
      const shop = v1.controller.add('shop', 3);
      v1.controller.failsToStart = failing === 'scale';
      v1.controller.missingImages.add('nginx:1.17');
      v1.controller.onCall = (name) => {
        if (name !== failing) return;
        shop.processes = [];
        throw new ClusterError('No database.', { code: 'controllerUnavailable' });
      };

      await assert.rejects(deploy(), hint);
    });
  }

  it('A release that the controller has made is kept although this computer was offline meanwhile', async () => {
    const shop = v1.controller.add('shop', 3);
    let lostCalls = 0;
    v1.controller.onCall = (name) => {
      if (name === 'deploy') lostCalls = 12; // Through each node at least once.
      if (lostCalls-- > 0) throw new ClusterError('No node can be reached.', { code: 'sshUnreachable' });
    };

    assert.equal((await deploy()).release, 4);

    assert.equal(shop.processes.length, 3);
  });

  it('Destroy Cluster ends a release, and nothing is said about the app', async () => {
    v1.controller.add('shop', 3);
    const stop = new AbortController();
    v1.controller.onCall = (name) => {
      if (name === 'deploy') stop.abort(cancelledByDestroy());
      if (stop.signal.aborted) throw new ClusterError('No node can be reached.', { code: 'sshUnreachable' });
    };

    await assert.rejects(deploy(stop), isCancelledByDestroy);
  });

  it('An app keeps running when the processes of its next release fail', async () => {
    const shop = v1.controller.add('shop', 2);
    v1.controller.failsToStart = true;

    await assert.rejects(deploy(), /health check/);

    assert.equal(shop.processes.length, 2);
  });

  it('A first release that can no longer be cancelled is completed, and no release without an image is recommended', async () => {
    const shop = v1.controller.add('shop');
    const stop = new AbortController();
    v1.controller.onCall = (name) => {
      if (name === 'deploy') stop.abort();
    };

    await assert.rejects(deploy(stop), /Too late to cancel: [^:]* has completed it\.$/);

    assert.equal(shop.processes.length, 1);
  });

  it('A cancelled deploy removes the app that it has created', async () => {
    const stop = new AbortController();
    v1.controller.onCall = (name) => {
      if (name === 'createApp') stop.abort();
    };

    await assert.rejects(deploy(stop), { name: 'AbortError' });

    assert.deepEqual([...v1.controller.apps.keys()], []);
  });

  it('A cancelled deploy keeps an app that was created elsewhere in the meantime', async () => {
    const stop = new AbortController();
    v1.controller.onCall = (name) => {
      if (name !== 'listApps') return;
      if (v1.controller.apps.has('shop')) stop.abort();
      else v1.controller.add('shop', 1);
    };

    await assert.rejects(deploy(stop), { name: 'AbortError' });

    assert.deepEqual([...v1.controller.apps.keys()], ['shop']);
  });

  it('A deploy of an app that is scaled to 0 does not wait for an answer', async () => {
    const shop = v1.controller.add('shop', 1);
    Object.assign(shop, { structure: { web: 0 }, processes: [] });
    const reports: string[] = [];
    v1.onReport = (message) => void reports.push(message);

    assert.equal((await deploy()).isScaledToZero, true);

    assert.ok(!reports.includes(WAITING));
  });

  it('A cancel during the wait for the first answer ends only the wait, and the new app stays', async () => {
    const stop = new AbortController();
    v1.onReport = (message) => {
      if (message === WAITING) stop.abort();
    };

    const { isAnswering, release } = await deploy(stop);

    assert.deepEqual([isAnswering, release, [...v1.controller.apps.keys()]], [false, 2, ['shop']]);
  });

  it('Destroy Cluster ends the wait for the first answer and the deploy', async () => {
    const stop = new AbortController();
    v1.onReport = (message) => {
      if (message === WAITING) stop.abort(cancelledByDestroy());
    };

    await assert.rejects(deploy(stop), isCancelledByDestroy);
  });

  it('A new app whose release fails stays, so that its logs can be read', async () => {
    v1.controller.failsToStart = true;

    await assert.rejects(deploy(), code('controllerRefused'));

    assert.deepEqual([...v1.controller.apps.keys()], ['shop']);
  });
});
