import type { IncomingMessage, ServerResponse } from 'node:http';
import { hostAddress, publish } from './boot';
import type { Behaviour, ContainerContext } from './context';
import { untilStopped } from './context';
import { builderStream } from '../git/builderStream';
import { readBody, send } from './http';
import { readRoutes, type Routes } from './routes';
import { type Patience, Upstreams } from './upstreams';
import { recoverWith } from '../../unexpected';

/** nginx: by the host name to an app or the controller. */
export const router: Behaviour = async (context) => {
  const { etcd, log } = context;
  await etcd.waitUntil('/deis', () => context.host.daemon('etcd') !== undefined);
  const web = webHandler(context);
  context.listen(80, web);
  context.listen(443, web);
  context.listen(9090, (request, response) => healthCheck(request, response));
  context.listen(2222, builderStream(context));
  log('deis-router running...');
  context.ready();
  const address = hostAddress(context);
  await publish(context, { [`/deis/router/hosts/${address}`]: `${address}:80` });
  return await untilStopped(context.signal);
};

const SERVER = { server: 'nginx' };
const pageOf = (title: string): string =>
  `<html>\r\n<head><title>${title}</title></head>\r\n<body bgcolor="white">\r\n<center><h1>${title}</h1></center>\r\n<hr><center>nginx</center>\r\n</body>\r\n</html>\r\n`;
const PAGES = {
  404: pageOf('404 Not Found'),
  413: pageOf('413 Request Entity Too Large'),
  502: pageOf('502 Bad Gateway'),
  503: pageOf('503 Service Temporarily Unavailable'),
  504: pageOf('504 Gateway Time-out'),
};
const fail = (response: ServerResponse, status: keyof typeof PAGES): void =>
  send(response, status, PAGES[status], SERVER);

/** `client_max_body_size` */
const MAX_BODY = 1024 * 1024;

function healthCheck(request: IncomingMessage, response: ServerResponse): void {
  if ((request.url ?? '').startsWith('/health-check')) send(response, 200, '', SERVER);
  else fail(response, 404);
}

/** How often confd reads etcd. */
const RELOAD_MS = 5_000;

const webHandler = (context: ContainerContext) => {
  const upstreams = new Upstreams(context);
  let routes: Routes = { domains: new Map(), services: new Map() };
  const reload = (): Routes => (routes = readRoutes(context) ?? routes);
  context.every(RELOAD_MS, reload);
  return (request: IncomingMessage, response: ServerResponse): void => {
    const name = (request.headers.host ?? '').replace(/:\d+$/, '').toLowerCase();
    const target = targetOf(context, reload(), name);
    if (target === undefined) {
      healthCheck(request, response); // Only a load balancer asks for a name that is no app.
    } else if (target.addresses.length === 0) {
      fail(response, 503);
    } else {
      forward(upstreams, target, { request, response }).catch(recoverWith(() => response.destroy()));
    }
  };
};

/** As the router's template for nginx has it. */
const PATIENCE = {
  app: { connectMs: 30_000, readMs: 1_300_000 },
  controller: { connectMs: 10_000, readMs: 1_200_000 },
  gateway: { connectMs: 10_000, readMs: 1_300_000 },
} as const satisfies Readonly<Record<string, Patience>>;

interface Target {
  readonly name: string;
  readonly addresses: readonly string[];
  /** Another process is asked when one gives no good answer. */
  readonly isApp: boolean;
  readonly patience: Patience;
}

/** By a custom domain, or by the first part of the name. */
function targetOf({ etcd }: ContainerContext, { domains, services }: Routes, name: string): Target | undefined {
  const addressOf = (key: string, port: string): string[] => {
    const host = etcd.peek(`${key}/host`);
    return host === undefined ? [] : [`${host}:${etcd.peek(`${key}/port`) ?? port}`];
  };
  const app = domains.get(name);
  const label = /^([^.]+)\.(?=.)/.exec(name)?.[1];
  if (app === undefined && label !== undefined && label === (etcd.peek('/deis/controller/subdomain') ?? 'deis')) {
    const addresses = addressOf('/deis/controller', '8000');
    return { name: 'deis-controller', addresses, isApp: false, patience: PATIENCE.controller };
  }
  if (app === undefined && label === 'deis-store') {
    const addresses = addressOf('/deis/store/gateway', '8888');
    return { name: 'deis-store-gateway', addresses, isApp: false, patience: PATIENCE.gateway };
  }
  const service = app ?? label;
  const addresses = services.get(service ?? '');
  if (service === undefined || addresses === undefined) return undefined;
  return { name: service, addresses, isApp: true, patience: PATIENCE.app };
}

const HOP_BY_HOP: ReadonlySet<string> = new Set(['connection', 'content-length', 'transfer-encoding']);

async function forward(
  upstreams: Upstreams,
  { name, addresses, isApp, patience }: Target,
  { request, response }: { readonly request: IncomingMessage; readonly response: ServerResponse },
): Promise<void> {
  const given = Object.entries(request.headers).filter(([header]) => !HOP_BY_HOP.has(header));
  const body = await readBody(request, MAX_BODY);
  if (Buffer.byteLength(body) > MAX_BODY) {
    fail(response, 413);
    return;
  }
  const gone = new AbortController();
  response.once('close', () => gone.abort());
  const reply = await upstreams.ask(name, addresses, {
    path: request.url ?? '/',
    method: request.method ?? 'GET',
    headers: {
      ...Object.fromEntries(given.map(([header, value]) => [header, String(value)])),
      'x-forwarded-for': request.socket.remoteAddress ?? '127.0.0.1',
      ...(isApp ? { 'x-forwarded-port': '80', 'x-forwarded-proto': 'http', 'x-forwarded-ssl': 'off' } : {}),
    },
    signal: gone.signal,
    triesOthers: isApp,
    ...patience,
    ...(body === '' ? {} : { body }),
  });
  if (typeof reply === 'number') {
    fail(response, reply);
    return;
  }
  const kept = Object.entries(reply.headers).filter(([header]) => !HOP_BY_HOP.has(header));
  response.writeHead(reply.status, { ...Object.fromEntries(kept), ...SERVER });
  response.end(reply.body);
}
