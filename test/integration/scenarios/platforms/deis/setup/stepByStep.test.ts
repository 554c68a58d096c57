import assert from 'node:assert/strict';
import { afterEach, describe, it } from 'node:test';
import type { ClusterSpec } from '../../../../../../src/core/model/cluster/cluster';
import { ClusterError, type Remedy } from '../../../../../../src/core/model/errors';
import type { Operator } from '../../../../../../src/core/operator';
import { platformUnits } from '../../../../../../src/platforms/deis/model/platformUnits';
import { onMessage } from '../../../../../onMessage';
import { SPEC } from '../../../../../samples';
import { context, Harness, OWN_KEY } from '../../../../../unit/fakes/harness';

const WHOLE: ClusterSpec = { ...SPEC, reservedIp: true, domain: 'apps.example.com', dnsZone: 'example.com' };
const BY_STEPS: ClusterSpec = { ...WHOLE, stepByStep: true };
const MODE = '/deis/controller/registrationMode';
const ALL_PORTS = ['22', '80', '443', '2222'];

const offers = (remedy: Remedy) => (error: unknown) =>
  ClusterError.is(error, 'invalidInput') && error.remedy === remedy;

describe("The guide's steps one by one", () => {
  const harnesses: Harness[] = [];
  let harness: Harness;
  let operator: Operator;
  let id: string;
  afterEach(() => Promise.all(harnesses.splice(0).map((each) => each.dispose())));

  /** Every test fails if a port opens while strangers can register. */
  async function create(spec: ClusterSpec, cancelAt?: string): Promise<void> {
    harness = await Harness.create();
    harnesses.push(harness);
    const { cloud, controller } = harness.world;
    cloud.domains.set('example.com', []);
    cloud.onCall = (method) => {
      if (method === 'addFirewallRules') assert.match(controller.mode, /^(admin_only|disabled)$/);
    };
    ({ operator } = await harness.open());
    const cancel = new AbortController();
    const report = onMessage((message) => cancelAt !== undefined && message.startsWith(cancelAt) && cancel.abort());
    const onCreated = (created: string): void => void (id = created);
    const setup = operator.clusters.create(spec, { signal: cancel.signal, report, onCreated }, OWN_KEY);
    await (cancelAt === undefined ? setup : assert.rejects(setup, { name: 'AbortError' }));
  }

  const COMMANDS = {
    swap: () => operator.installation.registerSwap(id, context()),
    configure: () => operator.platformConfig.change(id, {}, context()),
    install: () => operator.installation.run(id, 'install', context()),
    start: () => operator.installation.run(id, 'start', context()),
    openPorts: () => operator.admin.openPorts(id, context()),
  };

  /** What the guide's commands leave in fleet and etcd, up to the start of the platform. */
  async function typeSteps(): Promise<void> {
    const { cluster, clock } = harness.world;
    const launch = (name: string, isGlobal: boolean): unknown =>
      cluster.units.set(name, {
        desiredState: 'launched',
        options: isGlobal ? [{ section: 'X-Fleet', name: 'Global', value: 'true' }] : [],
        launchedAt: clock.now(),
      });
    launch('swapon.service', true);
    cluster.etcdKeys.set('/deis/platform/domain', 'apps.example.com');
    for (const { name, isGlobal } of platformUnits(5)) launch(name, isGlobal);
    await clock.sleep(10 * 60_000);
  }

  const openPorts = (): string[] =>
    (harness.world.cloud.firewalls[0]?.inbound ?? [])
      .filter(({ protocol, addresses }) => protocol === 'tcp' && addresses !== undefined)
      .map(({ ports }) => ports);

  async function readResult(): Promise<unknown> {
    const { cloud, cluster, controller } = harness.world;
    const { spec, domain, problem } = await harness.journal(id);
    return {
      spec,
      domain,
      problem,
      ports: openPorts(),
      reservedIps: cloud.reservedIps.list().map(({ instanceId }) => instanceId !== undefined),
      records: cloud.domains.get('example.com')?.map(({ type, name, data }) => `${type} ${name} ${data}`),
      units: [...cluster.units].map(([name, { desiredState }]) => `${name} ${desiredState}`).sort(),
      key: cluster.etcdKeys.get('/deis/platform/sshPrivateKey'),
      users: controller.users.map(({ username, isAdmin }) => [username, isAdmin]),
      admin: (await operator.admin.readAccount(id)).username,
      mode: controller.mode,
    };
  }

  it('The setup ends with etcd and fleet behind the closed firewall, also when it is resumed', async () => {
    await create(BY_STEPS);
    await operator.clusters.resume(id, context());

    const { cluster } = harness.world;
    assert.deepEqual([cluster.units.size, openPorts()], [0, ['22']]);
    assert.equal(cluster.etcdKeys.get('/deis/platform/domain'), undefined);
    for (const node of cluster.running())
      assert.match(node.files.get('/home/core/swapon.service') ?? '', /Global=true/);
  });

  const WAYS = {
    'The five commands': async () => {
      for (const command of Object.values(COMMANDS)) await command();
    },
    'The typed commands and Open Router Ports': () => typeSteps().then(COMMANDS.openPorts),
    'Two commands and Resume Setup': async () => {
      await COMMANDS.swap();
      await COMMANDS.configure();
      await operator.admin.finishSteps(id, context());
    },
  };
  for (const [way, take] of Object.entries(WAYS)) {
    it(`${way} give the same cluster as one click`, async () => {
      await create(WHOLE);
      const wanted = await readResult();
      await create(BY_STEPS);

      await take();

      assert.deepEqual(await readResult(), wanted);
    });
  }

  it('A command that comes too early changes nothing, and offers the first missing step', async () => {
    await create(BY_STEPS);
    const early = [COMMANDS.install, COMMANDS.start, COMMANDS.openPorts];

    for (const command of early) await assert.rejects(command(), offers('registerSwap'));
    await COMMANDS.swap();
    for (const command of early) await assert.rejects(command(), offers('configurePlatform'));
    await COMMANDS.configure();
    for (const command of early.slice(1)) await assert.rejects(command(), offers('installPlatform'));
    await COMMANDS.install();
    await assert.rejects(COMMANDS.openPorts(), offers('startPlatform'));
    await COMMANDS.start();
    await operator.installation.run(id, 'uninstall', context());
    await assert.rejects(COMMANDS.openPorts(), offers('installPlatform'));

    assert.deepEqual(openPorts(), ['22']);
  });

  const ownAdmin = (): unknown =>
    harness.world.controller.users.push({ username: 'ann', password: 'her-password', email: '', isAdmin: true });
  const setMode = (mode: string): unknown => harness.world.cluster.etcdKeys.set(MODE, mode);
  const DETOURS: readonly (readonly [what: string, take: () => unknown, admin: string, mode: string])[] = [
    ['opened registration again', () => COMMANDS.start().then(() => setMode('enabled')), 'admin', 'admin_only'],
    ['closed registration before anyone registered', () => setMode('disabled'), 'admin', 'disabled'],
    ['set a mode that does not exist', () => setMode('"disabled"'), 'admin', 'admin_only'],
    ['registered an administrator', ownAdmin, 'ann', 'admin_only'],
    ['registered an administrator and closed registration', () => [ownAdmin(), setMode('disabled')], 'ann', 'disabled'],
    [
      'registered an administrator and logged in',
      () => {
        ownAdmin();
        return operator.admin.logIn(id, { username: 'ann', password: 'her-password' }, context());
      },
      'ann',
      'admin_only',
    ],
  ];
  for (const [what, take, admin, mode] of DETOURS) {
    it(`The ports open with one administrator and closed registration after the user has ${what}`, async () => {
      await create(BY_STEPS);
      await typeSteps();
      await take();

      await COMMANDS.openPorts();

      const { controller } = harness.world;
      assert.deepEqual(
        [controller.users.map(({ username }) => username), controller.mode, openPorts()],
        [[admin], mode, ALL_PORTS],
      );
    });
  }

  it('Registration that the user has closed stays closed while the controller can be reached from the Internet', async () => {
    await create(BY_STEPS);
    await typeSteps();
    setMode('disabled');
    const [firewall] = harness.world.cloud.firewalls;
    assert.ok(firewall);
    Object.assign(firewall, {
      inbound: [...firewall.inbound, { protocol: 'tcp', ports: '80', addresses: ['0.0.0.0/0'] }],
    });

    await COMMANDS.openPorts();

    assert.deepEqual([harness.world.controller.calls, harness.world.controller.mode], [[], 'disabled']);
  });

  it('Open Router Ports also opens a port that the user has opened only to her own address', async () => {
    await create(BY_STEPS);
    await typeSteps();
    const [firewall] = harness.world.cloud.firewalls;
    assert.ok(firewall);
    Object.assign(firewall, {
      inbound: [...firewall.inbound, { protocol: 'tcp', ports: '80', addresses: ['203.0.113.7'] }],
    });

    await COMMANDS.openPorts();

    assert.equal(await operator.admin.checkPorts(id, context().signal), true);
  });

  it('Open Router Ports closes registration on any cluster, and needs a platform for that', async () => {
    await create({ ...SPEC, installPlatform: false, openPorts: false });
    await assert.rejects(COMMANDS.openPorts(), offers('startPlatform'));
    await COMMANDS.start();
    await operator.admin.changeRegistration(id, 'enabled', context());

    await COMMANDS.openPorts();

    assert.deepEqual([harness.world.controller.mode, openPorts()], ['admin_only', ALL_PORTS]);
  });

  for (const step of ['Log in to the nodes', 'Wait for the droplets']) {
    it(`After a cancel at "${step}", each command offers Resume Setup, which creates the reserved IP`, async () => {
      await create(WHOLE, step);
      const { steps } = await harness.journal(id);

      for (const command of Object.values(COMMANDS)) await assert.rejects(command(), offers('resumeSetup'));
      assert.deepEqual((await harness.journal(id)).steps, steps);

      await operator.clusters.resume(id, context());
      assert.equal(harness.world.cloud.reservedIps.list().length, 1);
    });
  }
});
