/** Runs this node's server, Sentinel and proxy of one Redis. */
import { existsSync } from 'node:fs';
import { rename, rm } from 'node:fs/promises';
import { isIPv4 } from 'node:net';
import type { RedisCopy, Store } from '../cluster/redisRecord';
import { readIfPresent } from '../system/files';
import { Durations, log, MINUTE, now, SECOND } from '../system/timing';
import { send, fieldsOf, mustSend, type Command, type Login } from './client';
import { LogRepair } from './logRepair';
import { dataBytesOf, trimCache } from './memory';
import {
  folderOf,
  isSentinelCurrent,
  liveSettings,
  logFolderOf,
  loginOf,
  NO_PRIMARY,
  OWN_DATABASE,
  peerPasswordOf,
  portOf,
  proxySettings,
  sentinelSettings,
  serverSettings,
  SILENT_SECONDS,
  STAMP,
} from './settings';
import { control, fileOf, PARTS, prepareUnits, unitOf, writeSettings } from './units';
import { fallBackTo, reportIfUnexpected } from '../system/unexpected';

/** Longer than a failover takes. */
const CANDIDATE_MS = 30 * SECOND;

async function readServed(store: Store): Promise<RedisCopy['served']> {
  const [info, bind] = await send(loginOf(store), ['INFO', 'replication', 'memory'], ['CONFIG', 'GET', 'bind']);
  const fields = fieldsOf(info);
  const primary = Array.isArray(bind) ? bind[1] : undefined;
  if (fields.get('role') !== 'master' || typeof primary !== 'string' || !isIPv4(primary)) return undefined;
  const replicas = [...fields.values()].flatMap((value) => {
    const [, address = '', lag] = /^ip=([\d.]+),.*state=online,.*lag=(\d+)/.exec(value) ?? [];
    return store.members.includes(address) && Number(lag) <= SILENT_SECONDS ? address : [];
  });
  return { primary, replicas: [...new Set(replicas)], usedBytes: dataBytesOf(fields) };
}

/** Present while the node is being drained. */
export interface Departure {
  /** Enough current copies remain for writes. */
  readonly isSpare: boolean;
  /** The other nodes get a primary without this one, even if their Sentinels find none. */
  readonly canOthersElect: boolean;
}

export class OwnCopy {
  readonly #silent = new Durations();
  readonly #behind = new Durations();
  readonly #logRepair = new LogRepair();
  /** The run id of the first process that was seen loading since the server last worked. */
  #firstLoader: string | undefined;
  #preparedFor: number | undefined;
  #applied = '';
  #started = { parts: '', at: 0 };

  constructor(
    private readonly address: string,
    private readonly applyFirewall: () => Promise<void>,
  ) {}

  async run(store: Store, departure: Departure | undefined): Promise<RedisCopy> {
    await this.#keepUnits(store);
    const served = await readServed(store).catch(reportIfUnexpected);
    // A server that has handed over returns only when it has a successor, so it can't get in the way of the failover.
    const staysDown = departure?.canOthersElect === true && (served?.primary ?? this.address) === this.address;
    await this.#start(store, staysDown);
    const state = await this.#keepServer(store, served?.primary, departure !== undefined);
    await this.#keepSentinel(store);
    if (departure?.isSpare === true && served?.primary === this.address && state.own?.isPrimary === true) {
      log(`Handing the Redis of ${store.app} over to another node.`);
      this.#started.parts = '';
      // It first waits for its replicas, so no write is lost.
      await control('stop', store.id, 'server');
    }
    return { ...(staysDown && state.own === undefined ? {} : state), served };
  }

