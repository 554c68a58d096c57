import { ClusterError } from '../../../../src/core/model/errors';
import { firewallSpec } from '../../../../src/core/provision/firewall';
import type { Account, Machine, MachineAction, Firewall, Size } from '../../../../src/core/model/machines/cloud';
import type { FleetMachine, Unit } from '../../../../src/platforms/deis/model/units';
import type { Log } from '../../../../src/core/ports/host';
import type { ExecResult, NodeConnection } from '../../../../src/core/ports/nodeConnection';
import type { Provider } from '../../../../src/core/ports/provider';
import type { EtcdMember } from '../../../../src/platforms/deis/clients/etcdApi';
import type { TrackedCluster } from '../../../../src/core/watch/tracked';
import type { CrashingUnit } from '../../platforms/deis/watch/crashingUnit';
import { FakeTime } from './fakeTime';
import { PRACTICE_SPEC } from '../../../samples';
import { createClients, type Clients } from '../../../../src/platforms/deis/clients/clients';
import { createDeisPlatform } from '../../../../src/platforms/deis/platform';
import { DOMAIN_KEY } from '../../../../src/platforms/deis/clients/storedConfig';
import type { UnitInstance } from '../../../../src/core/model/cluster/snapshot';

export const machineId = (i: number): string => String(i).repeat(32);
/** Of the member on a node: `deis-3` has 3333333333333333. */
const memberId = (nodeName: string): string => nodeName.slice(-1).repeat(16);
export const silentLog: Log = {
  debug: () => undefined,
  info: () => undefined,
  warn: () => undefined,
  error: () => undefined,
};

const missing = (): never => {
  throw new Error('not part of this test');
};

interface FakeNode {
  /** `mute`: accepts connections but sends nothing, like a machine without power. `otherKey`: the droplet was rebuilt. */
  ssh: 'open' | 'mute' | 'refused' | 'otherKey';
  etcd: 'healthy' | 'noQuorum' | 'down';
  fleet: 'well' | 'broken' | 'mute';
  availableMb: number;
  /** Absent: the original firewall. */
  swapMb?: number;
  /** The cached connection is dead once. */
  isCut?: boolean;
  /** What the files about the processors contain. */
  cpuFiles?: () => string;
}

/** Five nodes as plain values. A test changes them, and the ports read them. */
export class FakeWorld {
  readonly time = new FakeTime();
  readonly calls: string[] = [];
  /** Connections that were not released. */
  leases = 0;
  droplets: Machine[];
  /** Droplets that exist without the tag. */
  untagged: Machine[] = [];
  actions: MachineAction[] = [];
  sizes: Size[] = [];
  account: Account = { uuid: 'a', email: 'me@example.com', status: 'active', statusMessage: '', isEmailVerified: true };
  firewalls: Firewall[] = [
    { ...firewallSpec('deis-ab12c', [80, 443, 2222]), id: 'fw-1', status: 'succeeded', instanceIds: [] },
  ];
  cloudFailure: ClusterError | undefined;
  isCloudMute = false;
  /** How long a node takes for each answer. */
  latencyMs = 0;
  /** How long the answers of fleet and of the provider are on their way. They tell the state at the time of the call. */
  readonly delayMs = { fleet: 0, cloud: 0 };
  readonly nodes = new Map<string, FakeNode>();
  leader = 'deis-1';
  /** The platform's domain in etcd. */
  domain: string | undefined;
  /** Other keys in etcd. */
  readonly keys = new Map<string, string>();
  members: EtcdMember[];
  machines: FleetMachine[];
  units: Unit[];
  instances: UnitInstance[];
  crashing: CrashingUnit | undefined;

