import { createServer, request, type IncomingHttpHeaders, type IncomingMessage, type Server } from 'node:http';
import { connect } from 'node:net';
import { pipeline } from 'node:stream';

const LOOPBACK = '127.0.0.1';
const ignore = (): void => undefined;

/**
 * A server that passes requests to `app`, an address such as http://shop.localhost:20000, for a browser that can't use that name.
 * It answers only under the host names that `isOwnName` accepts, so that no web site can point a name of its own at it.
 */
export function createHostRelay(app: URL, isOwnName: (name: string) => boolean): Server {
  const target = { host: LOOPBACK, port: Number(app.port) };
  const isAllowed = ({ headers }: IncomingMessage): boolean => isOwnName((headers.host ?? '').replace(/:\d+$/, ''));

  const server = createServer({ requestTimeout: 0 }, (asked, reply) => {
    if (!isAllowed(asked)) return void reply.writeHead(403).end();
    const options = { ...target, method: asked.method, path: asked.url, headers: headersFor(app, asked), agent: false };
    const passed = request(options, (answer) => {
      const { headers, statusCode = 502 } = answer;
      const path = pathAt(app.host, headers.location);
      // The relay speaks only HTTP, so here a redirect to HTTPS would never end.
      const leadsToHttps = headers.location?.startsWith('https:') === true;
      // A browser would take the start of such a path for a host.
      if (!leadsToHttps && path?.startsWith('//') === false) headers.location = path;
      reply.writeHead(statusCode, headers).flushHeaders();
      pipeline(answer, reply, ignore);
    });
    passed.on('error', () => {
      if (!reply.headersSent) reply.writeHead(502).end(`${app.host} does not answer.`);
    });
    reply.on('close', () => passed.destroy());
    asked.pipe(passed);
  });

  return server.on('upgrade', (asked, browser, head) => {
    if (!isAllowed(asked)) return void browser.destroy();
    const lines = Object.entries(headersFor(app, asked)).map(([name, value]) => `${name}: ${String(value)}\r\n`);
    const router = connect(target);
    router.write(`GET ${asked.url ?? '/'} HTTP/1.1\r\n${lines.join('')}\r\n`, 'latin1');
    router.write(head);
    pipeline(browser, router, ignore);
    pipeline(router, browser, ignore);
  });
}

/** Apps compare Origin and Referer with Host to refuse forged forms, so those of the relay's own pages change with it. */
function headersFor(app: URL, { headers }: IncomingMessage): IncomingHttpHeaders {
  const referer = pathAt(headers.host, headers.referer);
  return {
    ...headers,
    host: app.host,
    ...(pathAt(headers.host, headers.origin) !== undefined && { origin: app.origin }),
    ...(referer !== undefined && { referer: app.origin + referer }),
  };
}

/** What follows the host in `address`. Undefined if it has another host. */
function pathAt(host: string | undefined, address = ''): string | undefined {
  const url = URL.canParse(address) ? new URL(address) : undefined;
  return url !== undefined && url.host === host ? url.pathname + url.search + url.hash : undefined;
}
