import type { Duplex } from 'node:stream';
import { connect as startTls } from 'node:tls';
import { HTTP_PORT, HTTPS_PORT } from '../model/network';
import { CLOSED_TEXT, PASSWORD_REALM, TO_HTTPS } from '../model/cluster/router';
import type { Clock } from '../ports/host';
import type { Dialer } from '../ports/nodeConnection';
import { PROBE_AGENT } from '../model/apps/traffic';

/** A status line is short, and so is a router's own answer. */
const MAX_LINE = 1_000;
/** One to HTTPS, and one to the primary domain. */
const MAX_REDIRECTS = 2;

export interface PageRequest {
  readonly host: string;
  readonly path: string;
}

export interface Answer {
  readonly status: number;
  /** The router has not let the request through: the site has a password or is closed, or the redirects have not ended. */
  readonly isTurnedAway: boolean;
}

type Connect = (port: number) => Promise<Duplex>;

/**
 * Requests a page from one server, and follows a router's redirects to HTTPS and to the app's primary domain as a browser does.
 * The certificate is not verified: nothing secret is sent or read, and the user may have chosen a private authority.
 */
async function readAnswer(connect: Connect, page: PageRequest, signal: AbortSignal): Promise<Answer> {
  let answer = await ask(await connect(HTTP_PORT), page, signal);
  for (let redirects = 0; 'host' in answer; redirects++) {
    if (redirects === MAX_REDIRECTS) return { status: TO_HTTPS, isTurnedAway: true };
    const { host, isHttps } = answer;
    const socket = await connect(isHttps ? HTTPS_PORT : HTTP_PORT);
    const servername = host.replace(/:\d+$/, '');
    const stream = isHttps ? startTls({ socket, servername, rejectUnauthorized: false }) : socket;
    answer = await ask(stream, { ...page, host }, signal).finally(() => socket.destroy());
  }
  return answer;
}

export const readStatus = async (connect: Connect, page: PageRequest, signal: AbortSignal): Promise<number> =>
  (await readAnswer(connect, page, signal)).status;

interface Redirect {
  readonly host: string;
  readonly isHttps: boolean;
}

/** Undefined if the redirect is the app's own. */
function parseRedirect(head: string): Redirect | undefined {
  const [, scheme, host] = /^location: (https?):\/\/([\w.:-]+)/im.exec(head) ?? [];
  return host !== undefined && /^x-redirect-by: deis$/im.test(head) ? { host, isHttps: scheme === 'https' } : undefined;
}

/** Undefined while `text` is too short to tell whose answer it begins. `isAll`: no more of it is read. */
function parseAnswer(text: string, isAll: boolean): Answer | Redirect | undefined {
  const status = Number(/^HTTP\/1\.[01] (\d{3})\b/.exec(text)?.[1]);
  if (Number.isNaN(status)) return undefined;
  const own = { status, isTurnedAway: false };
  if (![TO_HTTPS, 401, 403].includes(status)) return own;
  const [head = '', body] = text.split('\r\n\r\n');
  if (body === undefined) return isAll ? own : undefined;
  if (status === TO_HTTPS) return parseRedirect(head) ?? own;
  if (status === 401) return { status, isTurnedAway: head.includes(PASSWORD_REALM) };
  if (body.startsWith(CLOSED_TEXT)) return { status, isTurnedAway: true };
  return isAll || !CLOSED_TEXT.startsWith(body) ? own : undefined;
}

/** Sends a GET over the stream, and closes it. The page is not read. */
async function ask(stream: Duplex, { host, path }: PageRequest, signal: AbortSignal): Promise<Answer | Redirect> {
  let text = '';
  const stop = new AbortController();
  try {
    return await new Promise((resolve, reject) => {
      /** With `failure`, no more is read. */
      const settle = (failure?: Error): void => {
        const answer = parseAnswer(text, failure !== undefined);
        if (answer !== undefined) resolve(answer);
        else if (failure !== undefined) reject(failure);
      };
      const end = (): void => settle(new Error('aborted'));
      if (signal.aborted) end();
      signal.addEventListener('abort', end, { once: true, signal: stop.signal });
      stream.on('data', (chunk: Buffer) => {
        text += chunk.toString('latin1');
        settle(text.length > MAX_LINE ? new Error('not HTTP') : undefined);
      });
      stream.on('error', settle);
      stream.on('close', () => settle(new Error('closed without an answer')));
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
export async function requestAnswer(
  { dialer, clock }: { readonly dialer: Dialer; readonly clock: Clock },
  page: Page,
  ms: number,
  signal: AbortSignal,
): Promise<Answer | undefined> {
  const deadline = clock.deadline(ms, signal);
  try {
    return await readAnswer((port) => dialer.connect(page.address, port, deadline.signal), page, deadline.signal);
  } catch {
    signal.throwIfAborted();
    return undefined; // Refused, filtered or silent.
  } finally {
    deadline.dispose();
  }
}

export const requestStatus = async (...request: Parameters<typeof requestAnswer>): Promise<number | undefined> =>
  (await requestAnswer(...request))?.status;
