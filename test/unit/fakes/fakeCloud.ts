import { ClusterError, type ErrorCode } from '../../../src/core/model/errors';
import type { CloudApi } from '../../../src/core/ports/cloud';
import type { StoredRecord } from '../../../src/core/model/machines/dns';
import type { Machine, MachineAction, Firewall, SshKey } from '../../../src/core/model/machines/cloud';
import { fingerprintOf } from '../../../src/core/ssh/keys/sshFormat';
import type { FakeClock } from './fakeClock';
import { FakeReservedIps } from './fakeReservedIps';

export interface FakeDroplet {
  readonly id: number;
  readonly name: string;
  tags: readonly string[];
  readonly userData: string;
  readonly createdAt: number;
  readonly publicAddress: string;
  readonly privateAddress: string;
  isOn: boolean;
  bootedAt: number;
}

type Method = keyof CloudApi;

interface Fault {
  readonly method: Method;
  readonly code: ErrorCode;
  /** The effect happens, and only the reply is lost. */
  readonly isAfterEffect: boolean;
  left: number;
}

const BOOT_MS = 20_000;

/**
 * A fake account that enforces the rules of DigitalOcean on which the code relies. Every call is counted and can be made to
 * fail.
 */
export class FakeCloud {
  accountUuid = 'account-1';
  /** Of the token; none, as in 2016. */
  team: { readonly uuid: string; readonly name: string } | undefined;
  readonly keys: SshKey[] = [];
  readonly tags = new Set<string>();
  firewalls: Firewall[] = [];
  droplets: FakeDroplet[] = [];
  readonly actions = new Map<number, MachineAction>();
  /** The records of each domain in the account. */
  readonly domains = new Map<string, StoredRecord[]>();
  readonly calls: Method[] = [];
  /** Droplets whose deletion the API refuses. */
  readonly undeletable = new Set<string>();
  /** How long an action of a droplet takes. Meanwhile the droplet keeps its status and refuses another action. */
  actionMs = 0;
  readonly #busy = new Set<number>();
  /** How long after its upload a key can't be read, and can't be used for a droplet. */
  keyDelay = { readMs: 0, useMs: 0 };
  #keyUploadedAt = -Infinity;
  /** Called before each call; may change the world, or throw. */
  onCall: (method: Method) => void = () => undefined;
  readonly #faults: Fault[] = [];
  #nextId = 100;

  constructor(readonly clock: FakeClock) {}

  fail(method: Method, code: ErrorCode, options: { isAfterEffect?: boolean; times?: number } = {}): void {
    this.#faults.push({ method, code, isAfterEffect: options.isAfterEffect ?? false, left: options.times ?? 1 });
  }

  /** Switches to a token of another team, which shows none of these droplets. Returns a function that switches back. */
  switchTeam(name: string, accountUuid = this.accountUuid): () => void {
    const before = { team: this.team, uuid: this.accountUuid, droplets: this.droplets, firewalls: this.firewalls };
    const keys = this.keys.splice(0);
    const tags = [...this.tags];
    this.tags.clear();
    this.team = { uuid: `uuid-of-${name}`, name };
    this.accountUuid = accountUuid;
    this.droplets = [];
    this.firewalls = [];
    return () => {
      this.team = before.team;
      this.accountUuid = before.uuid;
      this.droplets = before.droplets;
      this.firewalls = before.firewalls;
      this.keys.splice(0, this.keys.length, ...keys);
      tags.forEach((tag) => this.tags.add(tag));
    };
  }

  count(method: Method): number {
    return this.calls.filter((call) => call === method).length;
  }

