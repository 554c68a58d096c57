import { Duplex } from 'node:stream';
import * as v from 'valibot';
import type { Machine } from '../../../../../src/core/model/machines/cloud';
import { ClusterError } from '../../../../../src/core/model/errors';
import { quorumSize } from '../../../../../src/core/model/quorum';
import { leavingOf } from '../../../../../src/core/nodes/oldMachine';
import { nodesInScope } from '../../../../../src/core/ssh/nodes';
import type { MachineCreation, Machines } from '../../../../../src/core/ports/cloud';
import type { NodeConnection } from '../../../../../src/core/ports/nodeConnection';
import type { Platform } from '../../../../../src/core/ports/platform';
import type { Provider } from '../../../../../src/core/ports/provider';
import { inScope, type Step } from '../../../../../src/core/ports/step';
import type { UnitWatch } from '../../../../../src/core/ports/units';
import { FakeClock } from '../../../../unit/fakes/fakeClock';
import type { UnitInstance } from '../../../../../src/core/model/cluster/snapshot';
import type { Process } from '../../../../../src/core/model/apps/processes';

/** Fails the test if core reads anything of it. */
export const unused = <T extends object>(name: string): T =>
  new Proxy({} as T, {
    get(_target, key) {
      throw new Error(`Core has used ${name}.${String(key)}.`);
    },
  });

const APP_PORT = 8080;
const none = (): never[] => [];
const addressOf = (node: NodeConnection): string => node.endpoint.address;

/** Machines, and a platform on them: a club of members, each with a router, and one process that moves when its node is off. */
export class TinyWorld {
  readonly machines = new Map<number, Machine>();
  /** By address. A machine has only one. */
  readonly club = new Set<string>();
  engine = 'engine';
  #count = 0;
  #processAt = '';

  get #up(): string[] {
    return [...this.club].filter((address) => this.#isOn(address));
  }

