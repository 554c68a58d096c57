import { ClusterError } from '../model/errors';
import { HEALTH_CHECK_PATH, isKnownToRouter, routerName } from '../model/router';
import type { ClusterSnapshot } from '../model/snapshot';
import { requestStatus, type Page } from '../ssh/readStatus';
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
}

interface Router {
  readonly name: string;
  /** Absent if the router runs on no node. */
  readonly address?: string;
}

/** The routers that should run. A router that the user has stopped is not one of them. */
export function routersOf(cluster: ClusterSnapshot): Router[] {
  const stopped = new Set(cluster.platform?.stopped);
  const addressOf = new Map(cluster.nodes.map(({ name, publicAddress }) => [name, publicAddress]));
  const routers = new Map<string, Router>();
  const add = (unit: string, node = ''): void => {
    const router = routerName(cluster, unit, node);
    if (router === undefined || stopped.has(unit)) return;
    const name = `router/${router}`;
    const address = addressOf.get(node);
    if (routers.get(name)?.address === undefined)
      routers.set(name, { name, ...(address === undefined ? {} : { address }) });
  };
  for (const { name, node } of [...cluster.units, ...(cluster.missingRows ?? [])]) add(name, node);
  for (const name of cluster.missingUnits) add(name);
  return [...routers.values()].sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
}

/**
 * Asks each router for its health check and, through the routers, each app for its first page. Undefined if this computer seems to be
 * offline: then nothing was measured. Without a router, as after Stop Platform, no app is expected to answer.
 */
export async function measure(
  provider: Provider,
  { routers, apps }: { readonly routers: readonly Router[]; readonly apps: readonly RunningApp[] },
  signal: AbortSignal,
): Promise<Answers | undefined> {
  if (routers.length === 0) return (await isOnline(provider, signal)) ? { up: [], down: [] } : undefined;
  const ask = (page: Page): Promise<number | undefined> => requestStatus(provider, page, ANSWER_MS, signal);
  const doesAnswer = async (isUp: () => Promise<boolean>): Promise<boolean> => {
    if (await isUp()) return true;
    await provider.clock.sleep(SECOND_TRY_MS, signal);
    return await isUp();
  };
  const isAppUp = async (address: string, { host }: RunningApp): Promise<boolean> => {
    const askFor = (path: string): Promise<number | undefined> => ask({ address, host, path });
    const status = await askFor('/');
    if (status === 404) return await isKnownToRouter(askFor);
    return status !== undefined && status < 500;
  };
  const answering = new Set<Router>();
  await Promise.all(
    routers.map(async (router) => {
      const { address } = router;
      if (address === undefined) return;
      const page = { address, host: address, path: HEALTH_CHECK_PATH };
      if (await doesAnswer(async () => (await ask(page)) === 200)) answering.add(router);
    }),
  );
  const addresses = [...answering].flatMap(({ address }) => address ?? []);
  const answeringApps = new Set<RunningApp>();
  await Promise.all(
    apps.slice(0, MAX_APPS).map(async (app, i) => {
      const address = addresses[i % addresses.length];
      if (address === undefined) return;
      if (await doesAnswer(() => isAppUp(address, app))) answeringApps.add(app);
    }),
  );
  if (answering.size === 0 && !(await isOnline(provider, signal))) return undefined;
  const targets = [
    ...routers.map((router) => ({ name: router.name, isUp: answering.has(router) })),
    ...apps.slice(0, MAX_APPS).map((app) => ({ name: `app/${app.name}`, isUp: answeringApps.has(app) })),
  ];
  const pick = (isUp: boolean): string[] => targets.filter((each) => each.isUp === isUp).map(({ name }) => name);
  return { up: pick(true), down: pick(false) };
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
