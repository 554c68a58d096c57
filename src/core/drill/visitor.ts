import { TTL_SECONDS } from '../defaults/dns';
import { isRefused } from '../model/errors';
import { joinNames } from '../model/format';
import { describeMoving } from '../model/cluster/reservedIp';
import type { ReservedIpSnapshot } from '../model/cluster/snapshot';
import type { Run } from '../ports/step';
import { readStatus } from '../ssh/readStatus';
import type { Miss } from './samples';
import { ANSWER_MS, isGoodAnswer, pageOf, type PageAnswer, type WebProbe } from './webProbe';

/** The name that a visitor types, and where it leads before the drill. */
export interface VisitedName {
  readonly name: string;
  /** On this computer: the port that passes each request to a surviving node. */
  readonly port?: number;
  /** Empty: the name does not resolve. */
  readonly addresses: readonly string[];
  /** The names of all nodes, by public address. */
  readonly nodes: ReadonlyMap<string, string>;
  /** Whether the extension manages its DNS records. */
  readonly isManaged: boolean;
  /** The cluster's reserved IP. Its address is also in `nodes`. */
  readonly reservedIp?: ReservedIpSnapshot;
}

/** The reserved IP, if the name leads there and nowhere else. */
export const visitedReservedIp = ({ addresses, reservedIp }: VisitedName): ReservedIpSnapshot | undefined =>
  addresses.join() === reservedIp?.address ? reservedIp : undefined;

/** As a browser shows it. */
export const hostOf = ({ name, port }: VisitedName): string => (port === undefined ? name : `${name}:${port}`);

export const namesOf = ({ nodes }: VisitedName, addresses: readonly string[]): string[] =>
  addresses.map((address) => nodes.get(address) ?? `${address} (outside of this cluster)`).sort();

/** `shop.example.com points only to deis-1`. */
export function describeAddresses(visited: VisitedName): string {
  if (visited.port !== undefined)
    return `${hostOf(visited)} leads to this computer, which passes each request to a surviving node`;
  const ip = visitedReservedIp(visited);
  if (ip !== undefined) return `${visited.name} points to the reserved IP ${ip.address}, which ${describeMoving(ip)}`;
  const names = namesOf(visited, visited.addresses);
  if (names.length === 0) return `${visited.name} does not resolve on this computer`;
  return `${visited.name} points ${names.length === 1 ? 'only ' : ''}to ${joinNames(names)}`;
}

/** A server that is on accepts a connection sooner, even if a packet is lost. */
export const CONNECT_MS = 3_000;
/** As long as a browser keeps the addresses of a name. */
const LOOKUP_MS = TTL_SECONDS * 1000;

/** From `at` on, the name had these addresses. */
export interface NameChange {
  readonly at: number;
  readonly addresses: readonly string[];
}

type Resolving = Pick<Run, 'provider' | 'log' | 'signal'>;

/** Undefined: no name server answers. */
export async function lookUp({ provider, log, signal }: Resolving, name: string): Promise<string[] | undefined> {
  try {
    const all = [...new Set(await provider.names.resolve(name, signal))].sort();
    // Nodes have IPv4 addresses only, and a browser tries IPv6 beside them, not before.
    const ipv4 = all.filter((address) => !address.includes(':'));
    return ipv4.length > 0 ? ipv4 : all;
  } catch (error) {
    signal.throwIfAborted();
    log.warn(`Fault drill: ${String(error)}`);
    return undefined;
  }
}

/** Requests a page by its name, as a new visitor does each time. */
export class Visitor {
  readonly changes: NameChange[] = [];
  #addresses: Promise<readonly string[]>;
  #lookedUpAt: number;
  #turn = 0;

  constructor(
    private readonly probe: WebProbe & Resolving,
    private readonly visited: VisitedName,
  ) {
    this.#addresses = Promise.resolve(visited.addresses);
    this.#lookedUpAt = probe.provider.clock.now();
  }

  /**
   * Each request begins at another address. A browser passes at once from an address that refuses to the next. A machine without power
   * does not respond at all, and a browser waits there for 20 seconds or more: that request has failed.
   */
  async request(): Promise<PageAnswer> {
    const turn = this.#turn++;
    const addresses = await this.#resolve();
    let miss: Miss | undefined;
    for (let detours = 0; detours < addresses.length; detours++) {
      const address = addresses[(turn + detours) % addresses.length] ?? '';
      miss = { address, got: 'noConnection' };
      try {
        const status = await this.#ask(address, () => (miss = { address, got: 'noPage' }));
        const isAnswered = this.#isGood(address, status);
        return { isAnswered, detours, status, ...(!isAnswered && { miss: { address, got: status } }) };
      } catch (error) {
        this.probe.signal.throwIfAborted();
        if (!isRefused(error)) break;
      }
    }
    return { isAnswered: false, ...(miss && { miss }) };
  }

  /** A server outside of the cluster may answer by itself, with a redirect for example, while the app is down. */
  #isGood(address: string, status: number): boolean {
    const { target } = this.probe;
    return this.visited.nodes.has(address) ? isGoodAnswer(target, status) : status === target.status;
  }

  async #ask(address: string, onConnect: () => void): Promise<number> {
    const { provider, timeout, target, signal } = this.probe;
    return await timeout.run(ANSWER_MS, signal, async (until) => {
      const connect = async (port: number) => {
        const limit = provider.clock.deadline(CONNECT_MS, until);
        const socket = await provider.dialer
          .connect(address, this.visited.port ?? port, limit.signal)
          .finally(() => limit.dispose());
        onConnect();
        return socket;
      };
      // Without an app, the routers would pass the name to the platform's API, which has no health check.
      return await readStatus(connect, pageOf(address, target.host && hostOf(this.visited)), until);
    });
  }

  #resolve(): Promise<readonly string[]> {
    const now = this.probe.provider.clock.now();
    if (now - this.#lookedUpAt >= LOOKUP_MS) {
      this.#lookedUpAt = now;
      this.#addresses = this.#addresses.then(async (known) => {
        const addresses = (await lookUp(this.probe, this.visited.name)) ?? known;
        if (addresses.join() !== known.join()) this.changes.push({ at: now, addresses });
        return addresses;
      });
    }
    return this.#addresses;
  }
}
