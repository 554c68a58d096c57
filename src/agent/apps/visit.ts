/** Asks a router for an app's home page, as a visitor would who has its password or the owner's link. */
import { get as getPlain, type IncomingMessage } from 'node:http';
import { get as getSecure } from 'node:https';
import { finished } from 'node:stream/promises';
import { isGoodAnswer, STEADY_ERROR_MS, VISIT_SECONDS } from '../../core/deploy/release/deployNotes';
import { FORWARDED_BY_FRONT } from '../../core/model/apps/https';
import { hasLocalHttps, internalHost, LOCAL_DOMAIN, localHost } from '../../core/model/cluster/names';
import type { Visit } from '../../core/ports/apps';
import { PORTS } from '../../protocol';
import { INTERNAL_ROUTER } from '../../protocol/router';
import { tokenOf } from '../router/gates';
import { planRoutes } from '../router/routes';
import { every, SECOND } from '../system/timing';
import type { Agent } from './agent';
import { judgeRedirect } from './redirects';
import { PROBE_AGENT } from '../../core/model/apps/traffic';
import { reportIfUnexpected } from '../system/unexpected';

const MAX_REDIRECTS = 5;
const REFUSAL_LENGTH = 2_000;

/** Asks the first of the routers that runs. */
function ask(
  [router, ...others]: readonly string[],
  url: URL,
  token: string | undefined,
  signal: AbortSignal,
): Promise<IncomingMessage> {
  const headers: Record<string, string> = { host: url.host, 'user-agent': PROBE_AGENT };
  if (token !== undefined) headers['cookie'] = `deis-pass=${token}`;
  // On the user's computer, TLS ends in front of the routers.
  const isForwarded = url.protocol === 'https:' && url.hostname.endsWith(`.${LOCAL_DOMAIN}`);
  if (isForwarded) headers['forwarded'] = FORWARDED_BY_FRONT;
  const options = { host: router, path: url.pathname + url.search, headers, agent: false, signal };
  // The peer is a node of the cluster, and the certificate may come from a staging authority.
  const tls = { port: PORTS.https, servername: url.host, rejectUnauthorized: false };
  return new Promise((resolve, reject) => {
    const sent =
      url.protocol === 'https:' && !isForwarded
        ? getSecure({ ...options, ...tls }, resolve)
        : getPlain({ ...options, port: PORTS.router }, resolve);
    sent.on('error', (error: NodeJS.ErrnoException) => {
      if (error.code === 'ECONNREFUSED' && others.length > 0) resolve(ask(others, url, token, signal));
      else reject(error);
    });
  });
}

const isRefusal = (status: number | undefined): boolean => status === 400 || status === 403;

async function readStart(reply: IncomingMessage): Promise<string> {
  let page = '';
  // A page that is cut off still shows what has arrived.
  await finished(
    reply.setEncoding('utf8').on('data', (chunk: string) => {
      page += chunk;
      if (page.length >= REFUSAL_LENGTH) reply.destroy();
    }),
  ).catch(reportIfUnexpected);
  return page.slice(0, REFUSAL_LENGTH).replaceAll(/\s+/g, ' ');
}

/** Redirects are followed while they lead to the same app. */
export async function visitApp({ address, router, peers, view }: Agent, app: string): Promise<Visit> {
  const routing = router.served ?? planRoutes(view.known.state, []);
  const { routes, tls, domain } = routing;
  const route = routes.find((each) => each.app === app);
  if (route === undefined) return {};
  const { isPrivate, healthCheck } = route.settings;
  const token = tokenOf(route.gate);
  const closed = route.gate?.maintenance && { isClosed: true };
  const hosts = isPrivate ? [internalHost(app)] : route.hosts;
  const routers = isPrivate ? [INTERNAL_ROUTER.forNode] : [address, ...peers.living];
  const secure = hosts.filter((host) => tls?.certificates.some((certificate) => certificate.host === host));
  if (hasLocalHttps(domain) && !isPrivate) secure.push(localHost(app));
  const origins = [...hosts.map((host) => `http://${host}`), ...secure.map((host) => `https://${host}`)];
  const signal = AbortSignal.timeout(VISIT_SECONDS * SECOND);
  let hasAnswered = false;

  async function follow(url: URL, redirects: number): Promise<Visit> {
    const reply = await ask(routers, url, token, signal);
    const { statusCode = 0, headers } = reply;
    // The redirect to HTTPS is the router's own.
    hasAnswered ||= headers['x-redirect-by'] !== 'deis';
    if (isRefusal(statusCode)) return { status: statusCode, refusal: await readStart(reply) };
    reply.destroy();
    const isRedirect = statusCode >= 300 && statusCode < 400 && redirects < MAX_REDIRECTS;
    const { location = '' } = headers;
    const next = isRedirect && URL.canParse(location, url.href) ? new URL(location, url) : undefined;
    if (next === undefined) return { status: statusCode };
    const last = origins.includes(next.origin) ? await follow(next, redirects + 1) : { status: statusCode };
    return { ...judgeRedirect(routing, url, next), ...last };
  }

  const visit = (host: string, path = '/'): Promise<Visit> =>
    follow(new URL(`http://${host}${path}`), 0).catch((error: unknown) => {
      reportIfUnexpected(error);
      // A router answers by itself if no process accepts its connection.
      return signal.aborted && !hasAnswered ? { isSilent: true } : {};
    });
  let refusal: string | undefined;
  // Frameworks answer with 400 or 403 at a name that their settings do not list, which says nothing about the other names.
  for (const host of hosts) {
    const answer = await visit(host);
    const hasOtherPage = answer.status === 404 && healthCheck.startsWith('/');
    if (hasOtherPage && ((await visit(host, healthCheck)).status ?? Infinity) < 400)
      return { ...answer, answersAt: healthCheck, ...closed };
    if (answer.refusal === undefined) return { ...answer, ...closed };
    ({ refusal } = answer);
  }
  return { status: (await visit(localHost(app))).status, refusal, ...closed };
}

/** The same, but gives an app that has just started some seconds to get ready. */
export async function waitForVisit(agent: Agent, app: string): Promise<Visit> {
  let visit: Visit = {};
  for await (const waited of every(SECOND)) {
    visit = await visitApp(agent, app);
    if (isGoodAnswer(visit.status) || waited >= STEADY_ERROR_MS) break;
  }
  return visit;
}
