import { Duplex } from 'node:stream';
import type { Client, ClientChannel } from 'ssh2';
import { ClusterError } from '../../../core/model/errors';
import { describeHop, type SshHop } from '../../../core/model/machines/serverLogin';
import type { Clock } from '../../../core/ports/host';
import { unlessAborted } from '../../net/abort';
import { dial, unreachable } from '../../net/dialer';
import type { Transport } from '../transport';

const FORWARD_MS = 15_000;
/** How long an unused connection is kept for the next server. */
const LINGER_MS = 15_000;
/** SSH_OPEN_ADMINISTRATIVELY_PROHIBITED (RFC 4254, 5.1). */
const PROHIBITED = 1;

interface Kept {
  readonly opening: Promise<Transport>;
  readonly stop: AbortController;
  users: number;
  linger?: NodeJS.Timeout;
}

type OpenHop = (hop: SshHop, jumps: readonly SshHop[], signal: AbortSignal) => Promise<Transport>;

/** One connection to each jump host for all servers behind it: a jump host often limits the rate of logins. */
export class JumpHosts {
  readonly #kept = new Map<string, Kept>();

  constructor(
    private readonly clock: Clock,
    private readonly openHop: OpenHop,
  ) {}

  /** A TCP connection from the last of the jump hosts, or from this computer if there is none. */
  async dial(jumps: readonly SshHop[], address: string, port: number, signal: AbortSignal): Promise<Duplex> {
    const last = jumps.at(-1);
    if (last === undefined) return await dial({ clock: this.clock, address, port, signal });
    signal.throwIfAborted();
    const kept = this.#keep(last, jumps);
    const release = (): void => {
      kept.users -= 1;
      if (kept.users === 0) kept.linger = setTimeout(() => kept.stop.abort(), LINGER_MS).unref();
    };
    try {
      const { client } = await unlessAborted(kept.opening, signal);
      const stream = await this.#forward(client, describeHop(last), { address, port }, signal);
      return stream.once('close', release);
    } catch (error) {
      release();
      throw error;
    }
  }

  dispose(): void {
    for (const { stop } of [...this.#kept.values()]) stop.abort();
  }

  #keep(last: SshHop, jumps: readonly SshHop[]): Kept {
    const key = JSON.stringify(jumps.map(({ user, host, port, hostKeys }) => [user, host, port, hostKeys]));
    const kept = this.#kept.get(key) ?? this.#open(key, last, jumps.slice(0, -1));
    clearTimeout(kept.linger);
    kept.users += 1;
    return kept;
  }

  #open(key: string, hop: SshHop, before: readonly SshHop[]): Kept {
    const stop = new AbortController();
    const kept = { stop, users: 0, opening: this.openHop(hop, before, stop.signal) };
    this.#kept.set(key, kept);
    stop.signal.addEventListener('abort', () => this.#kept.delete(key));
    kept.opening.then(
      ({ client, socket }) => {
        const close = (): void => {
          client.end();
          socket.destroy();
        };
        client.once('close', () => stop.abort());
        if (stop.signal.aborted) close();
        else stop.signal.addEventListener('abort', close);
      },
      () => stop.abort(),
    );
    return kept;
  }

  async #forward(
    client: Client,
    jump: string,
    to: { address: string; port: number },
    signal: AbortSignal,
  ): Promise<Duplex> {
    const place = `${to.address} port ${to.port}`;
    const deadline = this.clock.deadline(FORWARD_MS, signal);
    const opening = new Promise<Duplex>((resolve, reject) => {
      client.forwardOut('127.0.0.1', 0, to.address, to.port, (error, channel) => {
        if (error === undefined) resolve(asSocket(channel));
        else reject(error);
      });
    });
    try {
      return await unlessAborted(opening, deadline.signal);
    } catch (error) {
      opening.then((late) => late.destroy()).catch(() => undefined);
      signal.throwIfAborted();
      if (deadline.hasPassed) throw unreachable(place, `does not answer the jump host ${jump}`, 'ETIMEDOUT');
      if (error instanceof Error && 'reason' in error && error.reason === PROHIBITED) {
        const message = `The jump host ${jump} does not forward to ${place}. Check AllowTcpForwarding and PermitOpen there.`;
        throw new ClusterError(message, { code: 'sshUnreachable' });
      }
      // The protocol has one code for all failures to connect.
      // eslint-disable-next-line local/no-reading-messages -- these are the jump host's words
      throw error instanceof Error && /refused/i.test(error.message)
        ? unreachable(place, `refuses the connection from the jump host ${jump}`, 'ECONNREFUSED')
        : unreachable(place, `cannot be reached from the jump host ${jump}`, 'EHOSTUNREACH');
    } finally {
      deadline.dispose();
    }
  }
}

/** A channel emits `close` only when the jump host confirms it and all was read. A socket does when it is destroyed. */
function asSocket(channel: ClientChannel): Duplex {
  const socket = new Duplex({
    allowHalfOpen: false,
    read: () => void channel.resume(),
    write: (chunk: Buffer, _, done) => {
      if (channel.writable) channel.write(chunk, () => done());
      else done();
    },
    final: (done) => {
      channel.eof();
      done();
    },
    destroy: (error, done) => {
      channel.close();
      channel.resume();
      done(error);
    },
  });
  channel.on('data', (data: Buffer) => !socket.destroyed && !socket.push(data) && channel.pause());
  channel.once('end', () => socket.push(null));
  // A write that waits for the window would never end, and would keep the socket open.
  channel.once('close', () => (socket.readableEnded ? socket.destroy() : socket.once('end', () => socket.destroy())));
  channel.on('error', () => socket.destroy());
  return socket;
}
