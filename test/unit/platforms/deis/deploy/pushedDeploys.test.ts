import assert from 'node:assert/strict';
import { beforeEach, describe, it } from 'node:test';
import { ClusterError } from '../../../../../src/core/model/errors';
import type { NodeConnection } from '../../../../../src/core/ports/nodeConnection';
import type { Controller } from '../../../../../src/platforms/deis/clients/controllerApi';
import { preparePushKey } from '../../../../../src/platforms/deis/deploy/pushKey';
import type { FakeApp } from '../apps/fakeController';
import { useDeisV1 } from './deisDeploys';

describe('A deploy', () => {
  const { v1, deploy } = useDeisV1();

  describe('with git push', () => {
    const pushed = { kind: 'git', folder: '/shop', withChanges: false } as const;
    beforeEach(async () => {
      const hostKey = await preparePushKey({ ...v1.run, signal: new AbortController().signal });
      v1.harness.world.cluster.etcdKeys.set('/deis/builder/sshHostecdsaKey', hostKey);
      v1.harness.world.exposed.add('deis-1:2222');
    });

    /** What deis-builder does after it has built a folder without a Dockerfile. */
    function launch(write: (text: string) => void, type = 'web'): void {
      write('remote: -----> Launching... \n');
      const shop = v1.controller.apps.get('shop');
      assert.ok(shop);
      shop.images.push({ types: [type], releases: [4] });
      shop.releases.unshift({ version: 4, summary: '' });
      shop.processes = shop.processes.map((process) => ({ ...process, release: 'v4' }));
    }

    function addWithCommand(): FakeApp {
      const shop = v1.controller.add('shop', 2);
      shop.structure = { cmd: 2 };
      shop.processes = shop.processes.map((process) => ({ ...process, type: 'cmd' }));
      shop.images = [{ types: ['cmd'], releases: [2, 3] }];
      return shop;
    }
    /** For what another window does meanwhile. */
    const connect = (): Controller => v1.controller.api.open({} as NodeConnection, 'token');
    const types = ({ processes }: FakeApp): string[] => processes.map(({ type }) => type);

    it('A release that can no longer be cancelled gets its processes', async () => {
      const shop = addWithCommand();
      const stop = new AbortController();
      v1.push = async (signal, write) => {
        launch(write);
        stop.abort();
        await Promise.resolve();
        signal.throwIfAborted();
        return 0;
      };

      await assert.rejects(deploy(stop, pushed), /Too late to cancel[^]* choose v3\.$/);

      assert.deepEqual(types(shop), ['web', 'web']);
    });

    it('A push that is cancelled before the release changes nothing', async () => {
      const shop = addWithCommand();
      const stop = new AbortController();
      v1.push = (signal, write) => {
        write('remote: Step 1 : FROM nginx\n');
        stop.abort();
        return Promise.reject(signal.reason as Error);
      };

      await assert.rejects(deploy(stop, pushed), { name: 'AbortError' });

      assert.deepEqual([types(shop), shop.releases.length], [['cmd', 'cmd'], 3]);
    });

    it('A release whose connection is lost is completed', async () => {
      const shop = addWithCommand();
      v1.push = (_signal, write) => {
        launch(write);
        return Promise.resolve(128);
      };

      assert.equal((await deploy(undefined, pushed)).release, 4);

      assert.deepEqual(types(shop), ['web', 'web']);
    });

    it('An app runs its earlier release again when the controller has failed during a pushed release', async () => {
      const shop = v1.controller.add('shop', 2);
      v1.push = (_signal, write) => {
        launch(write);
        shop.processes = shop.processes.slice(1).map((process) => ({ ...process, release: 'v3' }));
        return Promise.resolve(128);
      };

      await assert.rejects(deploy(undefined, pushed), /has not replaced the processes[^]* shop runs v3 again\.$/);

      assert.deepEqual(types(shop), ['web', 'web']);
    });

    it('The wait for a release whose connection is lost can be cancelled, and the app keeps its number of processes', async () => {
      const shop = v1.controller.add('shop', 2);
      const stop = new AbortController();
      v1.push = (_signal, write) => {
        launch(write);
        // The controller is replacing them.
        shop.processes.push(...shop.processes.map((process) => ({ ...process, release: 'v3' })));
        v1.controller.onCall = (name) => {
          if (name === 'listProcesses') stop.abort();
        };
        return Promise.resolve(128);
      };

      await assert.rejects(deploy(stop, pushed), { name: 'AbortError' });

      assert.deepEqual(types(shop), ['web', 'web']);
    });

    it('A release whose connection is lost is completed when the controller runs again', async () => {
      const shop = addWithCommand();
      v1.push = (_signal, write) => {
        launch(write);
        let looks = 0;
        v1.controller.isDown = true;
        v1.controller.api.isUp = () => {
          v1.controller.isDown = ++looks < 5;
          return Promise.resolve(!v1.controller.isDown);
        };
        return Promise.resolve(128);
      };

      assert.equal((await deploy(undefined, pushed)).release, 4);

      assert.deepEqual(types(shop), ['web', 'web']);
    });

    it('An app keeps running when the processes of a pushed release fail', async () => {
      const shop = v1.controller.add('shop', 2);
      v1.push = (_signal, write) => {
        launch(write, 'cmd');
        shop.processes = [];
        const failure = new ClusterError('The health check failed.', { code: 'controllerRefused' });
        v1.controller.failures.set('scale', failure);
        return Promise.resolve(0);
      };

      await assert.rejects(deploy(undefined, pushed), /The health check failed\. shop runs v3 again\.$/);

      assert.deepEqual(types(shop), ['web', 'web']);
    });

    it('An app keeps running when the controller refuses the release', async () => {
      const shop = v1.controller.add('shop', 2);
      v1.push = (_signal, write) => {
        write('remote: -----> Launching... \nremote:  !     ERROR: Failed to launch container\n');
        shop.processes = [];
        return Promise.resolve(1);
      };

      await assert.rejects(deploy(undefined, pushed), /could not release it[^]* shop runs v3 again\.$/);

      assert.deepEqual(types(shop), ['web', 'web']);
    });

    for (const [what, isWithdrawn] of [
      ['withdraws the release', true],
      ['keeps the release', false],
    ] as const) {
      it(`A configuration that was set during the build stays when the controller can not start the app and ${what}`, async () => {
        const shop = v1.controller.add('shop', 2);
        v1.push = async (_signal, write) => {
          await connect().setConfig('shop', { A: '1' });
          write('remote: -----> Launching... \n');
          if (!isWithdrawn) {
            shop.images.push({ types: ['web'], releases: [5] });
            shop.releases.unshift({ version: 5, summary: '' });
          }
          write('remote:  !     ERROR: Failed to launch container\n');
          shop.processes = [];
          return 1;
        };

        await assert.rejects(deploy(undefined, pushed), /could not release it[^]* shop runs v4 again\.$/);

        assert.deepEqual([types(shop), v1.controller.calls.includes('rollBack')], [['web', 'web'], !isWithdrawn]);
      });
    }

    it('Processes that were started during the build stay when the controller refuses the release', async () => {
      const shop = v1.controller.add('shop', 2);
      v1.push = async (_signal, write) => {
        await connect().scale('shop', { web: 3 });
        write('remote: -----> Launching... \nremote:  !     ERROR: Failed to launch container\n');
        shop.processes = [];
        return 1;
      };

      await assert.rejects(deploy(undefined, pushed), /could not release it/);

      assert.equal(shop.processes.length, 3);
    });

    it('A configuration that was set during the build is not taken for the release whose connection was lost', async () => {
      const shop = v1.controller.add('shop', 2);
      v1.push = async (_signal, write) => {
        await connect().setConfig('shop', { A: '1' });
        write('remote: -----> Launching... \n');
        return 128;
      };

      await assert.rejects(deploy(undefined, pushed), /git push failed/);

      assert.deepEqual([types(shop), shop.releases[0]?.version], [['web', 'web'], 4]);
    });

    it('A connection that is lost during the build is not reported as an error in the Dockerfile', async () => {
      addWithCommand();
      v1.push = (_signal, write) => {
        write('remote: Step 1 : FROM nginx\nremote: Step 2 : RUN make\nremote: mkdir: permission denied\n');
        write('fatal: the remote end hung up unexpectedly\n');
        return Promise.resolve(128);
      };

      await assert.rejects(deploy(undefined, pushed), /git push failed: fatal: the remote end hung up unexpectedly\./);
    });

    it('A failed build names the line of the Dockerfile only if that file is what was pushed', async () => {
      addWithCommand();
      v1.push = (_signal, write) => {
        write('remote: Step 1 : FROM nginx\nremote: Step 2 : RUN make\nremote: returned a non-zero code: 2\n');
        write('!\tHEAD:refs/heads/master\t[remote rejected] (pre-receive hook declined)\n');
        return Promise.resolve(1);
      };
      await assert.rejects(deploy(undefined, pushed), { code: 'buildFailed', line: 2 });

      v1.changes = ['Dockerfile'];
      await assert.rejects(deploy(undefined, pushed), { code: 'buildFailed', line: undefined });
    });
  });

  it('git push gets a key of its own after Log In as Administrator with another account', async () => {
    const prepare = (): Promise<string> => preparePushKey({ ...v1.run, signal: new AbortController().signal });
    const first = await prepare();
    v1.controller.user = 'bob';

    const second = await prepare();

    assert.notEqual(second, first);
    assert.equal(await prepare(), second);
    assert.deepEqual(
      v1.controller.keys.map(({ owner }) => owner),
      ['ann', 'bob'],
    );
  });
});
