/** Asks a router for an app's first page, as a visitor would. */
import { get as getPlain, type IncomingMessage } from 'node:http';
import { get as getSecure } from 'node:https';
import { isGoodAnswer, STEADY_ERROR_MS } from '../../core/apps/deployNotes';
import { internalHost, LOCAL_DOMAIN } from '../../core/model/names';
import { PORTS } from '../../protocol';
import { INTERNAL_ROUTER } from '../../protocol/internalRouter';
import { planRoutes } from '../routing/routes';
import { every, SECOND } from '../system/timing';
import type { Agent } from './agent';

const VISIT_MS = 20 * SECOND;
const MAX_REDIRECTS = 5;

/** Asks the first of the routers that runs. */
function ask([router, ...others]: readonly string[], url: URL, signal: AbortSignal): Promise<IncomingMessage> {
  const options = { host: router, path: url.pathname + url.search, headers: { host: url.host }, agent: false, signal };
  // The peer is a node of the cluster, and the certificate may come from a staging authority.
  const tls = { port: PORTS.https, servername: url.host, rejectUnauthorized: false };
  return new Promise((resolve, reject) => {
    const sent =
      url.protocol === 'https:'
        ? getSecure({ ...options, ...tls }, resolve)
        : getPlain({ ...options, port: PORTS.router }, resolve);
    sent.on('error', (error: NodeJS.ErrnoException) => {
      if (error.code === 'ECONNREFUSED' && others.length > 0) resolve(ask(others, url, signal));
      else reject(error);
    });
  });
}

/** The status of the page, or undefined without an answer. Redirects are followed while they lead to the same app. */
export async function visitApp({ address, router, peers, view }: Agent, app: string): Promise<number | undefined> {
  const { routes, tls } = router.served ?? planRoutes(view.known.state, []);
  const route = routes.find((each) => each.app === app);
  if (route === undefined) return undefined;
  const [hosts, routers] = route.settings.isPrivate
    ? [[internalHost(app)], [INTERNAL_ROUTER.forNode]]
    : [route.hosts, [address, ...peers.living]];
  const secure = hosts.filter((host) => tls?.certificates.some((certificate) => certificate.host === host));
  const origins = [...hosts.map((host) => `http://${host}`), ...secure.map((host) => `https://${host}`)];
  const signal = AbortSignal.timeout(VISIT_MS);

  async function follow(url: URL, redirects: number): Promise<number> {
    const { statusCode = 0, headers } = (await ask(routers, url, signal)).destroy();
    const isRedirect = statusCode >= 300 && statusCode < 400 && redirects < MAX_REDIRECTS;
    const { location = '' } = headers;
    const next = isRedirect && URL.canParse(location, url.href) ? new URL(location, url) : undefined;
    return next !== undefined && origins.includes(next.origin) ? await follow(next, redirects + 1) : statusCode;
  }

  let status: number | undefined;
  // Frameworks answer with 400 or 403 at a name that their settings do not list, which says nothing about the other names.
  for (const host of [...hosts, `${app}.${LOCAL_DOMAIN}`]) {
    status = await follow(new URL(`http://${host}`), 0).catch(() => undefined);
    if (status !== 400 && status !== 403) break;
  }
  return status;
}

/** The same, but gives an app that has just started some seconds to get ready. */
export async function waitForVisit(agent: Agent, app: string): Promise<number | undefined> {
  let status: number | undefined;
  for await (const waited of every(SECOND)) {
    status = await visitApp(agent, app);
    if (isGoodAnswer(status) || waited >= STEADY_ERROR_MS) break;
  }
  return status;
}
