import type { Duplex } from 'node:stream';
import { connect as startTls } from 'node:tls';
import { HTTP_PORT, HTTPS_PORT } from '../model/network';
import { TO_HTTPS } from '../model/cluster/router';
import type { Clock } from '../ports/host';
import type { Dialer } from '../ports/nodeConnection';
import { PROBE_AGENT } from '../model/apps/traffic';

/** A status line is short, and so is a router's redirect. */
const MAX_LINE = 1_000;

export interface PageRequest {
  readonly host: string;
  readonly path: string;
}

/**
 * Requests a page from one server, and follows a router's redirect to HTTPS or to the app's primary domain as a browser does. Resolves with the status.
 * The certificate is not verified: nothing secret is sent or read, and the user may have chosen a private authority.
 */
export async function readStatus(
  connect: (port: number) => Promise<Duplex>,
  page: PageRequest,
  signal: AbortSignal,
): Promise<number> {
  const answer = await ask(await connect(HTTP_PORT), page, signal);
  if (typeof answer === 'number') return answer;
  const { host, isHttps } = answer;
  const socket = await connect(isHttps ? HTTPS_PORT : HTTP_PORT);
  const servername = host.replace(/:\d+$/, '');
  const stream = isHttps ? startTls({ socket, servername, rejectUnauthorized: false }) : socket;
  const second = await ask(stream, { ...page, host }, signal).finally(() => socket.destroy());
  return typeof second === 'number' ? second : TO_HTTPS;
}

interface Redirect {
  readonly host: string;
  readonly isHttps: boolean;
}

/** Undefined if the redirect is the app's own. */
function parseRedirect(head: string): Redirect | undefined {
  const [, scheme, host] = /^location: (https?):\/\/([\w.:-]+)/im.exec(head) ?? [];
  return host !== undefined && /^x-redirect-by: deis$/im.test(head) ? { host, isHttps: scheme === 'https' } : undefined;
}

/** Sends a GET over the stream, and closes it. The page is not read. */
async function ask(stream: Duplex, { host, path }: PageRequest, signal: AbortSignal): Promise<number | Redirect> {
  let text = '';
  const stop = new AbortController();
  try {
    return await new Promise((resolve, reject) => {
      const end = (): void => reject(new Error('aborted'));
      if (signal.aborted) end();
      signal.addEventListener('abort', end, { once: true, signal: stop.signal });
      stream.on('data', (chunk: Buffer) => {
        text += chunk.toString('latin1');
        const status = /^HTTP\/1\.[01] (\d{3})\b/.exec(text)?.[1];
        const [head = '', body] = text.split('\r\n\r\n');
        const isLong = text.length > MAX_LINE;
        if (status === undefined) {
          if (isLong) reject(new Error('not HTTP'));
        } else if (Number(status) !== TO_HTTPS) resolve(Number(status));
        else if (body !== undefined || isLong) resolve(parseRedirect(head) ?? TO_HTTPS);
      });
      stream.on('error', reject);
      stream.on('close', () => reject(new Error('closed without an answer')));
      const headers = [`Host: ${host}`, `User-Agent: ${PROBE_AGENT}`, 'Accept: */*', 'Connection: close'];
      stream.write(`GET ${path} HTTP/1.1\r\n${headers.join('\r\n')}\r\n\r\n`);
    });
  } finally {
    stop.abort();
    stream.destroy();
  }
}

export interface Page extends PageRequest {
  /** A public address of a router. */
  readonly address: string;
}

/** Requests a page through a router's public port. Undefined: no HTTP answer within `ms`. */
export async function requestStatus(
  { dialer, clock }: { readonly dialer: Dialer; readonly clock: Clock },
  page: Page,
  ms: number,
  signal: AbortSignal,
): Promise<number | undefined> {
  const deadline = clock.deadline(ms, signal);
  try {
    return await readStatus((port) => dialer.connect(page.address, port, deadline.signal), page, deadline.signal);
  } catch {
    signal.throwIfAborted();
    return undefined; // Refused, filtered or silent.
  } finally {
    deadline.dispose();
  }
}