  constructor(size = 5) {
    const numbers = Array.from({ length: size }, (_, i) => i + 1);
    this.droplets = numbers.map((i) => this.#droplet(i));
    numbers.forEach((i) =>
      this.nodes.set(`deis-${i}`, { ssh: 'open', etcd: 'healthy', fleet: 'well', availableMb: 300 }),
    );
    this.members = numbers.map((i) => ({
      id: String(i).repeat(16),
      name: machineId(i),
      peerUrls: [`http://10.0.0.${i}:2380`],
      clientUrls: [`http://10.0.0.${i}:2379`],
    }));
    this.machines = numbers.map((i) => ({ id: machineId(i), primaryIp: `10.0.0.${i}`, metadata: { disk: 'ssd' } }));
    this.units = [this.unit('swapon.service', { Global: 'true' }), this.unit('deis-store-admin.service')];
    this.instances = [
      ...numbers.map((i) => this.row('swapon.service', i, 'exited')),
      this.row('deis-store-admin.service', Math.min(3, size)),
    ];
  }

  unit(name: string, fleetOptions: Record<string, string> = {}): Unit {
    const options = Object.entries(fleetOptions).map(([key, value]) => ({ section: 'X-Fleet', name: key, value }));
    return { name, desiredState: 'launched', currentState: 'launched', options };
  }

  row(name: string, on: number, sub = 'running', active = 'active'): UnitInstance {
    return { name, machineId: machineId(on), load: 'loaded', active, sub, hash: 'f' };
  }

  node(name: string): FakeNode {
    const node = this.nodes.get(name);
    if (node === undefined) {
      throw new Error(`no node ${name}`);
    }
    return node;
  }

  setStatus(name: string, status: Machine['status']): void {
    this.droplets = this.droplets.map((droplet) => (droplet.name === name ? { ...droplet, status } : droplet));
  }

  powerOff(name: string): void {
    this.setStatus(name, 'off');
    this.node(name).ssh = 'mute';
  }

  count(call: string): number {
    return this.calls.filter((entry) => entry.startsWith(call)).length;
  }

  cluster(change: Partial<TrackedCluster> = {}): TrackedCluster {
    return {
      id: 'deis-ab12c',
      name: 'deis-ab12c',
      spec: { ...PRACTICE_SPEC, installPlatform: false },
      platform: createDeisPlatform({ ...createClients(), ...this.#clients() }),
      nodes: this.droplets.map((droplet) => ({
        name: droplet.name,
        instanceId: droplet.id,
        publicAddress: `203.0.113.${droplet.id}`,
        privateAddress: `10.0.0.${droplet.id}`,
      })),
      steps: [],
      createdAt: this.time.now(),
      connect: (name, signal) => this.#connect(name, signal),
      ...change,
    };
  }

  provider(): Provider {
    const asked = <T>(call: string, answer: () => T): Promise<T> => {
      this.calls.push(call);
      if (this.isCloudMute) {
        return new Promise(() => undefined);
      }
      return this.cloudFailure === undefined ? this.#deliver('cloud', answer) : Promise.reject(this.cloudFailure);
    };
    const cloud: Partial<Provider['cloud']> = {
      getAccount: () => asked('getAccount', () => this.account),
      listMachinesByTag: (tag) => asked(`listMachinesByTag ${tag}`, () => this.droplets),
      listMachineActions: (id) =>
        asked(`listMachineActions ${id}`, () => this.actions.filter(({ instanceId }) => instanceId === id)),
      listSizes: () => asked('listSizes', () => this.sizes),
      listMachinesByName: (name) =>
        asked(`listMachinesByName ${name}`, () =>
          [...this.droplets, ...this.untagged].filter((each) => each.name === name),
        ),
      listFirewalls: () => asked('listFirewalls', () => this.firewalls),
      getMachine: (id) =>
        asked(`getMachine ${id}`, () => [...this.droplets, ...this.untagged].find((droplet) => droplet.id === id)),
    };
    return {
      names: { resolve: missing, ask: missing },
      clock: this.time,
      dialer: {
        connect: missing,
        probe: async (address, signal) => {
          const { ssh } = this.node(`deis-${address.slice(-1)}`);
          return ssh === 'mute' ? await silence(signal) : true;
        },
      },
      // The observer uses only these calls. Any other one fails the test.
      cloud: cloud as Provider['cloud'],
      outside: { findImage: missing, findFile: missing, sha256: missing, urlForNodes: missing },
      discovery: { create: missing, readSize: missing, listMembers: missing },
      nodes: { connect: missing, forget: missing, dispose: () => undefined },
    };
  }

  #clients(): Pick<Clients, 'fleet' | 'etcd'> {
    return {
      fleet: {
        listMachines: (node, signal) => this.#askFleet(node, signal, () => this.machines),
        listUnits: (node, signal) => this.#askFleet(node, signal, () => this.units),
        listInstances: (node, signal) => this.#askFleet(node, signal, () => this.#rows()),
        getUnit: missing,
        putUnit: missing,
        deleteUnit: missing,
      },
      etcd: {
        isHealthy: (node, signal) => this.#askEtcd(node, signal, ({ etcd }) => etcd === 'healthy'),
        listMembers: (node, signal) => {
          this.calls.push('listMembers');
          return this.#askEtcd(node, signal, () => this.members);
        },
        getSelf: (node, signal) =>
          this.#askEtcd(node, signal, () => ({
            id: memberId(node.endpoint.name),
            name: 'x',
            isLeader: node.endpoint.name === this.leader,
            leaderId: memberId(this.leader),
          })),
        addMember: missing,
        removeMember: missing,
        getCopy: missing,
        getKey: (node, key) =>
          this.#askEtcd(node, undefined, () => (key === DOMAIN_KEY ? this.domain : this.keys.get(key))),
        setKey: missing,
        deleteKey: missing,
      },
    };
  }

  #rows(): UnitInstance[] {
    const { crashing } = this;
    return this.instances.map((row) =>
      row.name === crashing?.name ? { ...row, ...crashing.state(this.time.now()) } : row,
    );
  }

  /** `systemctl show` and `/proc/uptime` of a node that has booted at time 0. */
  #showUpTime(command: readonly string[]): string | undefined {
    const now = this.time.now();
    if (command[1] === '/proc/uptime') return `${now / 1_000} 0.00\n`;
    if (command[0] !== 'systemctl' || this.crashing === undefined) return undefined;
    const { name } = this.crashing;
    const { active } = this.crashing.state(now);
    return `Id=${name}\nActiveState=${active}\nActiveEnterTimestampMonotonic=${this.crashing.startedAt(now) * 1_000}\n`;
  }

  #droplet(i: number): Machine {
    return {
      id: i,
      name: `deis-${i}`,
      status: 'active',
      isLocked: false,
      createdAt: new Date(this.time.now()).toISOString(),
      regionSlug: 'nyc3',
      sizeSlug: '512mb',
      priceHourly: 0.00744,
      priceMonthly: 5,
      publicAddress: `203.0.113.${i}`,
      privateAddress: `10.0.0.${i}`,
      tags: ['deis-cluster:deis-ab12c'],
    };
  }

  async #connect(name: string, signal: AbortSignal | undefined): Promise<NodeConnection> {
    this.calls.push(`connect ${name}`);
    const { ssh } = this.node(name);
    if (ssh === 'mute') {
      await silence(signal);
    }
    if (ssh === 'refused') {
      await this.#reach(name, signal);
    }
    if (ssh === 'otherKey') {
      throw new ClusterError(`The host key of ${name} has changed.`, { code: 'hostKeyChanged' });
    }
    this.leases += 1;
    return {
      endpoint: { clusterId: 'c', name, address: '203.0.113.1', trustedHostKeys: ['k'], privateKey: '' },
      hostKey: 'k',
      isOpen: true,
      exec: (command, options) => this.#exec(name, command, options?.signal),
      request: missing,
      openShell: missing,
      tunnel: missing,
      onClose: () => ({ dispose: () => undefined }),
      dispose: () => (this.leases -= 1),
    };
  }

  async #exec(name: string, command: readonly string[], signal: AbortSignal | undefined): Promise<ExecResult> {
    this.calls.push(`exec ${name} ${command.join(' ')}`);
    await this.#reach(name, signal);
    const { availableMb, swapMb = 4096, cpuFiles } = this.node(name);
    const swapKb = Math.max(0, swapMb * 1024 - 4);
    const stdout =
      this.#showUpTime(command) ??
      (command[0] === 'df'
        ? 'Filesystem 1024-blocks Used Available Capacity Mounted on\n/dev/vda9 17436224 5242880 11291648 32% /\n'
        : `MemTotal: 508000 kB\nMemAvailable: ${availableMb * 1024} kB\nSwapTotal: ${swapKb} kB\nSwapFree: ${Math.min(4000000, swapKb)} kB\n${cpuFiles?.() ?? ''}`);
    return { exitCode: 0, signal: null, stdout, stderr: '' };
  }

  async #reach(name: string, signal: AbortSignal | undefined): Promise<void> {
    const { ssh } = this.node(name);
    if (this.latencyMs > 0) {
      await this.time.sleep(this.latencyMs);
    }
    if (this.node(name).isCut === true) {
      this.node(name).isCut = false;
      throw new ClusterError('cut', { code: 'sshClosed' });
    }
    if (ssh === 'refused') {
      throw new ClusterError(`${name} refuses the connection.`, { code: 'sshUnreachable' });
    }
    if (ssh === 'mute') {
      // Like the adapter: after its own deadline the connection is closed.
      const deadline = this.time.deadline(10_000, signal);
      await silence(deadline.signal).catch(() => signal?.throwIfAborted());
      throw new ClusterError(`${name} does not answer.`, { code: 'sshClosed' });
    }
  }

  async #askEtcd<T>(
    connection: NodeConnection,
    signal: AbortSignal | undefined,
    answer: (node: FakeNode) => T,
  ): Promise<T> {
    const { name } = connection.endpoint;
    await this.#reach(name, signal);
    if (this.node(name).etcd === 'down') {
      throw new ClusterError('refused', { code: 'etcdUnavailable' });
    }
    return answer(this.node(name));
  }

  async #askFleet<T>(connection: NodeConnection, signal: AbortSignal | undefined, answer: () => T): Promise<T> {
    const { name } = connection.endpoint;
    this.calls.push(`fleet ${name}`);
    await this.#reach(name, signal);
    const { fleet } = this.node(name);
    if (fleet === 'broken') {
      throw new ClusterError('503', { code: 'fleetUnavailable' });
    }
    if (fleet === 'mute') {
      await silence(signal);
    }
    return await this.#deliver('fleet', answer);
  }

  async #deliver<T>(from: 'fleet' | 'cloud', answer: () => T): Promise<T> {
    const value = answer();
    if (this.delayMs[from] > 0) {
      await this.time.sleep(this.delayMs[from]);
    }
    return value;
  }
}

/** Never answers. Rejects when the caller aborts. */
const silence = (signal: AbortSignal | undefined): Promise<never> =>
  new Promise((_, reject) => {
    const fail = (): void => reject(new DOMException('Aborted', 'AbortError'));
    signal?.addEventListener('abort', fail, { once: true });
    if (signal?.aborted === true) {
      fail();
    }
  });
