import { HEALTH_CHECK_PATH, nodesWithRouter } from '../model/cluster/router';
import type { ClusterSnapshot } from '../model/cluster/snapshot';
import { readStatus, type PageRequest } from '../ssh/readStatus';
import type { Provider } from '../ports/provider';
import type { AdaptiveTimeout } from './adaptiveTimeout';
import type { Sample } from './samples';

/** A user who waits longer for a page has given up. */
export const ANSWER_MS = 10_000;

/** What is requested, through the public ports of the routers. */
export interface WebTarget {
  /** Public addresses of the nodes with a router that stay on. */
  readonly routers: readonly string[];
  /** Asked when none of these answers: nodes to which a router may move, then those that go off. */
  readonly others?: readonly string[];
  /** The name of the app. Absent: the health check of the routers. */
  readonly host?: string;
  /** The status of a good answer. Absent: all below 400 are good. */
  readonly status?: number;
}

export interface WebProbe {
  readonly provider: Provider;
  readonly timeout: AdaptiveTimeout;
  readonly target: WebTarget;
  readonly signal: AbortSignal;
}

/** An answer to a request, with what a browser would show. */
export interface PageAnswer extends Omit<Sample, 'sentAt'> {
  /** Absent: no router answered. */
  readonly status?: number;
}

/**
 * Sends one request without DNS: to one of the routers, and to the next if it does not answer. An error page is an answer, so it is
 * not tried again. `turn` chooses the first router.
 */
export async function requestPage(probe: WebProbe, turn: number, path = '/'): Promise<PageAnswer> {
  const { routers, others = [], host } = probe.target;
  const inTurn = routers.map((_, i) => routers[(turn + i) % routers.length] ?? '');
  for (const [detours, address] of [...inTurn, ...others].entries()) {
    const status = await askRouter(probe, address, host, path);
    if (status !== undefined) return { isAnswered: isGoodAnswer(probe.target, status), detours, status };
  }
  return { isAnswered: false };
}

export const isGoodAnswer = (target: WebTarget, status: number): boolean => status < 400 || status === target.status;

/** A page of the app `host`, or without one the health check of the router at `server`. */
export const pageOf = (server: string, host: string | undefined, path = '/'): PageRequest =>
  host === undefined ? { host: server, path: HEALTH_CHECK_PATH } : { host, path };

/** The status of a page of the app, or without `host` of the router's health check. Undefined: the router does not answer. */
export async function askRouter(
  { provider, timeout, signal }: Omit<WebProbe, 'target'>,
  address: string,
  host?: string,
  path = '/',
): Promise<number | undefined> {
  const page = pageOf(address, host, path);
  try {
    return await timeout.run(ANSWER_MS, signal, (until) =>
      readStatus((port) => provider.dialer.connect(address, port, until), page, until),
    );
  } catch {
    signal.throwIfAborted();
    return undefined; // Refused, reset or silent.
  }
}

/** Where routers may run, and how many must answer for them to count as recovered. */
export interface RouterSites {
  /** Public addresses of the nodes that stay on. */
  readonly staying: readonly string[];
  readonly leaving: readonly string[];
  /** As many as before, or one on each node that stays on if those are fewer: a node has at most one router. */
  readonly needed: number;
}

export function findRouterSites(
  cluster: Pick<ClusterSnapshot, 'software' | 'nodes' | 'units'>,
  off: readonly string[],
): RouterSites {
  const ready = cluster.nodes.filter(({ state }) => state === 'ready');
  const addressesOf = (isOff: boolean): string[] =>
    ready.filter(({ name }) => off.includes(name) === isOff).flatMap(({ publicAddress }) => publicAddress ?? []);
  const staying = addressesOf(false);
  return { staying, leaving: addressesOf(true), needed: Math.min(nodesWithRouter(cluster).length, staying.length) };
}

/** Asks each router for its health. The nodes that go off are asked only if the others have too few routers. */
export async function areRoutersUp(
  probe: Omit<WebProbe, 'target'>,
  { staying, leaving, needed }: RouterSites,
): Promise<boolean> {
  const countUp = async (addresses: readonly string[]): Promise<number> => {
    const answers = await Promise.all(addresses.map((address) => askRouter(probe, address)));
    return answers.filter((status) => status === 200).length;
  };
  const count = await countUp(staying);
  return count >= needed || count + (await countUp(leaving)) >= needed;
}
