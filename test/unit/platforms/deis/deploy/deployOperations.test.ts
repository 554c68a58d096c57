import assert from 'node:assert/strict';
import { buffer } from 'node:stream/consumers';
import { after, before, beforeEach, describe, it } from 'node:test';
import { folderReader } from '../../../../../src/adapters/folder/folderReader';
import { packSource } from '../../../../../src/platforms/deis/deploy/packSource';
import { folderOf } from '../../../core/deploy/plans';
import type { Controller } from '../../../../../src/platforms/deis/clients/controllerApi';
import { createDeployOperations, type Deployed } from '../../../../../src/core/deploy/deployOperations';
import type { Deploy, DeploySource, EnvFileOffer } from '../../../../../src/core/ports/apps';
import { preparePushKey } from '../../../../../src/platforms/deis/deploy/pushKey';
import { cancelledByDestroy, ClusterError, isCancelledByDestroy } from '../../../../../src/core/model/errors';
import type { OperatorParts } from '../../../../../src/core/operations/operatorParts';
import type { Run } from '../../../../../src/core/ports/step';
import type { NodeConnection } from '../../../../../src/core/ports/nodeConnection';
import { adminSecret } from '../../../../../src/core/model/cluster/secretKeys';
import { onMessage } from '../../../../onMessage';
import { SETTINGS, SPEC } from '../../../../samples';
import { FakeController, type FakeApp } from '../apps/fakeController';
import { code, Harness } from '../../../fakes/harness';

const WAITING = 'Waiting for the first answer';

