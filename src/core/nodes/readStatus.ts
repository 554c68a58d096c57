import type { Duplex } from 'node:stream';
import { HTTP_PORT } from '../model/portNumbers';
import type { Clock } from '../ports/clock';
import type { Dialer } from '../ports/dialer';

/** A status line is short. Anything longer is not HTTP. */
const MAX_LINE = 1_000;

export interface PageRequest {
  readonly host: string;
  readonly path: string;
}

/** Sends a GET over a stream to a web server, and closes the stream. Resolves with the status; the page is not read. */
export async function readStatus(stream: Duplex, { host, path }: PageRequest, signal: AbortSignal): Promise<number> {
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
        if (status !== undefined) resolve(Number(status));
        else if (text.length > MAX_LINE) reject(new Error('not HTTP'));
      });
      stream.on('error', reject);
      stream.on('close', () => reject(new Error('closed without an answer')));
      const headers = [`Host: ${host}`, 'User-Agent: deis-cheap-cluster', 'Accept: */*', 'Connection: close'];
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
    const stream = await dialer.connect(page.address, HTTP_PORT, deadline.signal);
    return await readStatus(stream, page, deadline.signal);
  } catch {
    signal.throwIfAborted();
    return undefined; // Refused, filtered or silent.
  } finally {
    deadline.dispose();
  }
}
