import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { HttpHandler, Timeline } from '../../ports';
import { badRequest, forbidden, notFound } from '../refusal';
import type { Faults } from '../../faults/faults';
import { isDiscoveryPath } from '../../network/discovery/handler';
import { replyOf, send } from './http';
import { isFromLoopback } from './loopbackOnly';
import type { ApiHandler } from './handler';
import { BEAT_PATH } from '../../protocol';

interface Parts {
  readonly v2: ApiHandler;
  readonly control: ApiHandler;
  readonly discovery: HttpHandler;
  readonly timeline: Timeline;
  /** A client outside the simulation is using the cloud. */
  readonly touch: () => void;
  readonly faults: Faults;
  /** Sees each request before it is answered. */
  readonly watch: (request: IncomingMessage, response: ServerResponse) => void;
}

/** A client that sends its request byte by byte is cut off: a loopback is fast, and time stands still over a request. */
const LIMITS = { headersTimeout: 10_000, requestTimeout: 10_000, connectionsCheckingInterval: 2_000 };

const ATTACH = '/practice/attach';

/** Beats never stop, so they don't show that the cloud is in use. */
const isBeat = ({ url = '' }: IncomingMessage): boolean => url.startsWith(`${BEAT_PATH}?`);

/** The one HTTP server of the practice cloud. It listens on loopback and answers nothing that came in under another name. */
export class PracticeServer {
  readonly #server: Server;

  constructor(private readonly parts: Parts) {
    this.#server = createServer(LIMITS, (request, response) => {
      if (!isBeat(request)) parts.watch(request, response);
      this.#answer(request, response).catch((error: unknown) => {
        response.destroy();
        throw error; // the process says it
      });
    });
  }

  /** Resolves with the port; rejects when it is taken. */
  listen(port: number): Promise<number> {
    return new Promise((resolve, reject) => {
      this.#server.once('error', reject);
      this.#server.listen(port, '127.0.0.1', () => {
        this.#server.off('error', reject);
        // Listening on TCP: the address is an AddressInfo.
        resolve((this.#server.address() as AddressInfo).port);
      });
    });
  }

  async close(): Promise<void> {
    const closed = new Promise((resolve) => this.#server.close(resolve));
    this.#server.closeAllConnections();
    await closed;
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    if (!isFromLoopback(request)) {
      send(response, replyOf(forbidden(), 'practice'));
      return;
    }
    const base = `http://${request.headers.host ?? '127.0.0.1'}`;
    if (!URL.canParse(request.url ?? '/', base)) {
      send(response, replyOf(badRequest('The address of the request is malformed.'), 'practice'));
      return;
    }
    const url = new URL(request.url ?? '/', base);
    if (!isBeat(request)) this.parts.touch();
    const { faults, timeline } = this.parts;
    const isOwn = url.pathname.startsWith('/practice/');
    if (!isOwn && !(await faults.meet({ request, response, timeline }, url.pathname))) return;
    if (isDiscoveryPath(url.pathname)) {
      this.parts.discovery(request, response);
      return;
    }
    // Time does not jump over a request that is being answered; an attachment lasts as long as its window.
    const release = url.pathname === ATTACH ? undefined : timeline.hold();
    try {
      if (url.pathname.startsWith('/v2/')) await this.parts.v2(request, response, url);
      else if (isOwn) await this.parts.control(request, response, url);
      else send(response, replyOf(notFound(), 'practice'));
    } finally {
      release?.();
    }
  }
}
