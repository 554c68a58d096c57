import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';
import { it } from 'node:test';
import { createOperator } from '../../../../../src/core/createOperator';
import type { ClusterSpec } from '../../../../../src/core/model/cluster/cluster';
import { ClusterError } from '../../../../../src/core/model/errors';
import { createObserver } from '../../../../../src/core/watch/observer';
import { SETTINGS, SPEC } from '../../../../samples';
import { TinyWorld, unused } from './tinyWorld';
import type { Misfit } from '../../../../../src/core/model/apps/misfits';
import type { NodeUpdates } from '../../../../../src/core/ports/nodes';

const TINY: ClusterSpec = {
  ...SPEC,
  provider: 'local',
  platform: 'swarm',
  prefix: 'tiny',
  image: 'tiny',
  bootstrap: 'static',
};
const context = { signal: new AbortController().signal, report: () => undefined };

it('Core runs a cluster of a platform that it has never heard of', async (story) => {
  const world = new TinyWorld();
  const folder = await mkdtemp(path.join(os.tmpdir(), 'deis-tiny-'));
  const secrets = new Map<string, string>();
  const ignore = (): void => undefined;
  const log = { debug: ignore, info: ignore, warn: ignore, error: ignore };
  const openProvider = () => Promise.resolve(world.provider);
  const installed: string[] = [];
  let broken = '';
  let misfits: Misfit[] = [];
  const updates: NodeUpdates = {
    findMisfits: () => Promise.resolve(misfits),
    prepare: () => Promise.resolve(),
    whileDrained: (_run, _name, work) => work(() => Promise.resolve()),
    install: (_run, name) =>
      name === broken ? Promise.reject(new Error('No mirror.')) : Promise.resolve(void installed.push(name)),
    waitUntilServing: () => Promise.resolve(),
  };
  const operator = await createOperator({
    openProvider,
    platformOf: () => ({ ...world.platform, updates }),
    accountOf: () => assert.fail('This provider has no accounts.'),
    deployTools: unused('deployTools'),
    planner: unused('planner'),
    userTools: unused('userTools'),
    settings: () => SETTINGS,
    storageFolder: folder,
    secrets: {
      get: (key) => Promise.resolve(secrets.get(key)),
      store: (key, value) => Promise.resolve(void secrets.set(key, value)),
      delete: (key) => Promise.resolve(void secrets.delete(key)),
    },
    log,
    observer: createObserver({ providers: openProvider, log, cacheFolder: path.join(folder, 'seen') }),
  });
  story.after(async () => {
    operator.dispose();
    await rm(folder, { recursive: true, force: true, maxRetries: 3 });
  });
  const { id } = await operator.clusters.create(TINY, context);
  async function look(): Promise<string> {
    await operator.refresh(id);
    return operator
      .snapshots()
      .map(({ state, summary }) => `${state}: ${summary}`)
      .join();
  }
  const HEALTHY = 'healthy: 5 of 5 club members are up; 2 may fail';

  await story.test('creates it, and watches it in the words of the platform', async () => {
    assert.equal(world.club.size, 5);
    assert.equal(await look(), HEALTHY);
  });

  await story.test('drills the leader and the node of the app', async () => {
    const { nodes, keptAnswering, moved, notBack, markdown } = await operator.drills.run(id, {}, context);

    assert.deepEqual([nodes, keptAnswering, notBack], [['tiny-1', 'tiny-5'], true, []]);
    assert.deepEqual(
      moved.map(({ unit, from, to }) => [unit, from, to]),
      [['shop_v1.web.1.service', 'tiny-5', 'tiny-4']],
    );
    assert.match(markdown, /tiny-1 \(club leader\) and tiny-5 \(1 process of shop\).*The club was asked\./s);
    assert.match(markdown, /shop\.localhost:8080 leads to this computer/);
    assert.doesNotMatch(markdown, /etcd|fleet|Ceph|controller/i);
    assert.equal(await look(), HEALTHY);
  });

  await story.test('reboots a container, whose boot ID never changes', async () => {
    await operator.nodes.power(id, 'tiny-3', 'reboot', context);
    assert.equal(await look(), HEALTHY);
  });

  await story.test('updates the leader last, continues after a failure, and begins anew when repeated', async () => {
    const order = ['tiny-2', 'tiny-3', 'tiny-4', 'tiny-5', 'tiny-1'];
    broken = 'tiny-4';
    await assert.rejects(operator.updates.update(id, context), /No mirror/);
    broken = '';
    assert.deepEqual((await operator.updates.update(id, context)).updated, order.toSorted());
    await operator.updates.update(id, context);
    assert.deepEqual(installed.splice(0), [...order, ...order]);
  });

  await story.test('updates the others while a node is off', async () => {
    await operator.nodes.power(id, 'tiny-3', 'power_off', context);
    assert.deepEqual((await operator.updates.update(id, context)).skipped, ['tiny-3']);
    assert.deepEqual(installed.splice(0), ['tiny-2', 'tiny-4', 'tiny-5', 'tiny-1']);
    await operator.nodes.power(id, 'tiny-3', 'power_on', context);
  });

  await story.test('updates only with consent if an app would not fit afterwards', async () => {
    const answering = (answer: boolean) => ({ ...context, confirmMisfits: () => Promise.resolve(answer) });
    misfits = [{ app: 'shop', node: 'tiny-4', usedMb: 900, limitMb: 500 }];
    await assert.rejects(operator.updates.update(id, context), /shop uses 900 MB on tiny-4.*acceptMemoryLimits/);
    await assert.rejects(operator.updates.update(id, answering(false)), { name: 'AbortError' });
    assert.equal(installed.length, 0);
    assert.equal(await look(), HEALTHY);

    await operator.updates.update(id, answering(true));
    assert.equal(installed.splice(0).length, 5);
    misfits = [];
  });

  await story.test(
    'resizes one node at a time, leaves none off, and continues after a refusal or a cancel',
    async () => {
      await assert.rejects(operator.sizes.resize(id, 'large', context), /can't resize containers/);
      const cancel = new AbortController();
      const size = { memoryMb: 1024, vcpus: 1, priceHourly: 0, priceMonthly: 0, isAvailable: true, regionSlugs: [] };
      const { cloud } = world.provider;
      cloud.listSizes = () =>
        Promise.resolve([
          { ...size, slug: 'large', diskGb: 99 },
          { ...size, slug: 'small', diskGb: 49 },
        ]);
      cloud.resizeMachine = (instanceId, sizeSlug) => {
        const [machine, ...others] = [...world.machines.values()].filter(({ status }) => status === 'off');
        assert.ok(machine?.id === instanceId && others.length === 0);
        if (machine.name === broken) return Promise.reject(new ClusterError('Sold out.', { code: 'cloudRefused' }));
        world.machines.set(instanceId, { ...machine, sizeSlug, diskGb: 50 });
        installed.push(machine.name);
        cancel.abort();
        return Promise.reject(new ClusterError('The reply was lost.', { code: 'outcomeUnknown' }));
      };

      const { listSizes } = cloud;
      cloud.listSizes = async () => [
        ...(await listSizes()),
        { ...size, slug: 'far', diskGb: 99, regionSlugs: ['far'] },
      ];
      assert.deepEqual(
        await operator.sizes.listSizes(id, context.signal),
        [],
        'sizes without regions are sold nowhere',
      );
      cloud.listSizes = listSizes;

      await assert.rejects(operator.sizes.resize(id, 'huge', context), /no size "huge". Choose one of: large/);
      await assert.rejects(operator.sizes.resize(id, 'large', { ...context, signal: cancel.signal }), {
        name: 'AbortError',
      });
      assert.deepEqual([installed, await look()], [['tiny-2'], HEALTHY]);
      broken = 'tiny-4';
      await assert.rejects(operator.sizes.resize(id, 'large', context), /Sold out/);
      assert.equal(await look(), HEALTHY);
      broken = '';
      const outage = story.mock.method(cloud as Required<typeof cloud>, 'resizeMachine', () => {
        story.mock.method(cloud, 'actOnMachine', () => Promise.reject(new Error('Offline.')), { times: 1 });
        return Promise.reject(new Error('Offline.'));
      });
      await assert.rejects(operator.sizes.resize(id, 'large', context), /Offline/);
      assert.equal(world.machines.get(4)?.status, 'off');
      outage.mock.restore();
      await operator.sizes.resize(id, 'large', context);
      assert.deepEqual(
        [installed.splice(0), await look()],
        [['tiny-2', 'tiny-3', 'tiny-4', 'tiny-5', 'tiny-1'], HEALTHY],
      );
      await assert.rejects(operator.sizes.resize(id, 'small', context), /disk of 50 GB can't shrink/);
      delete cloud.listSizes;
    },
  );

  await story.test('takes no node for deleted while Docker is set to another engine', async () => {
    const own = [...world.machines];
    world.machines.clear();
    world.engine = 'another';

    await look();
    assert.deepEqual(
      operator.snapshots().flatMap(({ nodes }) => nodes.filter(({ state }) => state === 'gone')),
      [],
    );
    for (const change of [
      () => operator.nodes.power(id, 'tiny-1', 'power_on', context),
      () => operator.members.replace(id, 'tiny-1', context),
      () => operator.clusters.destroy(id, context),
    ])
      await assert.rejects(change, /was created in another Docker engine/);
    assert.equal(world.machines.size, 0);

    for (const [key, machine] of own) world.machines.set(key, machine);
    world.engine = 'engine';
    assert.equal(await look(), HEALTHY);
  });

  await story.test('replaces a dead node, but no living one that the quorum needs', async () => {
    await operator.nodes.power(id, 'tiny-1', 'power_off', context);
    await operator.nodes.power(id, 'tiny-2', 'power_off', context);
    assert.equal(await look(), 'atRisk: 3 of 5 club members are up; none may fail');
    await assert.rejects(operator.members.replace(id, 'tiny-3', context), /club would lose its majority/);
    await assert.rejects(operator.updates.update(id, context), /would break the quorum/);
    assert.deepEqual(installed, []);

    await operator.members.replace(id, 'tiny-2', context);

    assert.deepEqual([...world.machines.keys()], [1, 3, 4, 5, 6]);
    assert.equal(world.machines.get(6)?.sizeSlug, 'large');
    assert.deepEqual(
      [...world.club],
      [1, 3, 4, 5, 6].map((host) => `192.0.2.${host}`),
    );
    assert.match(await look(), /^degraded: 4 of 5 club members are up/);
  });
});