  async #call<T>(method: Method, effect: () => T): Promise<T> {
    this.calls.push(method);
    this.onCall(method);
    await Promise.resolve();
    const fault = this.#faults.find((candidate) => candidate.method === method && candidate.left > 0);
    if (fault === undefined) {
      return effect();
    }
    fault.left -= 1;
    if (fault.isAfterEffect) {
      effect();
    }
    throw new ClusterError(`The fake cloud failed at ${method}.`, { code: fault.code });
  }

  isActive(droplet: FakeDroplet): boolean {
    return droplet.isOn && this.clock.now() >= droplet.bootedAt + BOOT_MS;
  }

  #show(droplet: FakeDroplet): Machine {
    const isUp = this.clock.now() >= droplet.createdAt + BOOT_MS;
    return {
      id: droplet.id,
      name: droplet.name,
      status: !isUp ? 'new' : droplet.isOn ? 'active' : 'off',
      isLocked: false,
      createdAt: new Date(droplet.createdAt).toISOString(),
      regionSlug: 'nyc3',
      sizeSlug: '512mb',
      priceHourly: 0.00744,
      priceMonthly: 5,
      tags: droplet.tags,
      ...(isUp ? { publicAddress: droplet.publicAddress, privateAddress: droplet.privateAddress } : {}),
      ...this.#withReservedIp(droplet),
    };
  }

  /** DigitalOcean promises no order, so the reserved IP comes first here. */
  #withReservedIp({ id, publicAddress }: FakeDroplet) {
    const ip = this.reservedIps.list().find(({ instanceId }) => instanceId === id);
    return ip && { publicAddress: ip.address, publicAddresses: [ip.address, publicAddress] };
  }

  #changeFirewall(id: string, change: (firewall: Firewall) => Firewall): void {
    this.firewalls = this.firewalls.map((one) => (one.id === id ? change(one) : one));
  }

  readonly reservedIps = new FakeReservedIps(
    () => this.clock.now(),
    (id) => this.droplets.some((droplet) => droplet.id === id),
    (method, effect) => this.#call(method, effect),
  );

  readonly api: CloudApi = {
    ...this.reservedIps.api,
    getAccount: () =>
      this.#call('getAccount', () => ({
        uuid: this.accountUuid,
        email: 'someone@example.com',
        status: 'active' as const,
        statusMessage: '',
        isEmailVerified: true,
        machineLimit: 25,
        ...(this.team !== undefined && { team: this.team }),
      })),
    countMachines: () => this.#call('countMachines', () => this.droplets.length),
    listRegions: () =>
      this.#call('listRegions', () => [
        {
          slug: 'nyc3',
          name: 'New York 3',
          isAvailable: true,
          features: ['private_networking', 'metadata'],
          sizeSlugs: ['512mb'],
        },
      ]),
    listSizes: () =>
      this.#call('listSizes', () => [
        {
          slug: '512mb',
          memoryMb: 512,
          vcpus: 1,
          diskGb: 20,
          priceMonthly: 5,
          priceHourly: 0.00744,
          isAvailable: true,
          regionSlugs: ['nyc3'],
        },
      ]),
    getImage: () =>
      this.#call('getImage', () => ({
        id: 1,
        slug: 'coreos-stable',
        name: '1068.8.0 (stable)',
        distribution: 'CoreOS',
        status: 'available',
        regionSlugs: ['nyc3'],
        minDiskGb: 20,
      })),
    listSshKeys: () => this.#call('listSshKeys', () => [...this.keys]),
    getSshKey: (fingerprint) =>
      this.#call('getSshKey', () =>
        this.clock.now() < this.#keyUploadedAt + this.keyDelay.readMs
          ? undefined
          : this.keys.find((key) => key.fingerprint === fingerprint),
      ),
    createSshKey: (name, publicKey) =>
      this.#call('createSshKey', () => {
        const key = { id: this.#nextId++, name, publicKey, fingerprint: fingerprintOf(publicKey) };
        if (this.keys.some(({ fingerprint }) => fingerprint === key.fingerprint)) {
          throw new ClusterError('SSH Key is already in use on your account', {
            code: 'cloudRefused',
            isAboutNewKey: true,
          });
        }
        this.#keyUploadedAt = this.clock.now();
        this.keys.push(key);
        return key;
      }),
    deleteSshKey: (id) =>
      this.#call('deleteSshKey', () => {
        this.keys.splice(0, this.keys.length, ...this.keys.filter((key) => key.id !== id));
      }),
    listTags: () => this.#call('listTags', () => [...this.tags]),
    hasTag: (name) => this.#call('hasTag', () => this.tags.has(name)),
    createTag: (name) => this.#call('createTag', () => void this.tags.add(name)),
    tagMachines: (name, ids) =>
      this.#call('tagMachines', () => {
        if (!this.tags.has(name)) throw new ClusterError('No such tag', { code: 'notFound' });
        for (const droplet of this.droplets.filter(({ id }) => ids.includes(id))) {
          droplet.tags = [...new Set([...droplet.tags, name])];
        }
      }),
    // As DigitalOcean does it: droplets and firewalls lose the tag as well.
    deleteTag: (name) =>
      this.#call('deleteTag', () => {
        this.tags.delete(name);
        for (const droplet of this.droplets) droplet.tags = droplet.tags.filter((tag) => tag !== name);
        this.firewalls = this.firewalls.map((one) => ({ ...one, tags: one.tags.filter((tag) => tag !== name) }));
      }),
    listFirewalls: () => this.#call('listFirewalls', () => [...this.firewalls]),
    getFirewall: (id) => this.#call('getFirewall', () => this.firewalls.find((firewall) => firewall.id === id)),
    createFirewall: (spec) =>
      this.#call('createFirewall', () => {
        if (!spec.tags.every((tag) => this.tags.has(tag))) {
          throw new ClusterError('The tag does not exist', { code: 'cloudRefused' });
        }
        const facts = { id: `firewall-${this.#nextId++}`, status: 'succeeded' as const, instanceIds: [] };
        const firewall = { ...spec, ...facts };
        this.firewalls.push(firewall);
        return firewall;
      }),
    addFirewallRules: (id, inbound) =>
      this.#call('addFirewallRules', () => {
        this.#changeFirewall(id, (one) => ({ ...one, inbound: [...one.inbound, ...inbound] }));
      }),
    addFirewallTags: (id, tags) =>
      this.#call('addFirewallTags', () => {
        this.#changeFirewall(id, (one) => ({ ...one, tags: [...one.tags, ...tags] }));
      }),
    deleteFirewall: (id) =>
      this.#call('deleteFirewall', () => {
        this.firewalls = this.firewalls.filter((firewall) => firewall.id !== id);
      }),
    listMachinesByTag: (tag) =>
      this.#call('listMachinesByTag', () =>
        this.droplets.filter(({ tags }) => tags.includes(tag)).map((droplet) => this.#show(droplet)),
      ),
    listMachinesByName: (name) =>
      this.#call('listMachinesByName', () =>
        this.droplets.filter((droplet) => droplet.name === name).map((droplet) => this.#show(droplet)),
      ),
    listMachineNames: () => this.#call('listMachineNames', () => this.droplets.map(({ name }) => name)),
    getMachine: (id) =>
      this.#call('getMachine', () => {
        const droplet = this.droplets.find((candidate) => candidate.id === id);
        return droplet === undefined ? undefined : this.#show(droplet);
      }),
    createMachines: (request) =>
      this.#call('createMachines', () => {
        if (this.clock.now() < this.#keyUploadedAt + this.keyDelay.useMs) {
          throw new ClusterError('Invalid key identifiers.', {
            code: 'cloudRefused',
            remedy: 'tryAgain',
            isAboutNewKey: true,
          });
        }
        // Reversed, because the order of the reply may differ from the request.
        const made = [...request.names].reverse().map((name): FakeDroplet => {
          const id = this.#nextId++;
          const now = this.clock.now();
          const last = (id % 200) + 10;
          return {
            id,
            name,
            tags: request.tags,
            userData: request.userData,
            createdAt: now,
            bootedAt: now,
            isOn: true,
            publicAddress: `198.51.100.${last}`,
            privateAddress: `10.132.0.${last}`,
          };
        });
        this.droplets.push(...made);
        return made.map((droplet) => this.#show(droplet));
      }),
    deleteMachine: (id) =>
      this.#call('deleteMachine', () => {
        const droplet = this.droplets.find((candidate) => candidate.id === id);
        if (droplet !== undefined && this.undeletable.has(droplet.name)) {
          throw new ClusterError('The droplet is locked', { code: 'cloudRefused' });
        }
        this.droplets = this.droplets.filter((other) => other.id !== id);
      }),
    actOnMachine: (id, type) =>
      this.#call('actOnMachine', () => {
        const droplet = this.droplets.find((candidate) => candidate.id === id);
        if (droplet === undefined) {
          throw new ClusterError('No such droplet', { code: 'notFound' });
        }
        if (this.#busy.has(id)) {
          throw new ClusterError('Droplet already has a pending event.', { code: 'cloudRefused' });
        }
        const action: MachineAction = { id: this.#nextId++, type, status: 'completed', instanceId: id };
        const finish = (): void => {
          droplet.isOn = type !== 'power_off' && type !== 'shutdown';
          droplet.bootedAt = droplet.isOn ? this.clock.now() : droplet.bootedAt;
          this.actions.set(action.id, action);
          this.#busy.delete(id);
        };
        if (this.actionMs === 0) {
          finish();
        } else {
          this.#busy.add(id);
          this.actions.set(action.id, { ...action, status: 'in-progress' });
          void this.clock.sleep(this.actionMs).then(finish);
        }
        return { ...action, status: 'in-progress' as const };
      }),
    getAction: (id) => this.#call('getAction', () => this.actions.get(id)),
    listActions: () => this.#call('listActions', () => [...this.actions.values()].reverse()),
    listMachineActions: (id) =>
      this.#call('listMachineActions', () => [...this.actions.values()].filter(({ instanceId }) => instanceId === id)),
    listDomains: () => this.#call('listDomains', () => [...this.domains.keys()]),
    createDomain: (name) => this.#call('createDomain', () => void this.domains.set(name, [])),
    listDomainRecords: (domain) => this.#call('listDomainRecords', () => this.domains.get(domain)),
    createDomainRecord: (domain, record) =>
      this.#call('createDomainRecord', () => {
        const records = this.domains.get(domain);
        if (records === undefined) throw new ClusterError('No such domain', { code: 'notFound' });
        const made = { ...record, id: this.#nextId++ };
        this.domains.set(domain, [...records, made]);
        return made;
      }),
    deleteDomainRecord: (domain, id) =>
      this.#call('deleteDomainRecord', () => {
        const records = this.domains.get(domain) ?? [];
        if (this.domains.has(domain))
          this.domains.set(
            domain,
            records.filter((record) => record.id !== id),
          );
      }),
  };
}
