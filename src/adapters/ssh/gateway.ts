import { ClusterError, isCancelled } from '../../core/model/errors';
import { SSH_PORT } from '../../core/model/network';
import { describeLogin, type ServerLogin } from '../../core/model/machines/serverLogin';
import type { Clock, Disposable } from '../../core/ports/host';
import type { Dialer, NodeConnection, NodeEndpoint, NodeGateway } from '../../core/ports/nodeConnection';
import { unlessAborted } from '../net/abort';
import { Connection, lease } from './connection';
import { openTransport } from './transport';

/**
 * How long an unused connection is kept, in real milliseconds: after all callers have released it, and while one still holds
 * it.
 */
const IDLE_MS = 60_000;
const IDLE_HELD_MS = 10 * 60_000;

/** Opens the connection to a node that is a server of the user. The gateway disposes it. */
export interface NodeLogins extends Disposable {
  openNode(endpoint: NodeEndpoint, login: ServerLogin, signal: AbortSignal): Promise<Connection>;
}

interface Deps {
  readonly dialer: Pick<Dialer, 'connect'>;
  readonly clock: Clock;
  /** Interval of keepalives, in real milliseconds. Three unanswered ones close the connection. */
  readonly keepaliveMs: () => number;
  /** Default: `core`, as on every image that has fleet. */
  readonly user?: string;
  readonly logins?: NodeLogins;
}

/** The cached connection of a node, opened on first use and again after it was lost. */
interface Kept {
  readonly endpoint: NodeEndpoint;
  readonly opening: Promise<Connection>;
  /** Ends the attempt to connect. */
  readonly stop: AbortController;
  connection?: Connection;
  /** Number of callers that wait for it or hold it. */
  users: number;
  idleCheck?: NodeJS.Timeout;
}

export function createNodeGateway(deps: Deps): NodeGateway {
  return new Gateway(deps);
}

class Gateway implements NodeGateway {
  readonly #kept = new Map<string, Kept>();
  #isDisposed = false;

  constructor(private readonly deps: Deps) {}

  async connect(endpoint: NodeEndpoint, signal?: AbortSignal): Promise<NodeConnection> {
    signal?.throwIfAborted();
    const kept = this.#keep(endpoint);
    kept.users += 1;
    try {
      const connection = await unlessAborted(kept.opening, signal);
      return lease(connection, () => this.#release(kept));
    } catch (error) {
      this.#release(kept);
      if (!isCancelled(error) || signal?.aborted === true || this.#isDisposed) throw error;
      // Another caller has ended the shared attempt. As a cancel, that would stop this caller's operation without a word.
      throw new ClusterError(`The connection to ${endpoint.name} was closed before it was ready.`, {
        code: 'sshUnreachable',
        remedy: 'tryAgain',
      });
    }
  }

  forget(clusterId: string, nodeName: string): void {
    const kept = this.#kept.get(keyOf({ clusterId, name: nodeName }));
    if (kept !== undefined) {
      this.#drop(kept);
    }
  }

  dispose(): void {
    this.#isDisposed = true;
    for (const kept of [...this.#kept.values()]) {
      this.#drop(kept);
    }
    this.deps.logins?.dispose();
  }

  #keep(endpoint: NodeEndpoint): Kept {
    const known = this.#kept.get(keyOf(endpoint));
    if (known !== undefined && fits(known, endpoint)) {
      return known;
    }
    if (known !== undefined) {
      this.#drop(known);
    }
    const stop = new AbortController();
    const kept: Kept = { endpoint, stop, users: 0, opening: this.#open(endpoint, stop.signal) };
    this.#kept.set(keyOf(endpoint), kept);
    kept.opening.then(
      (connection) => {
        kept.connection = connection;
        connection.onClose(() => this.#drop(kept));
        kept.idleCheck = setInterval(() => this.#closeWhenIdle(kept, connection), IDLE_MS);
        kept.idleCheck.unref();
        if (stop.signal.aborted) {
          this.#drop(kept); // The connection was opened after it was cancelled.
        }
      },
      () => this.#drop(kept),
    );
    return kept;
  }

  /** Stops connecting if no caller waits any longer. An open connection is kept for a while. */
  #release(kept: Kept): void {
    kept.users -= 1;
    if (kept.users === 0 && kept.connection === undefined) {
      this.#drop(kept);
    }
  }

  #closeWhenIdle(kept: Kept, connection: Connection): void {
    if (connection.idleMs >= (kept.users === 0 ? IDLE_MS : IDLE_HELD_MS)) {
      this.#drop(kept);
    }
  }

  #drop(kept: Kept): void {
    if (this.#kept.get(keyOf(kept.endpoint)) === kept) {
      this.#kept.delete(keyOf(kept.endpoint));
    }
    clearInterval(kept.idleCheck);
    kept.stop.abort();
    kept.connection?.close();
  }

  async #open(endpoint: NodeEndpoint, signal: AbortSignal): Promise<Connection> {
    const { dialer, clock, logins } = this.deps;
    if (endpoint.login !== undefined && logins !== undefined)
      return await logins.openNode(endpoint, endpoint.login, signal);
    const socket = await dialer.connect(endpoint.address, SSH_PORT, signal);
    const { keepaliveMs, user = 'core' } = this.deps;
    const options = { endpoint, user, socket, clock, keepaliveMs: keepaliveMs(), signal };
    return new Connection(await openTransport(options), endpoint, clock);
  }
}

const keyOf = ({ clusterId, name }: Pick<NodeEndpoint, 'clusterId' | 'name'>): string => `${clusterId}/${name}`;

/** A cached connection is reused only if the endpoint has the same address and key and still trusts its host key. */
function fits({ endpoint, connection, stop }: Kept, asked: NodeEndpoint): boolean {
  if (stop.signal.aborted || endpoint.address !== asked.address || endpoint.privateKey !== asked.privateKey) {
    return false;
  }
  if (wayOf(endpoint) !== wayOf(asked)) return false;
  return connection === undefined
    ? endpoint.trustedHostKeys.join('\n') === asked.trustedHostKeys.join('\n')
    : connection.isOpen && asked.trustedHostKeys.some((line) => withoutComment(line) === connection.hostKey);
}

const wayOf = ({ login }: NodeEndpoint): string | undefined => login && describeLogin(login);

const withoutComment = (line: string): string => line.trim().split(/\s+/, 2).join(' ');
