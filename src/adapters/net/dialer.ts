import net from 'node:net';
import type { Duplex } from 'node:stream';
import { ClusterError, isRefused } from '../../core/model/errors';
import { PRIVATE_NETWORKS, SSH_PORT } from '../../core/model/network';
import type { Clock } from '../../core/ports/host';
import type { Dialer } from '../../core/ports/nodeConnection';
import { abortReason } from './abort';
import { inNetworks } from './inNetworks';

const isPrivateAddress = inNetworks(...PRIVATE_NETWORKS);

/** Timeout of a TCP connection, in provider milliseconds. A machine without power never answers. */
const CONNECT_MS = 15_000;
/** Interval between two attempts, in real milliseconds. */
const RETRY_MS = 1_000;

/** Real addresses, over TCP. Rejects with sshUnreachable (the cause has Node's code) or the signal's reason. */
export function createDialer(clock: Clock): Dialer {
  return {
    connect: async (address, port, signal) => await dial({ clock, address, port, signal }),
    async probe(address, signal) {
      try {
        (await dial({ clock, address, port: SSH_PORT, signal })).destroy();
        return true;
      } catch (error) {
        signal.throwIfAborted();
        return isRefused(error);
      }
    },
  };
}

export interface Dial {
  readonly clock: Clock;
  readonly address: string;
  readonly port: number;
  readonly signal: AbortSignal;
  /** The address for messages, if it differs from the one that is dialled. */
  readonly shownAs?: string;
}

export async function dial(to: Dial): Promise<Duplex> {
  to.signal.throwIfAborted();
  const deadline = to.clock.deadline(CONNECT_MS, to.signal);
  const place = to.shownAs ?? `${to.address} port ${to.port}`;
  try {
    return await open(to, deadline.signal);
  } catch (error) {
    if (to.signal.aborted) {
      throw abortReason(to.signal);
    }
    if (deadline.hasPassed) {
      throw unreachable(place, 'does not answer', 'ETIMEDOUT');
    }
    const code = nodeCode(error);
    throw unreachable(
      place,
      code === 'ECONNREFUSED' ? 'refuses the connection' : `cannot be reached${localNetworkHint(to.address, code)}`,
      code,
    );
  } finally {
    deadline.dispose();
  }
}

/** macOS 15 and later answer in this way for an app without the permission, while ssh works in Terminal. */
export const localNetworkHint = (address: string, code: string, platform = process.platform): string =>
  platform === 'darwin' && code === 'EHOSTUNREACH' && (!net.isIPv4(address) || isPrivateAddress(address))
    ? '. If it is in your local network, allow VS Code in System Settings > Privacy & Security > Local Network'
    : '';

/** The cause has only Node's error code, because Node's message would repeat the address. */
export function unreachable(place: string, verb: string, code: string): ClusterError {
  const cause = Object.assign(new Error(code), { code });
  return new ClusterError(`${place} ${verb}.`, { code: 'sshUnreachable', remedy: 'refresh', cause });
}

export function nodeCode(error: unknown): string {
  return error instanceof Error && 'code' in error && typeof error.code === 'string' ? error.code : 'UNKNOWN';
}

/**
 * The first packet to a booting machine is lost, and the system repeats it only after 1, 2, 4 and 8 seconds. So a new attempt
 * starts every second and replaces the previous one. The first attempt continues, for slow networks.
 */
function open({ address, port }: Dial, signal: AbortSignal): Promise<net.Socket> {
  return new Promise((resolve, reject) => {
    let latest: net.Socket | undefined;
    const begin = (): net.Socket => {
      // `noDelay`, because SSH sends many small packets and each would wait for an acknowledgement.
      const socket = net.connect({ host: address, port, noDelay: true, keepAlive: true });
      // Prevents an uncaught error until the new owner adds its own listener.
      socket.on('error', () => undefined);
      socket.once('error', onError);
      socket.once('connect', () => {
        socket.off('error', onError);
        end(socket);
        resolve(socket);
      });
      return socket;
    };
    const end = (winner?: net.Socket): void => {
      clearInterval(timer);
      signal.removeEventListener('abort', onAbort);
      for (const socket of [first, latest]) {
        if (socket !== winner) socket?.destroy();
      }
    };
    const onError = (error: Error): void => {
      end();
      reject(error);
    };
    const onAbort = (): void => {
      end();
      reject(abortReason(signal));
    };
    const first = begin();
    const timer = setInterval(() => {
      latest?.destroy();
      latest = begin();
    }, RETRY_MS);
    signal.addEventListener('abort', onAbort, { once: true });
  });
}