  #isOn(address: string): boolean {
    return [...this.machines.values()].some((each) => each.publicAddress === address && each.status === 'active');
  }

  #processes(): Process[] {
    if (!this.#up.includes(this.#processAt)) this.#processAt = this.#up.at(-1) ?? '';
    return [
      {
        app: 'shop',
        release: 'v1',
        type: 'web',
        number: 1,
        state: 'running',
        isStale: false,
        machineId: this.#processAt,
      },
    ];
  }

  #units(): UnitInstance[] {
    const running = (name: string, machineId: string) => ({
      name,
      machineId,
      load: 'loaded',
      active: 'active',
      sub: 'running',
      hash: '',
    });
    return this.#up.map((address) => running('door.service', address));
  }

  readonly #cloud: Machines & MachineCreation = {
    listMachinesByTag: () => Promise.resolve([...this.machines.values()]),
    getMachine: (id) => Promise.resolve(this.machines.get(id)),
    deleteMachine: (id) => Promise.resolve(void this.machines.delete(id)),
    createMachines: ({ names, tags, regionSlug, sizeSlug }) =>
      Promise.resolve(
        names.map((name) => {
          const id = ++this.#count;
          const place = { regionSlug, sizeSlug, publicAddress: `192.0.2.${id}`, privateAddress: `192.0.2.${id}` };
          const bill = {
            createdAt: new Date(this.provider.clock.now()).toISOString(),
            priceHourly: 0,
            priceMonthly: 0,
          };
          const machine: Machine = { id, name, tags, status: 'active', isLocked: false, ...place, ...bill };
          this.machines.set(id, machine);
          return machine;
        }),
      ),
    actOnMachine: (id, type) => {
      const machine = this.machines.get(id);
      if (machine !== undefined)
        this.machines.set(id, { ...machine, status: ['power_off', 'shutdown'].includes(type) ? 'off' : 'active' });
      return Promise.resolve({ id, type, status: 'completed' });
    },
  };

  #reach<T>(address: string, answer: () => T): Promise<T> {
    if (this.#isOn(address)) return Promise.resolve(answer());
    return Promise.reject(new ClusterError(`${address} does not answer.`, { code: 'sshUnreachable' }));
  }

  readonly provider: Provider = {
    clock: new FakeClock(),
    cloud: this.#cloud,
    computer: {
      check: () => Promise.resolve({ id: this.engine, title: 'Tiny', problem: undefined }),
      checkBoot: () => Promise.resolve(),
      explainNoLogin: () => Promise.resolve(''),
      readNetwork: () =>
        Promise.resolve({ notes: [], findOutdated: () => Promise.resolve([]), applyTo: () => Promise.resolve() }),
      describe: none,
      has: () => Promise.resolve(this.machines.size > 0),
      removeAll: () => Promise.resolve(),
      front: { isCurrent: () => Promise.resolve(true), renew: () => Promise.resolve() },
      openGitPort: () => Promise.reject(new Error('The tiny platform has no git.')),
      appPort: () => APP_PORT,
      image: {
        isBuilt: () => Promise.resolve(true),
        build: () => Promise.resolve(),
        listUnused: () => Promise.resolve([]),
        removeUnused: () => Promise.resolve(),
      },
    },
    discovery: unused('discovery'),
    outside: unused('outside'),
    names: { resolve: () => Promise.resolve(['127.0.0.1']), ask: () => Promise.resolve(200) },
    dialer: {
      probe: (address) => Promise.resolve(this.#isOn(address)),
      connect: (address, port) =>
        this.#reach(port === APP_PORT ? (this.#up[0] ?? '') : address, () => {
          const page: Duplex = new Duplex({ read: none, write: () => page.push('HTTP/1.1 200 OK\r\n\r\n') });
          return page;
        }),
    },
    nodes: {
      forget: none,
      dispose: none,
      connect: (endpoint) =>
        this.#reach(endpoint.address, () => {
          // The only output that core needs is the node's own host key.
          const result = { exitCode: 0, signal: null, stdout: 'ssh-ed25519 AAAA\n', stderr: '' };
          const exec = () => this.#reach(endpoint.address, () => result);
          const never = () => Promise.reject(new Error('This platform has no API and no shell.'));
          return {
            endpoint,
            hostKey: '',
            isOpen: true,
            exec,
            request: never,
            openShell: never,
            tunnel: never,
            onClose: () => ({ dispose: none }),
            dispose: none,
          };
        }),
    },
  };

  readonly #joinStep: Step = {
    id: 'club',
    title: 'Join the club',
    observe: (run) =>
      Promise.resolve(nodesInScope(run).every(({ privateAddress = '' }) => this.club.has(privateAddress))),
    apply: async (run) => {
      for (const { privateAddress = '' } of nodesInScope(run)) this.club.add(privateAddress);
      await run.journal.change((journal) => void (journal.isFormed = true));
    },
  };

  readonly #leaveStep: Step = {
    id: 'leaveClub',
    title: 'Leave the club',
    observe: (run) => Promise.resolve(!this.club.has(leavingOf(run)?.privateAddress ?? '')),
    apply: (run) => Promise.resolve(void this.club.delete(leavingOf(run)?.privateAddress ?? '')),
  };

  readonly #watch: UnitWatch = {
    schema: v.object({ machines: v.array(v.object({ id: v.string(), primaryIp: v.string() })) }),
    readCluster: (look) =>
      Promise.resolve(look.update(() => ({ machines: this.#up.map((id) => ({ id, primaryIp: id })) }))),
    readNode: () => Promise.resolve(),
    describe: (_seen, { nodes }) => ({
      units: this.#units().map((unit) => ({
        ...unit,
        node: nodes.find(({ privateAddress }) => privateAddress === unit.machineId)?.name ?? '',
        isGlobal: unit.name === 'door.service',
        isStale: false,
      })),
      processes: this.#processes(),
      missingUnits: [],
      missingRows: [],
      lostUnits: [],
      losses: [],
      isCurrent: true,
      isInstalled: true,
    }),
  };

  readonly platform: Platform = {
    name: 'swarm', // A journal takes only the names of shipped platforms.
    title: 'Tiny',
    consensus: 'club',
    unitNames: { work: 'processes', router: 'door' },
    ports: { public: [80], private: [], peer: 7000 },
    routing: {
      readDomain: () => Promise.resolve('localhost'),
      readRunning: () => Promise.resolve({ routers: this.#up, apps: ['shop'] }),
    },
    planning: {
      images: ['tiny'],
      sizeSlug: 'tiny',
      minDiskGb: 1,
      checkValues: none,
      checkSize: none,
      checkImage: none,
      suggest: () => ({ baseTitle: 'Tiny', bootstrap: 'static' }),
      describe: () => unused('the plan document'),
    },
    setup: {
      userData: () => Promise.resolve('#cloud-config\n'),
      form: () => [this.#joinStep],
      install: none,
      answeringPorts: () => Promise.resolve([80]),
      afterBoot: {
        votes: { id: 'club', title: () => 'Wait for the club', holds: () => Promise.resolve(true) },
        withQuorum: [],
      },
    },
    votes: {
      hasQuorum: (node) => this.#reach(addressOf(node), () => this.#up.length >= quorumSize(this.club.size)),
      readRole: (node) =>
        this.#reach(addressOf(node), () => ({ memberId: addressOf(node), leaderId: this.#up[0] ?? '' })),
      listMembers: (node) =>
        this.#reach(addressOf(node), () =>
          [...this.club].map((id) => ({ id, machineId: id, addresses: [id], hasStarted: true })),
        ),
      electionMs: () => 0,
    },
    watch: this.#watch,
    members: {
      minimumRule: 'The club needs 3 nodes',
      countVotes: (_run, { privateAddress = '' }) =>
        Promise.resolve({
          members: this.club.size,
          up: this.#up.length,
          isNodeMember: this.club.has(privateAddress),
          isNodeUp: this.#up.includes(privateAddress),
        }),
      steps: ({ node }) => ({ leave: [this.#leaveStep], join: [inScope([node], this.#joinStep)] }),
    },
    drill: {
      minutes: [1, 2],
      probes: [],
      method: 'The club was asked.',
      listRunning: () => Promise.resolve({ units: this.#units(), processes: this.#processes() }),
    },
    recovery: unused('recovery'),
    repairs: unused('repairs'),
    apps: unused('apps'),
    deployer: unused('deployer'),
  };
}
