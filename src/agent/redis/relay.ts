/**
 * The relay is a process of its own in front of each server. It passes requests on at once, and holds the server's bytes until a barrier
 * has passed that began after they arrived. It parses none of them. It listens only while barriers pass, and closes all clients when one fails.
 */
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { setImmediate } from 'node:timers/promises';
import { messageOf } from '../errors';
import { log, now, SECOND } from '../system/timing';
import { openBarrier, type Barrier } from './barrier';
import { Connection } from './client';
import type { RelaySettings } from './settings';

/** Above either limit, a client's next bytes stay in the server until it has taken its last ones. The server has its own limits. */
const MAX_BYTES = { ofOne: 2 ** 18, ofAll: 2 ** 21 };
const CHUNK_BYTES = 2 ** 14;
/** Has one character for each byte. Node frees used text soon, but used buffers only when they have reached 32 MB. */
const BYTES = 'latin1';
/** A primary that is cut off stops answering reads after this time. */
const FORCE_MS = SECOND;

const ignore = (): void => undefined;

/** The clients of one primary in one term. */
class Clients {
  readonly #sockets = new Set<Socket>();
  readonly #chunk = Buffer.alloc(CHUNK_BYTES);
  #held: (() => void)[] = [];
  #bytes = 0;
  #wake = ignore;

  constructor(private readonly server: RelaySettings['server']) {}

  add(client: Socket): void {
    let bytes = 0;
    const callback = (length: number): boolean => {
      const chunk = this.#chunk.toString(BYTES, 0, length);
      bytes += length;
      this.#bytes += length;
      this.#hold(() =>
        client.write(chunk, BYTES, () => {
          bytes -= length;
          this.#bytes -= length;
          if (bytes === 0) server.resume();
        }),
      );
      return bytes < MAX_BYTES.ofOne && this.#bytes < MAX_BYTES.ofAll;
    };
    const { host, port } = this.server;
    const server = connect({ host, port, noDelay: true, onread: { buffer: this.#chunk, callback } });
    // An error is followed by `close`.
    server.on('error', ignore).on('close', () => this.#hold(() => client.destroySoon()));
    client.on('error', ignore).on('close', () => {
      this.#sockets.delete(client);
      server.destroy();
    });
    this.#sockets.add(client);
    client.setEncoding(BYTES).pipe(server.setDefaultEncoding(BYTES));
  }

  #hold(release: () => unknown): void {
    this.#held.push(release);
    this.#wake();
  }

  /** Ends only by rejecting. What arrives during a barrier waits for the next one. */
  async serve(barrier: Barrier, connection: Connection): Promise<never> {
    const timer = setInterval(() => this.#wake(), FORCE_MS / 2);
    void connection.closed.then(() => this.#wake());
    try {
      for (let forcedAt = now(); ;) {
        if (this.#held.length === 0) await new Promise<void>((wake) => (this.#wake = wake));
        // The replies that have already reached other sockets join this barrier.
        await setImmediate();
        const covered = this.#held;
        this.#held = [];
        const isForced = now() - forcedAt >= FORCE_MS;
        if (isForced) forcedAt = now();
        await barrier(isForced);
        for (const release of covered) release();
      }
    } finally {
      clearInterval(timer);
    }
  }

  close(): void {
    for (const socket of this.#sockets) socket.destroy();
  }
}

/** Ends when the server changes its term or role, or a barrier fails. */
export async function serveTerm({ server, port }: RelaySettings, onOpen: () => void): Promise<void> {
  const connection = new Connection(server);
  const clients = new Clients(server);
  const options = { allowHalfOpen: true, noDelay: true, keepAlive: true, keepAliveInitialDelay: 10 * SECOND };
  const listener = createServer(options, (client) => clients.add(client));
  try {
    const barrier = await openBarrier(connection, server);
    if (barrier === undefined) {
      await connection.closed;
      return;
    }
    await barrier(true);
    await once(listener.listen({ host: server.host, port, backlog: 4096 }), 'listening');
    listener.on('error', (error) => log(messageOf(error)));
    onOpen();
    await clients.serve(barrier, connection);
  } finally {
    listener.close();
    clients.close();
    connection.close();
  }
}
