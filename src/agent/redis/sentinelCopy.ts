/** Runs this node's server, Sentinel and proxy of a Redis that has no term yet. */
import type { RedisCopy, Store } from '../cluster/redisRecord';
import { readIfPresent } from '../system/files';
import { Durations, log, SECOND } from '../system/timing';
import { mustSend, type Command, type Login } from './client';
import { readServed, type OwnParts } from './ownParts';
import { isSentinelCurrent, sentinelRoute, sentinelSettings } from './sentinelSettings';
import { loginOf, NO_PRIMARY, peerPasswordOf, portOf, proxySettings, termOf } from './settings';
import { control, fileOf, writeSettings } from './units';

/** Longer than a failover takes. */
const CANDIDATE_MS = 30 * SECOND;

/** Present while the node is being drained. */
export interface Departure {
  /** Enough current copies remain for writes. */
  readonly isSpare: boolean;
  /** The other nodes get a primary without this one, even if their Sentinels find none. */
  readonly canOthersElect: boolean;
}

export class SentinelCopy {
  readonly #behind = new Durations();

  constructor(
    private readonly address: string,
    private readonly parts: OwnParts,
  ) {}

  async run(store: Store, departure: Departure | undefined): Promise<RedisCopy> {
    await this.parts.configure(store, proxySettings(store, sentinelRoute(store)));
    const served = await readServed(store, loginOf(store));
    // A server that has handed over returns only when it has a successor, so it can't get in the way of the failover.
    const staysDown = departure?.canOthersElect === true && (served?.primary ?? this.address) === this.address;
    await this.parts.start(store, staysDown ? ['proxy', 'sentinel'] : ['proxy', 'sentinel', 'server']);
    const state = await this.#keepServer(store, served?.primary, departure !== undefined);
    if (state === undefined) return { served };
    await this.#keepSentinel(store);
    if (departure?.isSpare === true && served?.primary === this.address && state.own?.isPrimary === true) {
      log(`Handing the Redis of ${store.app} over to another node.`);
      // It first waits for its replicas, so no write is lost.
      await this.parts.stopServer(store);
    }
    return { ...(staysDown && state.own === undefined ? {} : state), served };
  }

  async #keepSentinel(store: Store): Promise<void> {
    const read = async (): Promise<string> => (await readIfPresent(fileOf(store, 'sentinel'))) ?? '';
    if (store.elected === undefined || isSentinelCurrent(await read(), store, this.address)) return;
    await control('stop', store.id, 'sentinel');
    await writeSettings(store, 'sentinel', sentinelSettings(store, this.address, await read()));
    await control('start', store.id, 'sentinel');
  }

  /** Undefined if the server has entered a term. The record that this node knows is then outdated. */
  async #keepServer(store: Store, primary: string | undefined, isLeaving: boolean): Promise<RedisCopy | undefined> {
    const login = loginOf(store, this.address);
    const server = await this.parts.readServer(store, primary);
    if (!('runId' in server)) return server;
    const { runId, fields, password, stamp } = server;
    if (termOf(password) !== undefined) return undefined;
    if (password !== peerPasswordOf(store)) {
      await mustSend(login, ...enterGeneration(store, runId));
      return {};
    }

    const isPrimary = fields.get('role') === 'master';
    if (fields.get('master_port') === `${NO_PRIMARY[1]}` && primary !== undefined && primary !== this.address)
      await mustSend(login, ['REPLICAOF', primary, portOf(store, 'server')]);
    if (!isPrimary) await this.#keepCandidacy(login, fields, primary, isLeaving);
    return {
      own: { generation: store.generation, runId, stamp: stamp?.count ?? 0, isPrimary },
      ...(await this.parts.tendServer(store, server)),
    };
  }

  /** Sentinels would also promote a replica that has followed a cut-off primary for hours, if all the newer copies have just restarted. */
  async #keepCandidacy(
    login: Login,
    fields: ReadonlyMap<string, string>,
    primary: string | undefined,
    isLeaving: boolean,
  ): Promise<void> {
    const isCurrent = fields.get('master_link_status') === 'up' && fields.get('master_host') === primary;
    const isStale = this.#behind.longerThan(CANDIDATE_MS, isCurrent ? [] : ['replica']).length > 0;
    const isCandidate = fields.get('slave_priority') !== '0';
    const mayLead = !isLeaving && (isCandidate ? !isStale : isCurrent);
    if (mayLead !== isCandidate) await mustSend(login, ['CONFIG', 'SET', 'replica-priority', mayLead ? 100 : 0]);
  }
}

/** One transaction, so the password tells whether a server has entered the generation. Only the elected process becomes a primary. */
const enterGeneration = (store: Store, runId: string): Command[] => [
  ['MULTI'],
  ['ACL', 'SETUSER', 'peer', 'resetpass', `>${peerPasswordOf(store)}`],
  ['CLIENT', 'KILL', 'USER', 'peer'],
  // A Sentinel that has come too early keeps its connection, and never repeats the login.
  ['CLIENT', 'KILL', 'USER', 'default'],
  ['CONFIG', 'SET', 'primaryauth', peerPasswordOf(store), 'replica-priority', 0],
  ['REPLICAOF', ...(store.elected?.runId === runId ? ['NO', 'ONE'] : NO_PRIMARY)],
  ['EXEC'],
];
