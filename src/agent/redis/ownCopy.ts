/** This node's part in the elections of one Redis. `plan.ts` explains them. */
import type { RedisCopy, Store } from '../cluster/redisRecord';
import { log } from '../system/timing';
import { mustSend, type Command } from './client';
import { describeDamage } from './damagedLog';
import { readServed, type OwnParts, type Server } from './ownParts';
import {
  liveSettings,
  logFolderOf,
  loginOf,
  NO_PRIMARY,
  peerPasswordOf,
  portOf,
  proxySettings,
  termOf,
} from './settings';
import { removeSentinel } from './units';

/** Only Sentinels read the priority. It is a mark that outlasts the agent's process, and ends with the server's. */
const BECOME_WITNESS = ['CONFIG', 'SET', 'replica-priority', 100];
/** The relay then asks the server anew what it is. */
const CLOSE_CLIENTS = ['CLIENT', 'KILL', 'TYPE', 'normal'];

/** Afterwards the server confirms no write of an earlier term, and its data stays as it is until the new term has a primary. */
const enterTerm = (store: Store): Command[] => [
  // First, because a primary whose memory is full refuses a transaction.
  ['REPLICAOF', ...NO_PRIMARY],
  ['MULTI'],
  ['ACL', 'SETUSER', 'peer', 'resetpass', `>${peerPasswordOf(store)}`],
  ['CONFIG', 'SET', 'primaryauth', peerPasswordOf(store), ...Object.entries(liveSettings(store)).flat()],
  ['REPLICAOF', ...NO_PRIMARY],
  ['CLIENT', 'KILL', 'USER', 'peer'],
  ['CLIENT', 'KILL', 'TYPE', 'pubsub'],
  CLOSE_CLIENTS,
  ['EXEC'],
];

function isCopying(store: Store, { fields }: Server): boolean {
  const replicas = [...fields.values()].filter((value) => value.startsWith('ip='));
  // A replica is online with the offset 0 while it loads what it has got.
  const ready = replicas.filter((value) => /state=online,offset=[1-9]/.test(value));
  return ready.length < Math.min(replicas.length, liveSettings(store)['min-replicas-to-write']);
}

export class OwnCopy {
  #served: RedisCopy['served'];

  /** `isLatest` proves with a write to the record that no later election has begun. */
  constructor(
    private readonly address: string,
    private readonly parts: OwnParts,
    private readonly isLatest: (store: Store) => Promise<boolean>,
  ) {}

  async run(store: Store): Promise<RedisCopy> {
    await this.parts.configure(store, proxySettings(store));
    await removeSentinel(store);
    await this.parts.start(store, ['proxy', 'relay', 'server']);
    const reading = this.#readServed(store);
    const state = await this.#keepServer(store);
    // The relay answers nothing during a script, and the other agents must hear of it before they begin an election.
    const served = state.stall === 'script' ? undefined : await reading;
    this.#served = served;
    return { ...state, served };
  }

  /** The primary also asks its own relay, because the apps may have taken all connections of the proxies. */
  async #readServed(store: Store): Promise<RedisCopy['served']> {
    if (store.elected === undefined) return undefined;
    const relay = { ...loginOf(store, this.address), port: portOf(store, 'relay') };
    const logins = [loginOf(store), ...(store.elected.address === this.address ? [relay] : [])];
    return (await Promise.all(logins.map((login) => readServed(store, login)))).find(Boolean);
  }

  async #keepServer(store: Store): Promise<RedisCopy> {
    const read = () => this.parts.readServer(store, this.#served?.primary);
    let server = await read();
    if ('runId' in server && server.password !== peerPasswordOf(store) && (await this.#mayEnter(store, server))) {
      await this.#command(store, server, enterTerm(store));
      server = await read();
    }
    if (!('runId' in server)) return server;
    if (server.password !== peerPasswordOf(store)) return {};

    await this.#follow(store, server);
    const { problem } = await this.parts.tendServer(store, server);
    const { runId, stamp, fields } = server;
    const vote = {
      generation: store.generation,
      runId,
      stamp,
      offset: Number(fields.get('master_repl_offset')) || 0,
      isWitness: fields.get('role') === 'master' || fields.get('slave_priority') !== '0',
      canWrite: problem === undefined,
      isCopying: isCopying(store, server),
    };
    return { vote, problem: problem ?? describeDamage(logFolderOf(store)) };
  }

  /**
   * What this node knows of the record may be outdated, and a server must never return to a term that it has left. One that has restarted
   * has forgotten its term. Only Recover Quorum can make an earlier term the latest again.
   */
  async #mayEnter(store: Store, { password }: Server): Promise<boolean> {
    return (store.term ?? 0) > (termOf(password) ?? Infinity) || (await this.isLatest(store));
  }

  async #follow(store: Store, server: Server): Promise<void> {
    const { elected, term = 0 } = store;
    const { runId, fields, stamp } = server;
    if (elected === undefined || fields.get('role') === 'master') return;
    if (elected.address === this.address) {
      if (elected.runId !== runId || (stamp?.term ?? 0) >= term) return;
      await this.#command(store, server, [
        ['MULTI'],
        ['REPLICAOF', 'NO', 'ONE'],
        BECOME_WITNESS,
        CLOSE_CLIENTS,
        ['EXEC'],
      ]);
      log(`This node is now the primary of the Redis of ${store.app}.`);
    } else if (fields.get('master_host') !== elected.address)
      await this.#command(store, server, [['REPLICAOF', elected.address, portOf(store, 'server')]]);
    else if (fields.get('master_link_status') === 'up' && fields.get('slave_priority') === '0')
      await this.#command(store, server, [BECOME_WITNESS]);
  }

  /** Logs in with the password that was read, so that a late command fails once the server has restarted or entered another term. */
  async #command(store: Store, { password }: Server, commands: Command[]): Promise<void> {
    await mustSend({ ...loginOf(store, this.address), user: 'peer', password }, ...commands);
  }
}
