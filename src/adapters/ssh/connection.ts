import type { Duplex } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import type { Client, ClientChannel, ShellOptions } from 'ssh2';
import { ClusterError, invalidInput, timedOut } from '../../core/model/errors';
import type { Clock, Disposable } from '../../core/ports/host';
import type {
  ExecOptions,
  ExecResult,
  HttpReply,
  HttpRequest,
  NodeConnection,
  NodeEndpoint,
  ShellChannel,
} from '../../core/ports/nodeConnection';
import { linkSignals } from '../net/abort';
import { Channels, closed, orElse, session, type Opener } from './channels';
import { run } from './exec';
import { toLine } from './hostKeys';
import { describeTarget, relayOverChannel, requestOverChannel } from './httpOverChannel';
import { commandLine } from './quote';
import { shellOver } from './shell';
import { SpareChannels } from './spareChannels';
import type { Transport } from './transport';

const EXEC_MS = 30_000;
const REQUEST_MS = 15_000;
const SHELL_MS = 20_000;
/** fleetctl and deisctl need an agent to reach the other nodes. ssh2 supports the option, but its types do not have it. */
const WITH_AGENT: ShellOptions & { readonly agentForward: boolean } = { agentForward: true };

/** One verified connection to a node, shared by all callers. */
export class Connection {
  readonly hostKey: string;
  readonly #client: Client;
  readonly #channels: Channels;
  /** By the path of their socket. */
  readonly #spares = new Map<string, SpareChannels>();
  #lastHeard = performance.now();

