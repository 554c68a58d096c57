import type { Duplex } from 'node:stream';
import { Client, type Algorithms, type AuthHandlerMiddleware, type ClientErrorExtensions } from 'ssh2';
import { ClusterError } from '../../core/model/errors';
import type { Clock } from '../../core/ports/host';
import type { NodeEndpoint } from '../../core/ports/nodeConnection';
import { realTime, waitForAnswer } from '../../core/watch/pollInterval';
import { abortReason } from '../net/abort';
import { fingerprint, pinnedKeys, strict, type HostVerifier, type PinnedKeys } from './hostKeys';
import { KeyAgent } from './keyAgent';

/** The only file that calls ssh2's `connect`, so that every host key is verified. */

/**
 * Timeout for the node's first bytes, in provider milliseconds. A machine without power may accept the connection but send
 * nothing.
 */
const GREETING_MS = 10_000;
/** Timeout for key exchange and login after the first bytes, in real milliseconds. */
const HANDSHAKE_MS = 20_000;
/** Interval of keepalives, in real milliseconds. */
export const KEEPALIVE_MS = 10_000;
/** The connection is closed after this many unanswered keepalives (ServerAliveCountMax in OpenSSH). */
const MAX_UNANSWERED = 3;
/** sshd disconnects with SSH_DISCONNECT_PROTOCOL_ERROR when MaxAuthTries is reached. */
const TOO_MANY_KEYS = 2;

/**
 * ssh2's default lists without SHA-1. Algorithms are removed instead of listed, because the editor's runtime has fewer
 * ciphers than Node, and ssh2 throws if a listed one is missing.
 */
const ALGORITHMS: Algorithms = {
  hmac: { append: [], prepend: [], remove: ['hmac-sha1-etm@openssh.com', 'hmac-sha1'] },
  compress: ['none'],
};

export interface TransportOptions {
  readonly endpoint: NodeEndpoint;
  readonly user: string;
  /** Offers the user's own keys, instead of the endpoint's. */
  readonly authHandler?: AuthHandlerMiddleware;
  /** Instead of the endpoint's host keys. */
  readonly pinned?: PinnedKeys;
  /** Already connected to the node's SSH port. */
  readonly socket: Duplex;
  readonly clock: Clock;
  /** Interval of keepalives, in real milliseconds. */
  readonly keepaliveMs: number;
  readonly signal: AbortSignal;
}

export interface Transport {
  readonly client: Client;
  readonly socket: Duplex;
  readonly hostKey: Buffer;
}

type SshError = Error & ClientErrorExtensions;

/** Rejects with hostKeyChanged, sshAuthFailed, keyUnusable, sshUnreachable, or the signal's reason. */
export async function openTransport(options: TransportOptions): Promise<Transport> {
  const client = new Client();
  // Errors after `ready` would end the process without a listener. Callers are notified by `close`.
  client.on('error', () => undefined);
  const greeting = options.clock.deadline(GREETING_MS, options.signal);
  try {
    const hostKey = await handshake(client, options, greeting.signal);
    client.setNoDelay(true);
    void closeWhenSilent(client, options);
    return { client, socket: options.socket, hostKey };
  } catch (error) {
    client.destroy();
    options.socket.destroy();
    throw options.signal.aborted ? abortReason(options.signal) : error;
  } finally {
    greeting.dispose();
  }
}

/** ssh2 sends the keepalives. Its own count would include the time in which a practice cloud could not run. */
async function closeWhenSilent(client: Client, { socket, clock, keepaliveMs }: TransportOptions): Promise<void> {
  const closed = new AbortController();
  client.once('close', () => closed.abort());
  let silentIntervals = 0;
  socket.on('data', () => (silentIntervals = 0));
  while (silentIntervals <= MAX_UNANSWERED && !closed.signal.aborted) {
    await waitForAnswer(clock, realTime, keepaliveMs, closed.signal);
    silentIntervals += 1;
  }
  socket.destroy();
}

