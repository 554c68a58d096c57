import type { Duplex } from 'node:stream';
import { ClusterError, hasCode } from '../../../core/model/errors';
import { describeHop, type ServerLogin, type SshHop } from '../../../core/model/machines/serverLogin';
import type { NamedServer } from '../../../core/model/machines/serverNames';
import type { Clock, SecretStore } from '../../../core/ports/host';
import type { NodeConnection, NodeEndpoint } from '../../../core/ports/nodeConnection';
import type { ConfiguredHost, LoginAnswers, ServerLogins } from '../../../core/ports/servers';
import { findKnownHost } from '../config/knownHosts';
import { listHosts } from '../config/listHosts';
import { readConfig } from '../config/readConfig';
import { resolveRoute, type PlannedHop } from '../config/resolveRoute';
import { currentUser, type SshUser } from '../config/sshUser';
import { Connection, lease } from '../connection';
import type { NodeLogins } from '../gateway';
import { toLine, type PinnedKeys } from '../hostKeys';
import { KEEPALIVE_MS, openTransport, type Transport } from '../transport';
import { accessKeyOf } from './findKeys';
import { FirstTrust } from './firstTrust';
import { JumpHosts } from './jumpHosts';
import { logInWithKeys } from './logInWithKeys';
import { Offer } from './offer';
import { Passphrases } from './passphrases';

interface Deps {
  readonly clock: Clock;
  readonly secrets: SecretStore;
  /** Default: the user of this process. */
  readonly user?: SshUser;
}

export type SshLogins = ServerLogins & NodeLogins;

export const createServerLogins = (deps: Deps): SshLogins => new Logins(deps);

class Logins implements SshLogins {
  readonly #user: SshUser;
  readonly #passphrases: Passphrases;
  readonly #jumps: JumpHosts;
  readonly #rejectedAt = new Map<string, number>();
  /** This computer's access key for each node and its jump hosts, for the logins that name no cluster. */
  readonly #accessKeys = new Map<string, string>();