  constructor(
    transport: Transport,
    readonly endpoint: NodeEndpoint,
    readonly clock: Clock,
  ) {
    this.#client = transport.client;
    this.hostKey = toLine(transport.hostKey);
    this.#channels = new Channels(transport.client, endpoint.name);
    const { socket } = transport;
    socket.on('data', () => (this.#lastHeard = performance.now()));
    // ssh2 waits for the other side to close too, which a dead node never does.
    socket.once('finish', () => socket.destroy());
  }

  get isOpen(): boolean {
    return this.#channels.isOpen;
  }

  /** Real milliseconds since its last use. */
  get idleMs(): number {
    return this.#channels.idleMs;
  }

  async exec(command: readonly string[], options: ExecOptions = {}): Promise<ExecResult> {
    const line = commandLine(command);
    const what = `${programOf(command)} on ${this.endpoint.name}`;
    const { stdin, stdinStream, onStdout, relaysTo } = options;
    const spares = relaysTo && this.#spares.get(relaysTo.socketPath);
    let spare: ClientChannel | undefined;
    const start = session((client, done) => client.exec(line, done));
    const open: Opener = (client, done) => {
      spare = spares?.take();
      if (spare === undefined) start(client, done);
      else done(undefined, spare);
    };
    return await this.#within({ what, ...options, timeoutMs: options.timeoutMs ?? EXEC_MS }, async (signal, progress) =>
      this.#channels.use(recordingStart(progress, open), signal, (channel) => {
        progress.isOpened = true;
        const work = { what, stdin, stdinStream, onStdout, signal };
        if (relaysTo === undefined || channel !== spare) return run(channel, work);
        spares?.refill();
        return relayOverChannel(channel, relaysTo.path, work);
      }),
    );
  }

  async request(request: HttpRequest): Promise<HttpReply> {
    const { target } = request;
    const spares = 'socketPath' in target && target.opensAhead === true ? this.#sparesOf(target.socketPath) : undefined;
    const open: Opener = (client, done) =>
      'socketPath' in target
        ? client.openssh_forwardOutStreamLocal(target.socketPath, done)
        : client.forwardOut('127.0.0.1', 0, target.address ?? '127.0.0.1', target.port, done);
    const what = `${request.method} ${describeTarget(request)} on ${this.endpoint.name}`;
    const limits = { what, ...request, timeoutMs: request.timeoutMs ?? REQUEST_MS };
    return await this.#within(limits, async (signal, progress) => {
      const send = (opener: Opener): Promise<HttpReply> => {
        progress.isOpened = false;
        return this.#channels.use(recordingStart(progress, opener), signal, async (channel) => {
          progress.isOpened = true;
          spares?.refill();
          return await requestOverChannel(channel, request, signal);
        });
      };
      let isSpareSilent = false;
      return await send((client, done) => {
        const spare = spares?.take();
        isSpareSilent = spare !== undefined;
        if (spare === undefined) open(client, done);
        else
          done(
            undefined,
            spare.once('data', () => (isSpareSilent = false)),
          );
      }).catch((error: unknown) => {
        // The program behind the socket may have stopped before the request, and been started again since.
        if (isSpareSilent && ClusterError.is(error, 'badReply')) return send(open);
        throw error;
      });
    });
  }

  #sparesOf(socketPath: string): SpareChannels {
    const spares = this.#spares.get(socketPath) ?? new SpareChannels(this.#client, socketPath);
    this.#spares.set(socketPath, spares);
    return spares;
  }

  async openShell(
    { columns, rows }: { columns: number; rows: number },
    command?: readonly string[],
  ): Promise<ShellChannel> {
    const { name } = this.endpoint;
    if (!this.#channels.hasRoomForShell) {
      throw invalidInput(`${name} already has four open terminals. Close one first.`);
    }
    const window = { term: 'xterm-256color', cols: columns, rows };
    const open =
      command === undefined
        ? // sshd refuses agent forwarding with `AllowAgentForwarding no`. As with `ssh -A`, the shell opens without it.
          orElse(
            session((client, done) => client.shell(window, WITH_AGENT, done)),
            () => session((client, done) => client.shell(window, done)),
          )
        : session((client, done) => client.exec(commandLine(command), { pty: window }, done));
    return await this.#within({ what: `A terminal on ${name}`, timeoutMs: SHELL_MS }, (signal, progress) => {
      return new Promise<ShellChannel>((resolve, reject) => {
        const use = this.#channels.useForShell(recordingStart(progress, open), signal, async (channel) => {
          progress.isOpened = true;
          const { shell, ended } = shellOver(channel);
          resolve(shell);
          await ended;
        });
        use.catch(reject);
      });
    });
  }

  async tunnel({ host, port }: { host: string; port: number }, local: Duplex, until: AbortSignal): Promise<void> {
    const open: Opener = (client, done) => client.forwardOut('127.0.0.1', 0, host, port, done);
    const what = `A tunnel through ${this.endpoint.name}`;
    await this.#within({ what, timeoutMs: Infinity, signal: until }, (signal) =>
      this.#channels.useForTunnel(open, signal, async (channel) => {
        // However the connection ends, the client sees only that it is closed.
        await Promise.race([pipeline(local, channel, { signal }), pipeline(channel, local, { signal })]).catch(
          () => undefined,
        );
      }),
    );
  }

  onClose(listener: () => void): Disposable {
    const end = this.#channels.closed;
    if (end.aborted) {
      queueMicrotask(listener);
    }
    end.addEventListener('abort', listener, { once: true });
    return { dispose: () => end.removeEventListener('abort', listener) };
  }

  close(): void {
    this.#channels.end();
    this.#client.end();
  }

  /** Runs `work` until the deadline, the caller's signal or the end of the connection. Failures become ClusterErrors. */
  async #within<T>(
    limits: { what: string; timeoutMs: number; signal?: AbortSignal },
    work: (signal: AbortSignal, progress: Progress) => Promise<T>,
  ): Promise<T> {
    limits.signal?.throwIfAborted();
    const deadline = this.clock.deadline(limits.timeoutMs, limits.signal);
    const linked = linkSignals(deadline.signal, this.#channels.closed);
    const progress: Progress = { isOpened: false };
    try {
      return await work(linked.signal, progress);
    } catch (error) {
      if (deadline.hasPassed && limits.signal?.aborted !== true) {
        throw this.#timedOut(limits.what, progress);
      }
      if (!progress.isOpened && !linked.signal.aborted && !ClusterError.is(error)) {
        // The node refused the channel: nothing listens there, or too many are open.
        const cause = error instanceof Error ? new Error(error.message) : undefined;
        throw new ClusterError(`${limits.what} failed: nothing answers.`, { code: 'commandFailed', cause });
      }
      throw error;
    } finally {
      linked.dispose();
      deadline.dispose();
    }
  }

  /** A node that has sent nothing since the call is gone, so the connection is closed. Otherwise only the call timed out. */
  #timedOut(what: string, { askedAt }: Progress): ClusterError {
    if (askedAt !== undefined && this.#lastHeard < askedAt) {
      this.close();
      return closed(this.endpoint.name);
    }
    return timedOut(`${what} timed out.`);
  }
}

/** The handle of one caller. Releasing it leaves the connection open for others. */
export function lease(connection: Connection, release: () => void): NodeConnection {
  let isHeld = true;
  return {
    endpoint: connection.endpoint,
    hostKey: connection.hostKey,
    get isOpen() {
      return connection.isOpen;
    },
    exec: async (command, options) => await connection.exec(command, options),
    request: async (request) => await connection.request(request),
    openShell: async (size, command) => await connection.openShell(size, command),
    tunnel: (target, client, signal) => connection.tunnel(target, client, signal),
    onClose: (listener) => connection.onClose(listener),
    dispose() {
      if (isHeld) {
        isHeld = false;
        release();
      }
    },
  };
}

/** The progress of a call: when the channel was requested, and whether it was opened. */
interface Progress {
  askedAt?: number;
  isOpened: boolean;
}

function recordingStart(progress: Progress, open: Opener): Opener {
  return (client, done) => {
    progress.askedAt = performance.now();
    open(client, done);
  };
}

/** The program without its arguments, which may contain secrets. */
function programOf(command: readonly string[]): string {
  const words = command.filter((word) => word !== 'sudo' && !word.startsWith('-'));
  return words[0]?.split('/').at(-1) ?? 'A command';
}