function handshake(client: Client, options: TransportOptions, greeting: AbortSignal): Promise<Buffer> {
  const { endpoint, socket, signal } = options;
  const pinned = options.pinned ?? pinnedKeys(endpoint);
  let shown: Buffer | undefined;
  const verify = strict((key) => {
    shown = key;
    return pinned.isTrusted(key);
  });
  return new Promise((resolve, reject) => {
    const settled = new AbortController();
    const fail = (error: Error): void => {
      settled.abort();
      reject(error);
    };
    let isSilent = true;
    const once = { once: true, signal: settled.signal };
    signal.addEventListener('abort', () => fail(abortReason(signal)), once);
    greeting.addEventListener('abort', () => isSilent && fail(unreachable(endpoint, 'does not answer')), once);
    void waitForAnswer(options.clock, realTime, HANDSHAKE_MS, settled.signal).then(() => {
      if (!settled.signal.aborted) fail(unreachable(endpoint, 'does not answer'));
    });
    client.once('ready', () => {
      settled.abort();
      // `shown` is always set here, because ssh2 verifies the key before `ready`.
      resolve(shown ?? Buffer.alloc(0));
    });
    client.once('error', (error: SshError) => fail(toClusterError(error, { ...options, pinned, shown })));
    client.once('close', () => fail(unreachable(endpoint, 'closed the connection before login')));
    try {
      start(client, options, { pinned, verify });
    } catch (error) {
      settled.abort();
      throw error;
    }
    // Added after `connect`, which pauses the stream, so that the listener does not start it.
    socket.once('data', () => (isSilent = false));
  });
}

function start(client: Client, options: TransportOptions, trust: { pinned: PinnedKeys; verify: HostVerifier }): void {
  const { endpoint, socket, authHandler } = options;
  // Forwarded for terminals only. The user's own keys never are.
  const agent = authHandler === undefined ? KeyAgent.of(endpoint.privateKey, endpoint.passphrase) : undefined;
  try {
    client.connect({
      sock: socket,
      username: options.user,
      ...(authHandler === undefined && { privateKey: endpoint.privateKey }),
      ...(endpoint.passphrase !== undefined && { passphrase: endpoint.passphrase }),
      authHandler: authHandler ?? ['publickey'],
      ...(agent === undefined ? {} : { agent }),
      agentForward: false,
      hostVerifier: trust.verify,
      algorithms: { ...ALGORITHMS, serverHostKey: trust.pinned.algorithms },
      readyTimeout: 0,
      keepaliveInterval: options.keepaliveMs,
      keepaliveCountMax: Infinity,
      // Forwarding to unix sockets is an OpenSSH extension. Servers without it reject the request.
      strictVendor: false,
    });
  } catch {
    // ssh2 throws only if it can't read the key. Its message is not repeated.
    const message = `Can't read the SSH private key for ${endpoint.name}. The passphrase may be wrong.`;
    throw new ClusterError(message, { code: 'keyUnusable' });
  }
}

interface HandshakeFacts {
  readonly endpoint: NodeEndpoint;
  readonly user: string;
  readonly authHandler?: AuthHandlerMiddleware;
  readonly pinned: PinnedKeys;
  readonly shown: Buffer | undefined;
}

/** Uses ssh2's `level`, never its message. */
function toClusterError(error: SshError, { endpoint, user, authHandler, pinned, shown }: HandshakeFacts): ClusterError {
  const isOutOfTries =
    authHandler !== undefined && shown !== undefined && 'code' in error && error.code === TOO_MANY_KEYS;
  switch (isOutOfTries ? 'client-authentication' : error.level) {
    case 'agent':
    case 'client-authentication':
      return new ClusterError(
        `SSH login to ${endpoint.name} failed: it rejected the cluster's key for the user ${user}.`,
        {
          code: 'sshAuthFailed',
        },
      );
    case 'handshake':
      if (shown !== undefined && !strict(pinned.isTrusted)(shown)) {
        return hostKeyChanged(endpoint, pinned, shown);
      }
      return unreachable(endpoint, 'failed the SSH handshake', error);
    case undefined:
    default:
      return unreachable(endpoint, 'cannot be reached over SSH', error);
  }
}

function hostKeyChanged({ name, address }: NodeEndpoint, pinned: PinnedKeys, shown: Buffer): ClusterError {
  return new ClusterError(
    `The host key of ${name} (${address}) has changed: it is ${fingerprint(shown)}, not ${pinned.fingerprints}. ` +
      'Nothing was sent, because it may be another machine. If you changed the key, restore the old one. ' +
      'If not, replace the node or destroy the cluster.',
    { code: 'hostKeyChanged' },
  );
}

function unreachable({ name, address }: NodeEndpoint, verb: string, error?: SshError): ClusterError {
  const cause = error === undefined ? undefined : new Error(error.message);
  return new ClusterError(`${name} (${address}) ${verb}.`, { code: 'sshUnreachable', remedy: 'refresh', cause });
}
