import { ClusterError } from '../model/errors';
import { HEALTH_CHECK_PATH, isKnownToRouter, isRouter } from '../model/cluster/router';
import type { ClusterSnapshot } from '../model/cluster/snapshot';
import { requestAnswer, requestStatus, type Page } from '../ssh/readStatus';
import type { Provider } from '../ports/provider';

const ANSWER_MS = 8_000;
/** A single lost request is not an outage. */
const SECOND_TRY_MS = 2_000;
/** More apps than this are not measured. */
export const MAX_APPS = 20;

export interface RunningApp {
  readonly name: string;
  readonly host: string;
}

/** Which routers and apps answer. */
export interface Answers {
  readonly up: readonly string[];
  readonly down: readonly string[];
  /** The apps that were not measured, because a router has answered in their place. */
  readonly gated?: readonly string[];
}

/** A node on which a router may run. A router that moves gets another name, so that an outage stays with its node. */
interface RouterSite {
  readonly name: string;
  /** Absent if the node has no machine. */
  readonly address?: string;
  /** A router should run here, as far as it is known. */
  readonly isExpected: boolean;
}

export interface Routers {
  readonly sites: readonly RouterSite[];
  /** How many routers should run. A router that the user has stopped is not one of them. */
  readonly wanted: number;
}

/** `before` are the names in the last sample. A router that has lost its node is missed there until it runs again. */
export function routersOf(cluster: ClusterSnapshot, before: readonly string[]): Routers {
  const isStopped = (unit: string): boolean => cluster.platform?.stopped.includes(unit) === true;
  const listed = [...cluster.units, ...(cluster.missingRows ?? [])].filter(({ name }) => isRouter(cluster, name));
  const placed = listed.filter(({ name }) => !isStopped(name));
  const unplaced = cluster.missingUnits.filter((name) => isRouter(cluster, name) && !isStopped(name));
  const hasUnplaced = unplaced.length > 0 || placed.some(({ node }) => node === undefined);
  const sites = cluster.nodes
    // Of two machines with one name, the first is the node.
    .filter((node) => cluster.nodes.find(({ name }) => name === node.name) === node)
    .map(({ name: node, state, publicAddress }): RouterSite => {
      const name = `router/${node}`;
      const own = listed.filter((unit) => unit.node === node);
      const isExpected =
        own.length > 0 ? own.some((unit) => !isStopped(unit.name)) : hasUnplaced && before.includes(name);
      // The address of a deleted machine may belong to someone else.
      return { name, isExpected, ...(publicAddress !== undefined && state !== 'gone' && { address: publicAddress }) };
    });
  return { sites, wanted: placed.length + unplaced.length };
}

/**
 * Asks each node for its router's health check, because without quorum the routers' places are not known. Through the routers, it
 * asks each app for its home page. Undefined if this computer seems to be offline: then nothing was measured.
 * Without a router, as after Stop Platform, no app is expected to answer.
 */
export async function measure(
  provider: Provider,
  { routers, apps }: { readonly routers: Routers; readonly apps: readonly RunningApp[] },
  signal: AbortSignal,
): Promise<Answers | undefined> {
  if (routers.wanted === 0) return (await isOnline(provider, signal)) ? { up: [], down: [] } : undefined;
  const ask = (page: Page): Promise<number | undefined> => requestStatus(provider, page, ANSWER_MS, signal);
  /** Asks a second time after `false`. */
  const doesAnswer = async <T>(isUp: () => Promise<T>): Promise<T> => {
    const first = await isUp();
    if (first !== false) return first;
    await provider.clock.sleep(SECOND_TRY_MS, signal);
    return await isUp();
  };
  const isAppUp = async (address: string, { host }: RunningApp): Promise<boolean | 'gated'> => {
    const answer = await requestAnswer(provider, { address, host, path: '/' }, ANSWER_MS, signal);
    if (answer === undefined) return false;
    if (answer.isTurnedAway) return 'gated';
    return answer.status === 404 ? await isKnownToRouter((path) => ask({ address, host, path })) : answer.status < 500;
  };
  const answering = new Set<RouterSite>();
  await Promise.all(
    routers.sites.map(async (router) => {
      const { address } = router;
      if (address === undefined) return;
      const page = { address, host: address, path: HEALTH_CHECK_PATH };
      const isUp = async (): Promise<boolean> => (await ask(page)) === 200;
      if (await (router.isExpected ? doesAnswer(isUp) : isUp())) answering.add(router);
    }),
  );
  const addresses = [...answering].flatMap(({ address }) => address ?? []);
  const ofApps = await Promise.all(
    apps.slice(0, MAX_APPS).map(async (app, i) => {
      const address = addresses[i % addresses.length];
      return {
        name: `app/${app.name}`,
        isUp: address !== undefined && (await doesAnswer(() => isAppUp(address, app))),
      };
    }),
  );
  if (answering.size === 0 && !(await isOnline(provider, signal))) return undefined;
  const targets = [
    ...routers.sites
      .filter((site) => answering.has(site) || (site.isExpected && answering.size < routers.wanted))
      .map((site) => ({ name: site.name, isUp: answering.has(site) })),
    ...ofApps,
  ];
  const pick = (isUp: boolean | 'gated'): string[] =>
    targets.filter((each) => each.isUp === isUp).map(({ name }) => name);
  const gated = pick('gated');
  return { up: pick(true), down: pick(false), ...(gated.length > 0 && { gated }) };
}

/** Whether the provider's API answers, even with a refusal. */
export async function isOnline({ cloud }: Provider, signal: AbortSignal): Promise<boolean> {
  try {
    await cloud.getAccount?.(signal);
    return true;
  } catch (error) {
    signal.throwIfAborted();
    return !ClusterError.is(error, 'cloudUnavailable', 'practiceUnavailable');
  }
}