describe('A deploy', () => {
  let harness: Harness;
  let controller: FakeController;
  let run: Omit<Run, 'signal'>;
  before(async () => {
    const created = await Harness.withCluster({ ...SPEC, installPlatform: false, openPorts: false });
    const { id } = created;
    harness = created.harness;
    const { provider, secrets, log } = harness.world;
    await secrets.store(adminSecret(id), JSON.stringify({ username: 'ann', password: 'p' }));
    const journal = { data: await harness.journal(id) } as unknown as Run['journal'];
    run = {
      clusterId: id,
      provider,
      platform: harness.world.platform,
      journal,
      secrets,
      log,
      settings: SETTINGS,
      report: () => undefined,
    };
  });
  beforeEach(() => {
    controller = new FakeController();
    Object.assign(harness.world.platform.clients, { controllers: controller.api });
    harness.world.cluster.etcdKeys.set('/deis/registry/host', '10.132.0.1');
  });
  after(() => harness.dispose());

  const image = { kind: 'image', image: 'nginx:1.17' } as const;
  /** Stands for git, and what it prints. */
  let push: (signal: AbortSignal, write: (text: string) => void) => Promise<number>;
  let changes: string[] = [];
  const deployTools = {
    folders: {
      list: () => Promise.resolve([]),
      readText: () => Promise.resolve(undefined),
      withDockerfile: () => ({ readText: () => Promise.resolve('FROM nginx\nRUN make\n') }),
    },
    git: {
      read: () => Promise.resolve({ hasCommits: true, changes }),
      push: (_push: unknown, signal: AbortSignal, write: (text: string) => void) => push(signal, write),
    },
  };

  /** Called with each message of the progress. */
  let onReport: (message: string) => void;
  beforeEach(() => (onReport = () => undefined));

  function deploy(
    stop = new AbortController(),
    source: DeploySource = image,
    tools: object = deployTools,
  ): Promise<Deployed> {
    // Only the parts that a deploy uses.
    const parts = {
      deps: { observer: { refresh: () => Promise.resolve() }, deployTools: tools },
      runner: { open: (_id: string, signal: AbortSignal) => Promise.resolve({ ...run, signal }) },
      operations: { beside: (_id: string, signal: AbortSignal, work: (s: AbortSignal) => unknown) => work(signal) },
      snapshotOf: (id: string) => ({ id, provider: 'practice', software: { title: 'Deis V1' } }),
      changed: () => undefined,
    } as unknown as OperatorParts;
    return createDeployOperations(parts, {} as never).deploy(run.clusterId, 'shop', source, {
      signal: stop.signal,
      report: onMessage((message) => onReport(message)),
      write: () => undefined,
    });
  }

  describe('of a folder with an .env file that git ignores', () => {
    const files = {
      Dockerfile: 'FROM node\nARG VITE_TITLE\nCOPY . .\nRUN make\nCMD serve\n',
      '.gitignore': '.env',
      '.env': 'PAY_KEY=live\nVITE_TITLE=Shop\n',
    };
    const tools = { folders: folderReader, git: { listTracked: () => Promise.resolve([]) } };

    it('stops a program if the running app would lose its values', async (t) => {
      controller.add('shop', 1);
      const source = { kind: 'docker', folder: await folderOf(t, files) } as const;

      await assert.rejects(deploy(undefined, source, tools), /would lose these values: PAY_KEY.*"dropEnvFile": true/);
    });

    it('sends only the public lines, and stores the values if the user wants that', async (t) => {
      const shop = controller.add('shop', 1);
      const context = { write: () => undefined, askAboutEnvFiles: ({ choices }: EnvFileOffer) => choices[0]?.values };
      const request = { ...tools, app: 'shop', context } as unknown as Deploy;
      const build = { folder: await folderOf(t, files), dockerfile: files.Dockerfile };

      const packed = await packSource({ ...run, signal: t.signal }, request, build);

      const sent = (await buffer(packed.open())).toString();
      assert.deepEqual([sent.includes('VITE_TITLE=Shop'), sent.includes('PAY_KEY')], [true, false]);
      assert.deepEqual(shop.config, { PAY_KEY: 'live', VITE_TITLE: 'Shop' });
    });
  });

  it('An app that was pushed with git before keeps its number of processes', async () => {
    const shop = controller.add('shop', 3);

    await deploy();

    assert.deepEqual(shop.structure, { cmd: 3 });
    assert.equal(shop.processes.length, 3);
  });

  it('A release that can no longer be cancelled is completed with its processes', async () => {
    const shop = controller.add('shop', 3);
    const stop = new AbortController();
    controller.onCall = (name) => {
      if (name === 'deploy') stop.abort();
    };

    await assert.rejects(deploy(stop), /Too late to cancel/);

    assert.equal(shop.processes.length, 3);
  });

  it('An app keeps running when the controller can not pull the image of its next release', async () => {
    const shop = controller.add('shop', 3);
    controller.missingImages.add('nginx:1.17');

    await assert.rejects(deploy(), /Can't release nginx:1\.17\. shop runs v3 again\./);

    assert.deepEqual(
      shop.processes.map(({ type, release }) => `${type} ${release}`),
      ['web v5', 'web v5', 'web v5'],
    );
  });

  it('An image is not released while the registry of the platform is missing, so that the app keeps running', async () => {
    const shop = controller.add('shop', 3);
    harness.world.cluster.etcdKeys.delete('/deis/registry/host');

    await assert.rejects(deploy(), /The registry of the platform is not running/);

    assert.deepEqual([shop.processes.length, controller.calls.includes('deploy')], [3, false]);
  });

  it('An app that has lost its processes gets them back when the registry runs again', async () => {
    const shop = controller.add('shop', 3);
    controller.missingImages.add('nginx:1.17');
    let attempts = 0;
    controller.onCall = (name) => {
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
      const shop = controller.add('shop', 3);
      controller.failsToStart = failing === 'scale';
      controller.missingImages.add('nginx:1.17');
      controller.onCall = (name) => {
        if (name !== failing) return;
        shop.processes = [];
        throw new ClusterError('No database.', { code: 'controllerUnavailable' });
      };

      await assert.rejects(deploy(), hint);
    });
  }

  it('A release that the controller has made is kept although this computer was offline meanwhile', async () => {
    const shop = controller.add('shop', 3);
    let lostCalls = 0;
    controller.onCall = (name) => {
      if (name === 'deploy') lostCalls = 12; // Through each node at least once.
      if (lostCalls-- > 0) throw new ClusterError('No node can be reached.', { code: 'sshUnreachable' });
    };

    assert.equal((await deploy()).release, 4);

    assert.equal(shop.processes.length, 3);
  });

  it('Destroy Cluster ends a release, and nothing is said about the app', async () => {
    controller.add('shop', 3);
    const stop = new AbortController();
    controller.onCall = (name) => {
      if (name === 'deploy') stop.abort(cancelledByDestroy());
      if (stop.signal.aborted) throw new ClusterError('No node can be reached.', { code: 'sshUnreachable' });
    };

    await assert.rejects(deploy(stop), isCancelledByDestroy);
  });

  it('An app keeps running when the processes of its next release fail', async () => {
    const shop = controller.add('shop', 2);
    controller.failsToStart = true;

    await assert.rejects(deploy(), /health check/);

    assert.equal(shop.processes.length, 2);
  });

  it('A first release that can no longer be cancelled is completed, and no release without an image is recommended', async () => {
    const shop = controller.add('shop');
    const stop = new AbortController();
    controller.onCall = (name) => {
      if (name === 'deploy') stop.abort();
    };

    await assert.rejects(deploy(stop), /Too late to cancel: [^:]* has completed it\.$/);

    assert.equal(shop.processes.length, 1);
  });

  it('A cancelled deploy removes the app that it has created', async () => {
    const stop = new AbortController();
    controller.onCall = (name) => {
      if (name === 'createApp') stop.abort();
    };

    await assert.rejects(deploy(stop), { name: 'AbortError' });

    assert.deepEqual([...controller.apps.keys()], []);
  });

  it('A cancelled deploy keeps an app that was created elsewhere in the meantime', async () => {
    const stop = new AbortController();
    controller.onCall = (name) => {
      if (name !== 'listApps') return;
      if (controller.apps.has('shop')) stop.abort();
      else controller.add('shop', 1);
    };

    await assert.rejects(deploy(stop), { name: 'AbortError' });

    assert.deepEqual([...controller.apps.keys()], ['shop']);
  });

  describe('with git push', () => {
    const pushed = { kind: 'git', folder: '/shop', withChanges: false } as const;
    before(async () => {
      const hostKey = await preparePushKey({ ...run, signal: new AbortController().signal });
      harness.world.cluster.etcdKeys.set('/deis/builder/sshHostecdsaKey', hostKey);
      harness.world.exposed.add('deis-1:2222');
    });
    beforeEach(() => (changes = []));

    /** What deis-builder does after it has built a folder without a Dockerfile. */
    function launch(write: (text: string) => void, type = 'web'): void {
      write('remote: -----> Launching... \n');
      const shop = controller.apps.get('shop');
      assert.ok(shop);
      shop.images.push({ types: [type], releases: [4] });
      shop.releases.unshift({ version: 4, summary: '' });
      shop.processes = shop.processes.map((process) => ({ ...process, release: 'v4' }));
    }

    function addWithCommand(): FakeApp {
      const shop = controller.add('shop', 2);
      shop.structure = { cmd: 2 };
      shop.processes = shop.processes.map((process) => ({ ...process, type: 'cmd' }));
      shop.images = [{ types: ['cmd'], releases: [2, 3] }];
      return shop;
    }
    /** For what another window does meanwhile. */
    const connect = (): Controller => controller.api.open({} as NodeConnection, 'token');
    const types = ({ processes }: FakeApp): string[] => processes.map(({ type }) => type);

    it('A release that can no longer be cancelled gets its processes', async () => {
      const shop = addWithCommand();
      const stop = new AbortController();
      push = async (signal, write) => {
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
      push = (signal, write) => {
        write('remote: Step 1 : FROM nginx\n');
        stop.abort();
        return Promise.reject(signal.reason as Error);
      };

      await assert.rejects(deploy(stop, pushed), { name: 'AbortError' });

      assert.deepEqual([types(shop), shop.releases.length], [['cmd', 'cmd'], 3]);
    });

    it('A release whose connection is lost is completed', async () => {
      const shop = addWithCommand();
      push = (_signal, write) => {
        launch(write);
        return Promise.resolve(128);
      };

      assert.equal((await deploy(undefined, pushed)).release, 4);

      assert.deepEqual(types(shop), ['web', 'web']);
    });

    it('An app runs its earlier release again when the controller has failed during a pushed release', async () => {
      const shop = controller.add('shop', 2);
      push = (_signal, write) => {
        launch(write);
        shop.processes = shop.processes.slice(1).map((process) => ({ ...process, release: 'v3' }));
        return Promise.resolve(128);
      };

      await assert.rejects(deploy(undefined, pushed), /has not replaced the processes[^]* shop runs v3 again\.$/);

      assert.deepEqual(types(shop), ['web', 'web']);
    });

    it('The wait for a release whose connection is lost can be cancelled, and the app keeps its number of processes', async () => {
      const shop = controller.add('shop', 2);
      const stop = new AbortController();
      push = (_signal, write) => {
        launch(write);
        // The controller is replacing them.
        shop.processes.push(...shop.processes.map((process) => ({ ...process, release: 'v3' })));
        controller.onCall = (name) => {
          if (name === 'listProcesses') stop.abort();
        };
        return Promise.resolve(128);
      };

      await assert.rejects(deploy(stop, pushed), { name: 'AbortError' });

      assert.deepEqual(types(shop), ['web', 'web']);
    });

    it('A release whose connection is lost is completed when the controller runs again', async () => {
      const shop = addWithCommand();
      push = (_signal, write) => {
        launch(write);
        let looks = 0;
        controller.isDown = true;
        controller.api.isUp = () => {
          controller.isDown = ++looks < 5;
          return Promise.resolve(!controller.isDown);
        };
        return Promise.resolve(128);
      };

      assert.equal((await deploy(undefined, pushed)).release, 4);

      assert.deepEqual(types(shop), ['web', 'web']);
    });

    it('An app keeps running when the processes of a pushed release fail', async () => {
      const shop = controller.add('shop', 2);
      push = (_signal, write) => {
        launch(write, 'cmd');
        shop.processes = [];
        const failure = new ClusterError('The health check failed.', { code: 'controllerRefused' });
        controller.failures.set('scale', failure);
        return Promise.resolve(0);
      };

      await assert.rejects(deploy(undefined, pushed), /The health check failed\. shop runs v3 again\.$/);

      assert.deepEqual(types(shop), ['web', 'web']);
    });

    it('An app keeps running when the controller refuses the release', async () => {
      const shop = controller.add('shop', 2);
      push = (_signal, write) => {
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
        const shop = controller.add('shop', 2);
        push = async (_signal, write) => {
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

        assert.deepEqual([types(shop), controller.calls.includes('rollBack')], [['web', 'web'], !isWithdrawn]);
      });
    }

    it('Processes that were started during the build stay when the controller refuses the release', async () => {
      const shop = controller.add('shop', 2);
      push = async (_signal, write) => {
        await connect().scale('shop', { web: 3 });
        write('remote: -----> Launching... \nremote:  !     ERROR: Failed to launch container\n');
        shop.processes = [];
        return 1;
      };

      await assert.rejects(deploy(undefined, pushed), /could not release it/);

      assert.equal(shop.processes.length, 3);
    });

    it('A configuration that was set during the build is not taken for the release whose connection was lost', async () => {
      const shop = controller.add('shop', 2);
      push = async (_signal, write) => {
        await connect().setConfig('shop', { A: '1' });
        write('remote: -----> Launching... \n');
        return 128;
      };

      await assert.rejects(deploy(undefined, pushed), /git push failed/);

      assert.deepEqual([types(shop), shop.releases[0]?.version], [['web', 'web'], 4]);
    });

    it('A connection that is lost during the build is not reported as an error in the Dockerfile', async () => {
      addWithCommand();
      push = (_signal, write) => {
        write('remote: Step 1 : FROM nginx\nremote: Step 2 : RUN make\nremote: mkdir: permission denied\n');
        write('fatal: the remote end hung up unexpectedly\n');
        return Promise.resolve(128);
      };

      await assert.rejects(deploy(undefined, pushed), /git push failed: fatal: the remote end hung up unexpectedly\./);
    });

    it('A failed build names the line of the Dockerfile only if that file is what was pushed', async () => {
      addWithCommand();
      push = (_signal, write) => {
        write('remote: Step 1 : FROM nginx\nremote: Step 2 : RUN make\nremote: returned a non-zero code: 2\n');
        write('!\tHEAD:refs/heads/master\t[remote rejected] (pre-receive hook declined)\n');
        return Promise.resolve(1);
      };
      await assert.rejects(deploy(undefined, pushed), { code: 'buildFailed', line: 2 });

      changes = ['Dockerfile'];
      await assert.rejects(deploy(undefined, pushed), { code: 'buildFailed', line: undefined });
    });
  });

  it('git push gets a key of its own after Log In as Administrator with another account', async () => {
    const prepare = (): Promise<string> => preparePushKey({ ...run, signal: new AbortController().signal });
    const first = await prepare();
    controller.user = 'bob';

    const second = await prepare();

    assert.notEqual(second, first);
    assert.equal(await prepare(), second);
    assert.deepEqual(
      controller.keys.map(({ owner }) => owner),
      ['ann', 'bob'],
    );
  });

  it('A deploy of an app that is scaled to 0 does not wait for an answer', async () => {
    const shop = controller.add('shop', 1);
    Object.assign(shop, { structure: { web: 0 }, processes: [] });
    const reports: string[] = [];
    onReport = (message) => void reports.push(message);

    assert.equal((await deploy()).isScaledToZero, true);

    assert.ok(!reports.includes(WAITING));
  });

  it('A cancel during the wait for the first answer ends only the wait, and the new app stays', async () => {
    const stop = new AbortController();
    onReport = (message) => {
      if (message === WAITING) stop.abort();
    };

    const { isAnswering, release } = await deploy(stop);

    assert.deepEqual([isAnswering, release, [...controller.apps.keys()]], [false, 2, ['shop']]);
  });

  it('Destroy Cluster ends the wait for the first answer and the deploy', async () => {
    const stop = new AbortController();
    onReport = (message) => {
      if (message === WAITING) stop.abort(cancelledByDestroy());
    };

    await assert.rejects(deploy(stop), isCancelledByDestroy);
  });

  it('A new app whose release fails stays, so that its logs can be read', async () => {
    controller.failsToStart = true;

    await assert.rejects(deploy(), code('controllerRefused'));

    assert.deepEqual([...controller.apps.keys()], ['shop']);
  });
});
