import type { ReservedIp } from '../../../src/core/model/machines/cloud';
import { ClusterError } from '../../../src/core/model/errors';
import type { ReservedIps } from '../../../src/core/ports/cloud';

type Call = <T>(method: keyof ReservedIps, effect: () => T) => Promise<T>;

interface Entry {
  instanceId?: number | undefined;
  pending?: { readonly instanceId: number; readonly until: number } | undefined;
}

const refuse = (message: string): never => {
  throw new ClusterError(message, { code: 'cloudRefused' });
};

/** The reserved IPs of a fake account. An assignment takes time, and locks the address meanwhile. */
export class FakeReservedIps {
  readonly entries = new Map<string, Entry>();
  limit = 3;
  moveMs = 5_000;
  /** Until then, every droplet refuses an address. */
  busyUntil = 0;
  readonly #reservedAt = new Map<string, number>();
  #next = 1;

  constructor(
    private readonly now: () => number,
    private readonly hasMachine: (id: number) => boolean,
    private readonly call: Call,
  ) {}

  list(): ReservedIp[] {
    return [...this.entries].map(([address, entry]) => {
      if (entry.pending !== undefined && entry.pending.until <= this.now()) {
        [entry.instanceId, entry.pending] = [entry.pending.instanceId, undefined];
      }
      const { instanceId, pending } = entry;
      const holder = instanceId !== undefined && this.hasMachine(instanceId) ? { instanceId } : {};
      return { address, regionSlug: 'nyc3', isLocked: pending !== undefined, ...holder };
    });
  }

  /** As a user does in the control panel. */
  add(instanceId?: number): string {
    const address = `192.0.2.${this.#next++}`;
    this.entries.set(address, { instanceId });
    this.#reservedAt.set(address, this.now());
    return address;
  }

  #find(address: string): ReservedIp | undefined {
    return this.list().find((ip) => ip.address === address);
  }

  #begin(instanceId: number): Entry['pending'] {
    if (!this.hasMachine(instanceId)) throw new ClusterError('No such droplet', { code: 'notFound' });
    if (this.list().some((ip) => ip.instanceId === instanceId)) refuse('Droplet is already assigned to a reserved IP.');
    if (this.now() < this.busyUntil) refuse('Droplet already has a pending event.');
    return { instanceId, until: this.now() + this.moveMs };
  }

  readonly api: ReservedIps = {
    getReservedIpLimit: () => this.call('getReservedIpLimit', () => this.limit),
    listReservedIps: () => this.call('listReservedIps', () => this.list()),
    getReservedIp: (address) => this.call('getReservedIp', () => this.#find(address)),
    getReservationTime: (address) => this.call('getReservationTime', () => this.#reservedAt.get(address)),
    createReservedIp: (instanceId) =>
      this.call('createReservedIp', () => {
        if (this.entries.size >= this.limit) refuse('You have reached the maximum number of reserved IPs.');
        const pending = this.#begin(instanceId);
        const address = this.add();
        this.entries.set(address, { pending });
        return { address, regionSlug: 'nyc3', isLocked: true };
      }),
    assignReservedIp: (address, instanceId) =>
      this.call('assignReservedIp', () => {
        const ip = this.#find(address);
        if (ip === undefined) throw new ClusterError('No such reserved IP', { code: 'notFound' });
        if (ip.isLocked) refuse('The reserved IP already has a pending event.');
        this.entries.set(address, { instanceId: ip.instanceId, pending: this.#begin(instanceId) });
        return { id: this.#next++, type: 'assign_ip', status: 'in-progress' as const };
      }),
    deleteReservedIp: (address) =>
      this.call('deleteReservedIp', () => {
        if (this.#find(address)?.isLocked === true) refuse('The reserved IP already has a pending event.');
        this.entries.delete(address);
      }),
  };
}
