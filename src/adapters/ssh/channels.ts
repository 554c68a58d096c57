import pLimit from 'p-limit';
import type { Client, ClientChannel } from 'ssh2';
import { ClusterError } from '../../core/model/errors';
import { abortReason, allowManyListeners, unlessAborted } from '../net/abort';

/** OpenSSH allows ten sessions per connection (sshd_config, MaxSessions). */
const MAX_CHANNELS = 8;
/** Terminals may stay open for hours, so some channels are reserved for other calls. */
const MAX_SHELLS = 4;

/** How often a session is requested that sshd refuses. */
const MAX_REQUESTS = 5;

export type Opener = (client: Client, done: (error: Error | undefined, channel: ClientChannel) => void) => void;

/** Opens a channel in the way that `other` returns if the first one fails. */
export function orElse(open: Opener, other: (error: Error) => Opener | undefined): Opener {
  return (client, done) =>
    open(client, (error, channel) => {
      const next = error === undefined ? undefined : other(error);
      if (next === undefined) {
        done(error, channel);
        return;
      }
      try {
        next(client, done);
      } catch {
        done(error, channel); // ssh2 throws if its socket is already closed.
      }
    });
}

/**
 * For commands and terminals. sshd counts a closed session until it has read everything that has arrived. So it may refuse one
 * that is opened right after others were closed, and accepts it a moment later.
 */
export function session(open: Opener, requests = MAX_REQUESTS): Opener {
  return orElse(open, (error) => {
    const isRefused = 'reason' in error; // From SSH_MSG_CHANNEL_OPEN_FAILURE.
    return isRefused && requests > 1 ? session(open, requests - 1) : undefined;
  });
}

/** The channels of one connection. At most eight are open at a time; others wait. */
export class Channels {
  readonly #limit = pLimit(MAX_CHANNELS);
  readonly #shells = pLimit(MAX_SHELLS);
  readonly #closed = new AbortController();
  #tunnels = 0;
  #lastUse = performance.now();

  constructor(
    private readonly client: Client,
    private readonly name: string,
  ) {
    allowManyListeners(this.#closed.signal);
    client.once('close', () => this.end());
  }

  /** Closes all channels. Running calls reject. */
  end(): void {
    this.#closed.abort(closed(this.name));
  }

  get isOpen(): boolean {
    return !this.#closed.signal.aborted;
  }

  /** Aborted with the reason sshClosed when the connection is lost. */
  get closed(): AbortSignal {
    return this.#closed.signal;
  }

  /** Real milliseconds since the last channel was closed; 0 while one is open. */
  get idleMs(): number {
    return this.#limit.activeCount + this.#limit.pendingCount + this.#tunnels > 0
      ? 0
      : performance.now() - this.#lastUse;
  }

  get hasRoomForShell(): boolean {
    return this.#shells.activeCount + this.#shells.pendingCount < MAX_SHELLS;
  }

  /** Opens a channel as soon as one is free and closes it after `use`. Rejects with sshClosed or the signal's reason. */
  async use<T>(open: Opener, signal: AbortSignal, use: (channel: ClientChannel) => Promise<T>): Promise<T> {
    const result = this.#limit(async () => {
      this.#throwIfClosed();
      signal.throwIfAborted();
      try {
        return await this.#open(open, signal, use);
      } finally {
        this.#lastUse = performance.now();
      }
    });
    // An aborted call does not wait for a free channel.
    return await unlessAborted(result, signal);
  }

  async useForShell<T>(open: Opener, signal: AbortSignal, use: (channel: ClientChannel) => Promise<T>): Promise<T> {
    return await this.#shells(async () => await this.use(open, signal, use));
  }

  /** A tunnel is not a session for sshd, so it takes none of the eight channels. */
  async useForTunnel(open: Opener, signal: AbortSignal, use: (channel: ClientChannel) => Promise<void>): Promise<void> {
    this.#throwIfClosed();
    this.#tunnels += 1;
    try {
      await this.#open(open, signal, use);
    } finally {
      this.#tunnels -= 1;
      this.#lastUse = performance.now();
    }
  }

  #throwIfClosed(): void {
    if (!this.isOpen) {
      throw closed(this.name);
    }
  }

  #open<T>(open: Opener, signal: AbortSignal, use: (channel: ClientChannel) => Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      const settled = new AbortController();
      const once = { once: true, signal: settled.signal };
      const fail = (error: Error): void => {
        settled.abort();
        reject(error);
      };
      this.closed.addEventListener('abort', () => fail(abortReason(this.closed)), once);
      signal.addEventListener('abort', () => fail(abortReason(signal)), once);
      try {
        open(this.client, (error, channel) => {
          if (settled.signal.aborted) {
            closeLate(channel);
          } else if (error !== undefined) {
            fail(error);
          } else {
            settled.abort();
            // Called without `await` in between: the packet that opens the channel may also contain the exit code.
            resolve(use(channel).finally(() => channel.close()));
          }
        });
      } catch {
        fail(closed(this.name)); // ssh2 throws if its socket is already closed.
      }
    });
  }
}

export function closed(name: string): ClusterError {
  return new ClusterError(`The SSH connection to ${name} was lost.`, { code: 'sshClosed', remedy: 'refresh' });
}

/** Closes a channel that opens after its caller has given up. ssh2 passes no channel if there is an error. */
function closeLate(channel: ClientChannel | undefined): void {
  channel?.on('error', () => undefined);
  channel?.close();
}