  async #keepUnits(store: Store): Promise<void> {
    if (this.#preparedFor !== store.memoryMb) {
      await prepareUnits(store);
      await this.applyFirewall();
      this.#preparedFor = store.memoryMb;
    }
    await writeSettings(store, 'server', serverSettings(store, this.address));
    // After a reload, HAProxy would no longer cut the older sessions of a former primary.
    if (await writeSettings(store, 'proxy', proxySettings(store))) await control('restart', store.id, 'proxy');
  }

  async #start(store: Store, withoutServer: boolean): Promise<void> {
    const parts = PARTS.filter((part) => existsSync(fileOf(store, part)) && !(withoutServer && part === 'server'));
    if (parts.join() === this.#started.parts && now() - this.#started.at < 30 * SECOND) return;
    this.#started = { parts: parts.join(), at: now() };
    await control('start', store.id, ...parts);
  }

  async #keepSentinel(store: Store): Promise<void> {
    const read = async (): Promise<string> => (await readIfPresent(fileOf(store, 'sentinel'))) ?? '';
    if (store.elected === undefined || isSentinelCurrent(await read(), store, this.address)) return;
    await control('stop', store.id, 'sentinel');
    await writeSettings(store, 'sentinel', sentinelSettings(store, this.address, await read()));
    await control('start', store.id, 'sentinel');
  }

  async #keepServer(store: Store, primary: string | undefined, isLeaving: boolean): Promise<RedisCopy> {
    const login = loginOf(store, this.address);
    const [info, auth, , stored] = await send(
      login,
      ['INFO', 'server', 'replication', 'persistence', 'memory'],
      ['CONFIG', 'GET', 'primaryauth'],
      ['SELECT', OWN_DATABASE],
      ['GETRANGE', STAMP, 0, 14],
    ).catch(fallBackTo([]));
    const fields = fieldsOf(info);
    const runId = fields.get('run_id');
    const isSilent = runId === undefined || !Array.isArray(auth);
    const isLoading = fields.get('loading') !== '0';
    if (!isSilent) this.#firstLoader = isLoading ? (this.#firstLoader ?? runId) : undefined;
    // A server with a damaged log answers while it loads, then exits and is started again. So only its first load counts as an answer.
    const isStuck = isSilent || (isLoading && runId !== this.#firstLoader);
    if (this.#silent.longerThan(MINUTE, isStuck ? ['server'] : []).length > 0) await this.#revive(store, primary);
    if (isSilent) return { problem: `${unitOf(store.id, 'server')} does not answer. See its journal.` };
    if (isLoading) return {};

    const settings = Object.entries(liveSettings(store)).flat();
    if (this.#applied !== [runId, ...settings].join()) await mustSend(login, ['CONFIG', 'SET', ...settings]);
    this.#applied = [runId, ...settings].join();
    if (auth[1] !== peerPasswordOf(store)) {
      await mustSend(login, ...enterGeneration(store, runId));
      return {};
    }

    const isPrimary = fields.get('role') === 'master';
    const stamp = (typeof stored === 'string' && /^\d+$/.test(stored) && Number(stored)) || 0;
    if (fields.get('master_port') === `${NO_PRIMARY[1]}` && primary !== undefined && primary !== this.address)
      await mustSend(login, ['REPLICAOF', primary, portOf(store, 'server')]);
    // Without replicas, a primary refuses the writes of a trim.
    if (isPrimary) await trimCache(login, store, fields).catch(reportIfUnexpected);
    else await this.#keepCandidacy(login, fields, primary, isLeaving);

    await this.#logRepair.run(store, login, fields);
    const canWrite = ['aof_last_write_status', 'aof_last_bgrewrite_status'].every((key) => fields.get(key) === 'ok');
    return {
      own: { generation: store.generation, runId, stamp, isPrimary },
      ...(!canWrite && { problem: "it can't write to the disk. Free some space there." }),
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

  /** It may be stuck in a script, or its files may be damaged. Those are given up only while another node has the data. */
  async #revive(store: Store, primary: string | undefined): Promise<void> {
    this.#silent.longerThan(0, []);
    this.#firstLoader = undefined;
    log(`The Redis of ${store.app} has not answered for a minute, and is restarted.`);
    await control('kill --signal=KILL', store.id, 'server').catch(reportIfUnexpected);
    await control('stop', store.id, 'server');
    const files = logFolderOf(store);
    const aside = `${folderOf(store)}/aside`;
    if (primary !== undefined && primary !== this.address && existsSync(files)) {
      await rm(aside, { recursive: true, force: true });
      await rename(files, aside);
    }
    await control('start', store.id, 'server');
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
