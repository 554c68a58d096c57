import { dockerOf } from '../docker/dockerOf';
import { publishedPorts } from '../docker/ports';
import type { RunningContainer } from '../docker/records';
import { appProcess, type AppProcess } from './app/appProcess';
import { hostAddress } from './boot';
import type { Behaviour, ContainerContext } from './context';
import { untilStopped } from './context';
import { hasDocker } from './hasDocker';
import { reportIfUnexpected } from '../../unexpected';

const REFRESH_MS = 10_000;
const TTL_SECONDS = 20;
const EVENT_MS = 1000;
/** Processes of other types serve no requests. */
const SERVING = ['web', 'cmd'];

/** Writes down in etcd where the app containers of this node answer: that is how routers find them. */
export const publisher: Behaviour = async (context) => {
  if (!hasDocker(context)) {
    return 1;
  }
  context.log('publisher: started');
  context.ready();
  const published = new Set<RunningContainer>();
  let known: ReadonlySet<RunningContainer> = new Set();
  const look = (isWanted: (container: RunningContainer) => boolean): void => {
    const running = [...dockerOf(context.host).running.values()];
    for (const container of running.filter(isWanted)) {
      const process = appProcess(container.record.name);
      if (process !== undefined && SERVING.includes(process.type)) {
        publish(context, { container, process, published }).catch((error: unknown) => {
          reportIfUnexpected(error);
          if (!context.signal.aborted) context.log(error instanceof Error ? error.message : String(error));
        });
      }
    }
    known = new Set(running);
  };
  look(() => true);
  context.every(REFRESH_MS, () => look(() => true));
  // Docker tells of each container that starts.
  context.every(EVENT_MS, () => look((container) => !known.has(container)));
  return await untilStopped(context.signal);
};

interface Found {
  readonly container: RunningContainer;
  readonly process: AppProcess;
  readonly published: Set<RunningContainer>;
}

async function publish(context: ContainerContext, { container, process, published }: Found): Promise<void> {
  const { etcd, host, signal } = context;
  const port = publishedPorts(container.record.ports)[0]?.hostPort;
  if (port === undefined) return;
  const key = `/deis/services/${process.app}/${container.record.name}`;
  const address = `${hostAddress(context)}:${port}`;
  // Once a newer release is there, older ones run out.
  if (process.version < latestVersion(context, process.app) || host.listener({ port }) === undefined) return;
  if (
    !(await isHealthy(context, process.app, address)) ||
    dockerOf(host).running.get(container.record.name) !== container
  ) {
    return;
  }
  await etcd.set(key, address, TTL_SECONDS);
  if (published.has(container)) return;
  published.add(container);
  void container.exited.then(async () => {
    published.delete(container);
    if (!signal.aborted && etcd.peek(key) === address) {
      context.log(`stopped ${key}`);
      await etcd.remove(key).catch(reportIfUnexpected); // It runs out by itself.
    }
  });
}

const latestVersion = ({ etcd }: ContainerContext, app: string): number =>
  Math.max(0, ...etcd.names(`/deis/services/${app}`).map((name) => appProcess(name)?.version ?? 0));

/** As the app's HEALTHCHECK_URL says; without one every process is. */
async function isHealthy(context: ContainerContext, app: string, address: string): Promise<boolean> {
  const { etcd, simulation, host, signal, log } = context;
  const setting = (name: string): string | undefined => etcd.peek(`/deis/config/${app}/healthcheck_${name}`);
  const path = setting('url');
  if (path === undefined || path === '') return true;
  await simulation.timeline.sleep(1000 * (Number(setting('initial_delay') ?? 0) || 0), signal);
  const timeOut = new AbortController();
  const cancel = simulation.timeline.after(1000 * (Number(setting('timeout') ?? 1) || 1), () => timeOut.abort());
  const url = `http://${address}${path}`;
  try {
    const { status } = await simulation.fetch(host, { url, method: 'GET', headers: {}, signal: timeOut.signal });
    if (status !== 200) log(`healthcheck failed for ${url} (expected 200, got ${status})`);
    return status === 200;
  } catch (error) {
    log(`an error occurred while performing a health check at ${url} (${String(error)})`);
    return false;
  } finally {
    cancel();
  }
}
