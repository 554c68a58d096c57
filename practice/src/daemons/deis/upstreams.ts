import type { ModelReply } from '../../ports';
import type { ContainerContext } from './context';
import { reportIfUnexpected } from '../../unexpected';

/** How long nginx waits for a server that says nothing. */
export interface Patience {
  /** `proxy_connect_timeout` */
  readonly connectMs: number;
  /** `proxy_read_timeout` */
  readonly readMs: number;
}

interface Asked extends Patience {
  readonly path: string;
  readonly method: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string;
  /** The client is gone. */
  readonly signal: AbortSignal;
  readonly triesOthers: boolean;
}

/** `fail_timeout`: a server that did not answer is left alone for so long, unless there is no other. */
const FAILED_MS = 10_000;
const FAILURES = [502, 503, 504];

/** How nginx shares requests out among the servers of an upstream: in turn, and to the next one when one fails. */
export class Upstreams {
  readonly #turns = new Map<string, number>();
  readonly #failedUntil = new Map<string, number>();

  constructor(private readonly context: ContainerContext) {}

  /** The status of nginx's own answer when no server gives one. */
  async ask(upstream: string, addresses: readonly string[], asked: Asked): Promise<ModelReply | 502 | 504> {
    let failure: ModelReply | 502 | 504 = 502;
    for (const address of this.#inTurn(upstream, addresses)) {
      const reply = await this.#askOne(address, asked);
      if (asked.signal.aborted) return failure;
      if (typeof reply !== 'number' && !(asked.triesOthers && FAILURES.includes(reply.status))) return reply;
      failure = reply;
      this.#failedUntil.set(address, this.#now() + FAILED_MS);
      if (!asked.triesOthers) break;
    }
    return failure;
  }

  #inTurn(upstream: string, addresses: readonly string[]): string[] {
    const turn = this.#turns.get(upstream) ?? 0;
    this.#turns.set(upstream, turn + 1);
    const now = this.#now();
    const good = addresses.filter((address) => (this.#failedUntil.get(address) ?? 0) <= now);
    const usable = good.length === 0 ? addresses : good;
    const start = turn % Math.max(1, usable.length);
    return [...usable.slice(start), ...usable.slice(0, start)];
  }

  async #askOne(address: string, asked: Asked): Promise<ModelReply | 502 | 504> {
    const { path, signal, method, headers, body, connectMs, readMs } = asked;
    const { simulation, host } = this.context;
    const end = this.#now() + readMs;
    const stop = new AbortController();
    const abort = (): void => stop.abort();
    signal.addEventListener('abort', abort, { once: true });
    // A machine that is there answers or refuses at once; the time is for those that are not.
    const isMute = !this.#isReached(address);
    const cancel = isMute ? simulation.timeline.after(connectMs, abort) : undefined;
    try {
      return await simulation.fetch(host, {
        url: `http://${address}${path}`,
        method,
        headers,
        signal: stop.signal,
        ...(body === undefined ? {} : { body }),
      });
    } catch (error) {
      reportIfUnexpected(error);
      if (isMute) return 504;
      if (!(error instanceof Error && 'code' in error && error.code === 'ETIMEDOUT')) return 502;
      // The server's node lost its power after the request had come: nothing ends the connection but nginx.
      await simulation.timeline.sleep(end - this.#now(), stop.signal).catch(() => undefined);
      return 504;
    } finally {
      cancel?.();
      signal.removeEventListener('abort', abort);
    }
  }

  #isReached(address: string): boolean {
    const { simulation, host } = this.context;
    const [name = '', port] = address.split(':');
    const dropletId = simulation.network.dropletAt(name);
    if (dropletId === undefined) return false;
    return dropletId === host.dropletId || simulation.network.probe(host, dropletId, Number(port)) !== 'mute';
  }

  #now(): number {
    return this.context.simulation.timeline.now();
  }
}
