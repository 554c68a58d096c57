import type { Profile, Timeline } from '../../ports';
import type { Billing } from '../billing';
import { takePublicAddress } from '../droplets/addresses';
import type { AccountRecord, ActionRecord, DropletRecord, ReservedIpRecord } from '../records';
import { notFound, unprocessable } from '../refusal';
import type { CloudStore } from '../store';

export const reservedIpLimit = (account: AccountRecord): number => account.reservedIpLimit ?? 3;

interface Parts {
  readonly store: CloudStore;
  readonly timeline: Timeline;
  readonly profile: Profile;
  readonly billing: Billing;
}

/** Addresses that move between the droplets of a region. One is billed while it has no droplet. */
export class ReservedIps {
  /** Called when an address leads to another droplet or to none. */
  onChange: (ip: ReservedIpRecord, isDeleted: boolean) => void = () => undefined;

  constructor(private readonly parts: Parts) {}

  get all(): readonly ReservedIpRecord[] {
    return this.parts.store.data.reservedIps;
  }

  list(account: string): ReservedIpRecord[] {
    return this.all.filter((ip) => ip.account === account);
  }

  get(account: string, address: string): ReservedIpRecord {
    const found = this.list(account).find((ip) => ip.address === address);
    if (found === undefined) throw notFound();
    return found;
  }

  /** With a droplet, the address is locked and has no droplet until the first action is completed. */
  create(account: AccountRecord, regionSlug: string, droplet?: DropletRecord): ReservedIpRecord {
    const { store, timeline, billing } = this.parts;
    if (this.list(account.uuid).length >= reservedIpLimit(account)) {
      throw unprocessable('You have reached the maximum number of reserved IPs for your account.');
    }
    if (droplet !== undefined) this.#refuseUnfit(droplet, regionSlug);
    const ip = { id: store.nextId(), account: account.uuid, address: takePublicAddress(store), regionSlug };
    store.data.reservedIps.push(ip);
    if (droplet === undefined) billing.openAddress(ip, timeline.now());
    else this.move(ip, droplet);
    return ip;
  }

  /** Without a droplet, it unassigns. The old droplet gets the traffic until the action is completed. */
  move(ip: ReservedIpRecord, droplet?: DropletRecord): ActionRecord {
    const { store, timeline } = this.parts;
    refuseLocked(ip);
    if (droplet !== undefined) this.#refuseUnfit(droplet, ip.regionSlug);
    else if (ip.dropletId === undefined) throw unprocessable('The reserved IP is not assigned to a Droplet.');
    const action: ActionRecord = {
      id: store.nextId(),
      account: ip.account,
      type: droplet === undefined ? 'unassign_ip' : 'assign_ip',
      status: 'in-progress',
      startedAt: timeline.now(),
      completedAt: null,
      reservedIpId: ip.id,
      regionSlug: ip.regionSlug,
    };
    ip.pending = { actionId: action.id, ...(droplet !== undefined && { dropletId: droplet.id }) };
    store.addAction(action);
    this.#finishLater(ip);
    return action;
  }

  delete(ip: ReservedIpRecord): void {
    const { store, timeline, billing } = this.parts;
    refuseLocked(ip);
    store.data.reservedIps = this.all.filter((other) => other !== ip);
    billing.closeAddress(ip, timeline.now());
    store.changed();
    this.onChange(ip, true);
  }

  /** The address outlives its droplet. */
  forgetDroplet(dropletId: number): void {
    for (const ip of this.all) if (ip.dropletId === dropletId) this.#assign(ip, undefined);
  }

  /** After a restart of the process. */
  resume(): void {
    for (const ip of this.all) this.#finishLater(ip);
  }

  #refuseUnfit({ id, regionSlug, status, pendingAction, goneAt }: DropletRecord, region: string): void {
    if (regionSlug !== region) throw unprocessable('The Droplet is not in the region of the reserved IP.');
    if (status === 'new' || pendingAction !== undefined || goneAt !== undefined) {
      throw unprocessable('Droplet already has a pending event.');
    }
    if (this.all.some((ip) => ip.dropletId === id || ip.pending?.dropletId === id)) {
      throw unprocessable('Droplet is already assigned to a reserved IP.');
    }
  }

  #finishLater(ip: ReservedIpRecord): void {
    const { store, timeline, profile } = this.parts;
    const action = ip.pending && store.action(ip.pending.actionId);
    if (action === undefined) return;
    timeline.after(Math.max(0, action.startedAt + profile.actionMs - timeline.now()), () => {
      const dropletId = ip.pending?.dropletId;
      const isGone = dropletId !== undefined && store.droplet(dropletId) === undefined;
      action.status = isGone ? 'errored' : 'completed';
      action.completedAt = timeline.now();
      delete ip.pending;
      this.#assign(ip, isGone ? ip.dropletId : dropletId);
    });
  }

  #assign(ip: ReservedIpRecord, dropletId: number | undefined): void {
    const { store, timeline, billing } = this.parts;
    billing.closeAddress(ip, timeline.now());
    if (dropletId === undefined) {
      delete ip.dropletId;
      billing.openAddress(ip, timeline.now());
    } else {
      ip.dropletId = dropletId;
    }
    store.changed();
    this.onChange(ip, false);
  }
}

function refuseLocked({ pending }: ReservedIpRecord): void {
  if (pending !== undefined) throw unprocessable('The reserved IP already has a pending event.');
}