  constructor(private readonly deps: Deps) {
    this.#user = deps.user ?? currentUser();
    this.#passphrases = new Passphrases(deps.secrets);
    this.#jumps = new JumpHosts(deps.clock, async (hop, before, signal) => {
      try {
        return await this.#logInAgain(endpointFor('the jump host', hop), hop, before, signal);
      } catch (error) {
        // The cause is dropped. Callers take a refused connection as a sign that the server is on, but here it came from the jump
        // host.
        if (!ClusterError.is(error, 'sshUnreachable')) throw error;
        const message = `Jump host unreachable: ${error.message}`;
        throw new ClusterError(message, { code: 'sshUnreachable', remedy: 'refresh', host: hop.host });
      }
    });
  }

  listHosts(): Promise<ConfiguredHost[]> {
    return listHosts(this.#user);
  }

  async logIn(server: NamedServer, answers: LoginAnswers, signal: AbortSignal): Promise<ServerLogin> {
    const route = resolveRoute(await readConfig(this.#user), server, this.#user);
    const jumps: SshHop[] = [];
    for (const planned of route.jumps) {
      const earlier = findEarlier([...jumps, planned.hop], answers.earlier ?? []);
      jumps.push(earlier ?? (await this.#logInFirst(planned, jumps, { answers, isJumpHost: true }, signal)));
    }
    const hop = await this.#logInFirst(route, jumps, { answers, isJumpHost: false }, signal);
    return { name: server.host.trim(), ...hop, jumps };
  }

  async connect(login: ServerLogin, signal: AbortSignal): Promise<NodeConnection> {
    const connection = await this.#connect({ ...endpointFor(login.name, login), login }, login, signal);
    return lease(connection, () => connection.close());
  }

  async openNode(endpoint: NodeEndpoint, login: ServerLogin, signal: AbortSignal): Promise<Connection> {
    if (endpoint.isTrial) return await this.#tryKey(endpoint, login, signal);
    const hops = [...login.jumps, login];
    await this.#passphrases.sync(
      endpoint.clusterId,
      hops.flatMap((hop) => hop.keyFiles),
    );
    for (const hop of hops) this.#accessKeys.set(idOf(hop), endpoint.privateKey);
    return await this.#connect(endpoint, login, signal);
  }

  dial({ jumps, host }: ServerLogin, port: number, signal: AbortSignal): Promise<Duplex> {
    return this.#jumps.dial(jumps, host, port, signal);
  }

  dispose(): void {
    this.#jumps.dispose();
  }

  async #connect(endpoint: NodeEndpoint, login: ServerLogin, signal: AbortSignal): Promise<Connection> {
    return new Connection(await this.#logInAgain(endpoint, login, login.jumps, signal), endpoint, this.deps.clock);
  }

  async #tryKey(endpoint: NodeEndpoint, login: ServerLogin, signal: AbortSignal): Promise<Connection> {
    const offer = new Offer(login.user, accessKeyOf(endpoint.privateKey));
    const transport = await this.#open({ endpoint, hop: login, jumps: login.jumps, offer }, signal);
    return new Connection(transport, endpoint, this.deps.clock);
  }

  async #logInFirst(
    { hop, known }: PlannedHop,
    jumps: readonly SshHop[],
    { answers, isJumpHost }: { answers: LoginAnswers; isJumpHost: boolean },
    signal: AbortSignal,
  ): Promise<SshHop> {
    const trust = new FirstTrust(hop, await findKnownHost(known), answers, isJumpHost);
    const endpoint = endpointFor(isJumpHost ? 'The jump host' : 'The server', hop);
    const { transport, key } = await logInWithKeys({
      hop,
      answers,
      user: this.#user,
      passphrases: this.#passphrases,
      open: (offer) => trust.verify((pinned) => this.#open({ endpoint, hop, jumps, offer, pinned }, signal)),
    }).catch((error: unknown) => {
      throw withHost(withAdvice(error, hop), hop);
    });
    transport.client.end();
    transport.socket.destroy();
    return { ...hop, ...(key !== undefined && { acceptedKey: key }), hostKeys: [toLine(transport.hostKey)] };
  }

  async #logInAgain(
    endpoint: NodeEndpoint,
    hop: SshHop,
    jumps: readonly SshHop[],
    signal: AbortSignal,
  ): Promise<Transport> {
    const open = (offer: Offer): Promise<Transport> => this.#open({ endpoint, hop, jumps, offer }, signal);
    const keys = { user: this.#user, passphrases: this.#passphrases, accessKey: this.#accessKeys.get(idOf(hop)) };
    return (await logInWithKeys({ hop, ...keys, rejectedAt: this.#rejectedAt, open })).transport;
  }

  async #open({ hop, jumps, offer, ...peer }: Attempt, signal: AbortSignal): Promise<Transport> {
    const socket = await this.#jumps.dial(jumps, hop.host, hop.port, signal);
    const options = { user: hop.user, authHandler: offer.handler, clock: this.deps.clock, keepaliveMs: KEEPALIVE_MS };
    return await openTransport({ ...peer, ...options, socket, signal });
  }
}

interface Attempt {
  readonly endpoint: NodeEndpoint;
  readonly hop: SshHop;
  readonly jumps: readonly SshHop[];
  readonly offer: Offer;
  readonly pinned?: PinnedKeys;
}

/** Servers in different private networks may have the same address. */
const idOf = (hop: SshHop): string => [describeHop(hop), ...hop.hostKeys].join();

/** All errors of a login name its host, except those about a key file or about the jump host before it. */
const withHost = (error: unknown, { host }: SshHop): unknown =>
  ClusterError.is(error, 'sshUnreachable', 'sshAuthFailed', 'hostKeyChanged', 'invalidInput')
    ? new ClusterError(error.message, { host, ...error.facts })
    : error;

/** At a first login, the likely cause is a typing error. */
function withAdvice(error: unknown, { host }: SshHop): unknown {
  if (!ClusterError.is(error, 'sshUnreachable') || error.cause === undefined) return error;
  const message = hasCode(error.cause, 'ENOTFOUND')
    ? `The name ${host} is not in DNS. Check it, or give it a HostName in ~/.ssh/config.`
    : `${error.message} Check its address and SSH port, and its firewall.`;
  return new ClusterError(message, { code: 'sshUnreachable', cause: error.cause });
}

/** For a host that is no node. */
const endpointFor = (name: string, hop: SshHop): NodeEndpoint => ({
  clusterId: '',
  name,
  address: describeHop(hop),
  trustedHostKeys: hop.hostKeys,
  privateKey: '',
});

/** The last of these jump hosts, if another server is reached the same way. */
function findEarlier(jumps: readonly SshHop[], earlier: readonly ServerLogin[]): SshHop | undefined {
  const wayOf = (hops: readonly SshHop[]): string => hops.slice(0, jumps.length).map(describeHop).join(' ');
  return earlier.find((login) => wayOf(login.jumps) === wayOf(jumps))?.jumps[jumps.length - 1];
}
