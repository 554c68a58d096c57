/** Keeps this node's processes of one Redis running, both under Sentinel and under the election. */
import { existsSync } from 'node:fs';
import { rename, rm } from 'node:fs/promises';
import { isIPv4 } from 'node:net';
import type { RedisCopy, Store, Vote } from '../cluster/redisRecord';
import { readIfPresent } from '../system/files';
import { Durations, log, MINUTE, now, SECOND } from '../system/timing';
import { fallBackTo, reportIfUnexpected } from '../system/unexpected';
import { send, fieldsOf, isBusy, isTimeout, mustSend, settingOf, type Login, type Reply } from './client';
import { cutDamagedLog } from './damagedLog';
import { LogRepair } from './logRepair';
import { dataBytesOf, trimCache } from './memory';
import {
  CACHE_POLICY,
  folderOf,
  liveSettings,
  logFolderOf,
  loginOf,
  OWN_DATABASE,
  relaySettings,
  serverSettings,
  SILENT_SECONDS,
  STAMP,
  termOf,
} from './settings';
import { control, fileOf, prepareUnits, unitOf, userOf, writeSettings, type Part } from './units';

/** Undefined unless a primary answers at `login`. */
export async function readServed(store: Store, login: Login): Promise<RedisCopy['served']> {
  const [info, bind, auth] = await send(
    login,
    ['INFO', 'replication', 'memory'],
    ['CONFIG', 'GET', 'bind'],
    ['CONFIG', 'GET', 'primaryauth'],
  ).catch(fallBackTo([]));
  const fields = fieldsOf(info);
  const primary = settingOf(bind) ?? '';
  if (fields.get('role') !== 'master' || !isIPv4(primary)) return undefined;
  const replicas = [...fields.values()].flatMap((value) => {
    const [, address = '', lag] = /^ip=([\d.]+),.*state=online,.*lag=(\d+)/.exec(value) ?? [];
    return store.members.includes(address) && Number(lag) <= SILENT_SECONDS ? address : [];
  });
  const term = termOf(settingOf(auth) ?? '');
  const isCache = fields.get('maxmemory_policy') === CACHE_POLICY;
  return { primary, replicas: [...new Set(replicas)], usedBytes: dataBytesOf(fields), term, isCache };
}

/** A server that has loaded its data. */
export interface Server {
  readonly runId: string;
  /** Those of INFO. */
  readonly fields: ReadonlyMap<string, string>;
  /** The one for peers. It was read before `stamp`. */
  readonly password: string;
  readonly stamp: Vote['stamp'];
}

function parseStamp(stored: Reply | undefined): Vote['stamp'] {
  const [, term = 0, count] = /^(?:(\d+):)?(\d+)$/.exec(typeof stored === 'string' ? stored : '') ?? [];
  return count === undefined ? undefined : { term: Number(term), count: Number(count) };
}

export class OwnParts {
  readonly #silent = new Durations();
  readonly #logRepair = new LogRepair();
  /** The run id of the first process that was seen loading since the server last worked. */
  #firstLoader: string | undefined;
  #preparedFor = '';
  #applied = '';
  #started = { parts: '', at: 0 };

  constructor(
    private readonly address: string,
    private readonly applyFirewall: () => Promise<void>,
  ) {}

  async configure(store: Store, proxySettings: string): Promise<void> {
    const needs = [store.memoryMb, store.term === undefined].join();
    if (this.#preparedFor !== needs) {
      await prepareUnits(store);
      await this.applyFirewall();
      this.#preparedFor = needs;
    }
    await writeSettings(store, 'server', serverSettings(store, this.address));
    await writeSettings(store, 'relay', relaySettings(store, this.address));
    if (proxySettings === (await readIfPresent(fileOf(store, 'proxy')))) return;
    // After a reload, HAProxy would no longer cut the older sessions of a former primary. It stops before its file changes, so that an
    // agent that dies here leaves no proxy running with the former settings.
    await control('stop', store.id, 'proxy');
    await writeSettings(store, 'proxy', proxySettings);
    await control('start', store.id, 'proxy');
  }

