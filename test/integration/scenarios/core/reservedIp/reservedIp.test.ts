import assert from 'node:assert/strict';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { mergeRecords } from '../../../../../src/core/operations/mergeRecords';
import { moveIfLost } from '../../../../../src/core/reservedIp/moveReservedIp';
import { routerAddresses } from '../../../../../src/core/provision/dnsRecords/routerNodes';
import { ReservedIpMove } from '../../../../../src/core/drill/reservedIpMove';
import { findMachines } from '../../../../../src/core/provision/machines';
import type { ClusterSpec } from '../../../../../src/core/model/cluster/cluster';
import type { Operator } from '../../../../../src/core/operator';
import { JournalFile } from '../../../../../src/core/steps/journalFile';
import type { NodeConnection } from '../../../../../src/core/ports/nodeConnection';
import type { Run } from '../../../../../src/core/ports/step';
import { SETTINGS, SPEC } from '../../../../samples';
import type { FakeCloud } from '../../../../unit/fakes/fakeCloud';
import { context, Harness, OWN_KEY } from '../../../../unit/fakes/harness';

const WANTED: ClusterSpec = { ...SPEC, reservedIp: true, installPlatform: false, openPorts: false };

describe('The reserved IP of a cluster', () => {
  let harness: Harness;
  let operator: Operator;
  let cloud: FakeCloud;
  let id: string;
  let notes: string[];

  beforeEach(async () => {
    harness = await Harness.create();
    ({ cloud } = harness.world);
    notes = [];
    ({ operator } = await harness.open());
  });
  afterEach(() => harness.dispose());

  const create = async (spec = WANTED, controller?: AbortController): Promise<void> => {
    const onCreated = (created: string): void => void (id = created);
    await operator.clusters.create(spec, { ...context(controller), onCreated }, OWN_KEY);
  };
  const dropletOf = (name: string) => cloud.droplets.find((one) => one.name === name) ?? assert.fail(name);
  /** Each address of the account, with its droplet. */
  const account = (): string[] =>
    cloud.reservedIps
      .list()
      .map((ip) => `${ip.address} ${cloud.droplets.find((one) => one.id === ip.instanceId)?.name ?? 'unassigned'}`);
  const destroy = (): Promise<void> =>
    operator.clusters.destroy(id, { ...context(), onLeft: (note) => notes.push(note) });

  async function openRun(movesByItself = false): Promise<Run> {
    const { world } = harness;
    const data = await harness.journal(id);
    const journal = new JournalFile(harness.fileOf(id), {
      ...data,
      spec: { ...data.spec, installPlatform: true },
      reservedIp: { address: '192.0.2.1', movesByItself },
    });
    const { provider, platform, secrets, log } = world;
    return { clusterId: id, provider, platform, secrets, log, journal, settings: SETTINGS, ...context() };
  }

  /** `answers`: whether a node gets an answer from the router of another. */
  function route(answers: (from: string, to: string, path: string) => boolean): void {
    const { nodes } = harness.world.provider;
    const connect = nodes.connect.bind(nodes);
    nodes.connect = async (endpoint, signal): Promise<NodeConnection> => ({
      ...(await connect(endpoint, signal)),
      request: ({ target, path }) => {
        const to = cloud.droplets.find(
          ({ privateAddress }) => 'address' in target && target.address === privateAddress,
        );
        return answers(endpoint.name, to?.name ?? '', path)
          ? Promise.resolve({ status: 200, headers: {}, body: '' })
          : Promise.reject(new Error('no answer'));
      },
    });
  }

  it('is not created for a program that does not ask for one', async () => {
    await create({ ...SPEC, installPlatform: false, openPorts: false });

    assert.deepEqual(account(), []);
  });

  it('is created once when the reply is lost, and deleted before the droplets', async () => {
    cloud.reservedIps.add();
    cloud.fail('createReservedIp', 'outcomeUnknown', { isAfterEffect: true });

    await create();
    assert.deepEqual(account(), ['192.0.2.1 unassigned', '192.0.2.2 deis-1']);

    await destroy();
    assert.deepEqual(account(), ['192.0.2.1 unassigned']);
    assert.ok(cloud.calls.indexOf('deleteReservedIp') < cloud.calls.indexOf('deleteMachine'));
    assert.deepEqual(notes, []);
  });

  async function loseReplyAndCancel(isAfterEffect = true): Promise<void> {
    const controller = new AbortController();
    cloud.fail('createReservedIp', 'outcomeUnknown', { isAfterEffect });
    cloud.onCall = (method) => {
      if (method === 'createReservedIp') controller.abort();
    };
    await assert.rejects(create(WANTED, controller));
  }

  it('is found by its droplet when the destroy follows a lost reply', async () => {
    await loseReplyAndCancel();

    await destroy();

    assert.deepEqual(account(), []);
  });

  const passMinutes = (minutes: number) => harness.world.provider.clock.sleep(minutes * 60_000, context().signal);

  it('is also found long after a lost reply', async () => {
    await loseReplyAndCancel();
    await passMinutes(10);

    await destroy();

    assert.deepEqual([account(), notes], [[], []]);
  });

  for (const resumes of [false, true]) {
    it(`is not confused with one that the user made after a lost request${resumes ? ', nor by a resume' : ''}`, async () => {
      await loseReplyAndCancel(false);
      await passMinutes(3);
      cloud.reservedIps.add(dropletOf('deis-1').id);
      if (resumes) await operator.clusters.resume(id, context());

      await destroy();

      assert.deepEqual(account(), ['192.0.2.1 unassigned']);
      assert.match(notes.join(), /192\.0\.2\.1 was kept.*\$5 a month/);
    });
  }

  it('waits for a pending event of its droplet', async () => {
    cloud.onCall = (method) => {
      if (method === 'createReservedIp') cloud.reservedIps.busyUntil ||= harness.world.provider.clock.now() + 100_000;
    };
    await create();

    assert.equal((await harness.journal(id)).reservedIp?.address, '192.0.2.1');
  });

  it('does not blame the quota for a pending event that never ends', async () => {
    cloud.reservedIps.busyUntil = Infinity;
    await create();

    const { reservedIpProblem = '' } = await harness.journal(id);
    assert.match(reservedIpProblem, /pending event/);
    assert.doesNotMatch(reservedIpProblem, /limit/);
  });

  it("is named, like the user's own, by a destroy whose token lacks the scopes", async () => {
    await create();
    cloud.reservedIps.add(dropletOf('deis-2').id);
    for (const method of ['listReservedIps', 'getReservedIp'] as const)
      cloud.fail(method, 'tokenForbidden', { times: Infinity });

    await destroy();

    assert.deepEqual(cloud.droplets, []);
    assert.match(notes.join(), /192\.0\.2\.1 was not deleted.*\$5 a month.*IP 192\.0\.2\.2 was kept/);
  });

  it('does not become the address of its node', async () => {
    await create();
    const run = await openRun();
    await findMachines(run);
    await operator.refresh(id);

    for (const nodes of [run.journal.data.nodes, operator.snapshots()[0]?.nodes])
      assert.equal(nodes?.[0]?.publicAddress, dropletOf('deis-1').publicAddress);
  });

  it('leaves a node whose router answers but has left the cluster', async () => {
    await create();
    route((_, to, path) => to !== 'deis-1' || path === '/health-check');

    assert.equal(await moveIfLost(await openRun()), true);
  });

  it('is only named when both the reply and its droplet are lost', async () => {
    await loseReplyAndCancel();
    cloud.droplets = cloud.droplets.filter(({ name }) => name !== 'deis-1');

    await destroy();

    assert.deepEqual(account(), ['192.0.2.1 unassigned']);
    assert.match(notes.join(), /192\.0\.2\.1 was kept.*\$5 a month/);
  });

  it('is left out without the scope or the quota, with a warning before and a sentence after', async () => {
    cloud.reservedIps.limit = 0;
    const { obstacles, markdown } = await operator.clusters.preview(WANTED, context());
    assert.match(obstacles.find(({ isWarning }) => isWarning)?.message ?? '', /limit reached: 0 of 0.*one node/);
    assert.doesNotMatch(markdown, /POST \/v2\/reserved_ips/);
    await create();
    assert.match((await harness.journal(id)).reservedIpProblem ?? '', /no reserved IP: .*limit.*points to one node/);
    await destroy();

    cloud.fail('listReservedIps', 'tokenForbidden', { times: Infinity });
    await create();
    assert.match((await harness.journal(id)).reservedIpProblem ?? '', /lacks the reserved_ip scopes/);
    await destroy();
  });

  it('moves before a power-off and a reboot, to a node with a router and without an address of the user', async () => {
    await create();
    cloud.reservedIps.add(dropletOf('deis-3').id);
    route((_, to) => ['deis-3', 'deis-4', 'deis-5'].includes(to));
    cloud.fail('assignReservedIp', 'outcomeUnknown', { isAfterEffect: true });
    const atAction: string[] = [];
    cloud.onCall = (method) => {
      if (method === 'actOnMachine') atAction.push(account()[0] ?? '');
    };

    await operator.nodes.power(id, 'deis-1', 'power_off', context());
    await operator.nodes.power(id, 'deis-4', 'reboot', context());

    assert.deepEqual(atAction, ['192.0.2.1 deis-4', '192.0.2.1 deis-5']);
    assert.equal(cloud.count('assignReservedIp'), 2);
  });

  it('keeps its node on when the move is refused', async () => {
    await create();
    cloud.fail('assignReservedIp', 'tokenForbidden');

    await assert.rejects(operator.nodes.power(id, 'deis-1', 'power_off', context()), { code: 'tokenForbidden' });

    assert.equal(dropletOf('deis-1').isOn, true);
  });

  it('moves once when two windows find its node off', async () => {
    await create();
    dropletOf('deis-1').isOn = false;

    await Promise.all([await openRun(), await openRun()].map((run) => moveIfLost(run)));

    assert.deepEqual([account(), cloud.reservedIps.list()[0]?.isLocked], [['192.0.2.1 deis-2'], false]);
  });

  it('moves when a majority has lost its node, not when a minority or this computer has', async () => {
    await create();
    let cutOff = ['deis-2', 'deis-3'];
    route((from, to) => to !== 'deis-1' || !cutOff.includes(from));
    const { mute } = harness.world;
    mute.add('deis-1');
    assert.equal(await moveIfLost(await openRun()), false);

    cutOff = ['deis-2', 'deis-3', 'deis-4'];
    for (const { name } of cloud.droplets) mute.add(name);
    assert.equal(await moveIfLost(await openRun()), false);

    for (const name of cutOff) mute.delete(name);
    assert.equal(await moveIfLost(await openRun()), true);
  });

  it('is in managed DNS records, and left to the cluster in a drill, only where it moves by itself', async () => {
    await create();
    assert.equal((await routerAddresses(await openRun(), { current: [] })).length, 5);
    const run = await openRun(true);
    assert.deepEqual(await routerAddresses(run, { current: [] }), ['192.0.2.1']);

    const move = new ReservedIpMove(run, ['deis-1']);
    await move.beforePowerOff();
    assert.equal(cloud.count('assignReservedIp'), 0);
    await cloud.api.assignReservedIp('192.0.2.1', dropletOf('deis-3').id);
    await move.afterPowerOff(run.provider.clock.now());

    assert.deepEqual(move.report, { address: '192.0.2.1', by: 'cluster', from: 'deis-1', to: 'deis-3', seconds: 5 });
  });

  it('keeps the droplets and the journal when its delete is refused', async () => {
    await create();
    cloud.fail('deleteReservedIp', 'tokenForbidden');

    await assert.rejects(destroy(), { code: 'stillBilled', message: /192\.0\.2\.1 could not be deleted/ });
    assert.deepEqual([account(), cloud.droplets.length], [['192.0.2.1 deis-1'], 5]);

    await destroy();
    assert.deepEqual([account(), cloud.droplets], [[], []]);
  });

  it("is kept at a droplet of the user, and the user's own is named", async () => {
    await create();
    cloud.droplets.push({ ...dropletOf('deis-1'), id: 7, name: 'web', tags: [] });
    cloud.reservedIps.entries.set('192.0.2.1', { instanceId: 7 });
    cloud.reservedIps.add(dropletOf('deis-1').id);

    await destroy();

    assert.deepEqual(account(), ['192.0.2.1 web', '192.0.2.2 unassigned']);
    assert.match(notes.join(' '), /You assigned .*192\.0\.2\.1 .*192\.0\.2\.2 was kept/);
  });

  it('is deleted if a damaged journal names it, and only named without a journal', async () => {
    await create();
    await writeFile(harness.fileOf(id), (await readFile(harness.fileOf(id), 'utf8')).slice(1));
    await destroy();
    assert.deepEqual(account(), []);

    await create();
    await rm(harness.fileOf(id));
    await destroy();
    assert.deepEqual(account(), ['192.0.2.2 unassigned']);
    assert.match(notes.join(), /192\.0\.2\.2 was kept/);
  });

  it('is deleted although the API answers 404 for it', async () => {
    await create();
    cloud.api.getReservedIp = () => Promise.resolve(undefined);

    await destroy();

    assert.deepEqual(account(), []);
  });

  it('gets a warning when a destroy without a journal cannot look for it', async () => {
    await create();
    await rm(harness.fileOf(id));
    cloud.fail('listReservedIps', 'tokenForbidden', { times: Infinity });

    await destroy();

    assert.deepEqual([account(), cloud.droplets], [['192.0.2.1 unassigned'], []]);
    assert.match(notes.join(), /could not be read.*\$5 a month/);
  });

  it("names the user's own while the list still shows its deleted droplet", async () => {
    await create({ ...WANTED, reservedIp: false });
    cloud.reservedIps.add(dropletOf('deis-2').id);
    const stale = cloud.reservedIps.list();
    cloud.api.listReservedIps = () => Promise.resolve(stale);

    await destroy();

    assert.match(notes.join(), /192\.0\.2\.1 was kept/);
  });

  it('stays in the records when an older access file is imported', async () => {
    await create();
    const here = await harness.journal(id);
    const older = { ...here, reservedIp: undefined, spec: { ...here.spec, reservedIp: false } };
    const evidence = { exists: () => Promise.resolve(true), isHereComplete: () => Promise.resolve(true) };

    const { reservedIp, spec } = await mergeRecords(here, older, evidence);

    assert.deepEqual([reservedIp, spec.reservedIp], [{ address: '192.0.2.1' }, true]);
  });
});