  async start(store: Store, wanted: readonly Part[]): Promise<void> {
    const parts = wanted.filter((part) => existsSync(fileOf(store, part)));
    if (parts.join() === this.#started.parts && now() - this.#started.at < 30 * SECOND) return;
    this.#started = { parts: parts.join(), at: now() };
    await control('start', store.id, ...parts);
  }

  async stopServer(store: Store): Promise<void> {
    this.#started.parts = '';
    await control('stop', store.id, 'server');
  }

  /** `primary` is the node that is known to serve the data. */
  async readServer(store: Store, primary: string | undefined): Promise<Server | Pick<RedisCopy, 'problem' | 'stall'>> {
    const replies = send(
      loginOf(store, this.address),
      ['CONFIG', 'GET', 'primaryauth'],
      ['INFO', 'server', 'replication', 'persistence', 'memory'],
      ['SELECT', OWN_DATABASE],
      ['GETRANGE', STAMP, 0, 40],
    );
    const [auth, info, , stored] = await replies.catch(fallBackTo([]));
    const fields = fieldsOf(info);
    const runId = fields.get('run_id');
    const password = settingOf(auth);
    const isSilent = runId === undefined || password === undefined;
    const isLoading = fields.get('loading') !== '0';
    if (!isSilent) this.#firstLoader = isLoading ? (this.#firstLoader ?? runId) : undefined;
    // A server with a damaged log answers while it loads, then exits and is started again. So only its first load counts as an answer.
    const isStuck = isSilent || (isLoading && runId !== this.#firstLoader);
    if (this.#silent.longerThan(MINUTE, isStuck ? ['server'] : []).length > 0) await this.#revive(store, primary);
    if (isBusy(info)) return { problem: 'a script keeps it busy.', stall: 'script' };
    if (isSilent)
      return {
        problem: `${unitOf(store.id, 'server')} does not answer. See its journal.`,
        ...((await replies.then(() => false, isTimeout)) && { stall: 'silent' }),
      };
    return isLoading ? {} : { runId, fields, password, stamp: parseStamp(stored) };
  }

  /** Applies the settings, keeps a cache within its limit, and repairs the log. A `problem` means that the server can't write. */
  async tendServer(store: Store, { runId, fields }: Server): Promise<Pick<RedisCopy, 'problem'>> {
    const login = loginOf(store, this.address);
    const settings = Object.entries(liveSettings(store)).flat();
    if (this.#applied !== [runId, ...settings].join()) await mustSend(login, ['CONFIG', 'SET', ...settings]);
    this.#applied = [runId, ...settings].join();
    // Without replicas, a primary refuses the writes of a trim.
    if (fields.get('role') === 'master') await trimCache(login, store, fields).catch(reportIfUnexpected);
    await this.#logRepair.run(store, login, fields);
    const canWrite = ['aof_last_write_status', 'aof_last_bgrewrite_status'].every((key) => fields.get(key) === 'ok');
    return canWrite ? {} : { problem: "it can't write to the disk. Free some space there." };
  }

  /** It may be stuck in a script, or its files may be damaged. Those are given up only while another node has the data, or by a new member. */
  async #revive(store: Store, primary: string | undefined): Promise<void> {
    this.#silent.longerThan(0, []);
    this.#firstLoader = undefined;
    log(`The Redis of ${store.app} has not answered for a minute, and is restarted.`);
    await control('kill --signal=KILL', store.id, 'server').catch(reportIfUnexpected);
    await control('stop', store.id, 'server');
    const files = logFolderOf(store);
    const aside = `${folderOf(store)}/aside`;
    const isSpare = (primary ?? this.address) !== this.address || this.address in (store.newcomers ?? {});
    if (store.isRecovering === true) await cutDamagedLog(files, userOf(store));
    else if (isSpare && existsSync(files)) {
      await rm(aside, { recursive: true, force: true });
      await rename(files, aside);
    }
    await control('start', store.id, 'server');
  }
}
