import { rm } from 'node:fs/promises';
import { connect } from 'node:net';
import pLimit from 'p-limit';
import { UNITS } from '../../protocol';
import { readIfPresent, replaceFile, RUN_FOLDER } from '../system/files';
import { readAll } from '../system/http';
import { mustRun } from '../system/program';
import { SECOND } from '../system/timing';
import { backendName, backendServers } from './appBackends';
import { gateEntries } from './gateMap';
import { PROCESS_MAP, processMap } from './processMap';
import { haproxyFiles, MASTER_SOCKET, WORKER_SOCKET } from './haproxyConfig';
import { addRefusals, READ_REFUSALS, type RefusedCall } from './refusals';
import { allProcesses, type Routing } from './routes';
import { Handover } from './handover';
import { Crowd, parseConnections, READ_CONNECTIONS, servesHttps } from './keepAlive';
import { type RequestCounts, READ_COUNTERS, countsBetween, STOP_COUNTERS } from './counting';
import { parseGoodAnswers, showGoodAnswers, type GoodAnswers } from './goodAnswers';
import { fallBackTo, reportIfUnexpected } from '../system/unexpected';

/** HAProxy goes on counting while the agent restarts. */
const LAST_COUNTERS = `${RUN_FOLDER}/haproxy.counters`;

/** A request can fail long after its process has left the routes. */
const FORMER_PROCESSES = 500;

async function command(socketPath: string, text: string, idleMs = 20 * SECOND): Promise<string> {
  const socket = connect(socketPath).setTimeout(idleMs, () => socket.destroy(new Error('HAProxy did not respond.')));
  socket.end(`${text}\n`);
  return (await readAll(socket)).toString().trim();
}

const withoutProcesses = (routing: Routing): Routing => ({
  ...routing,
  routes: routing.routes.map((route) => ({ ...route, servers: [], spares: [] })),
});

/** All that only a reload can change. */
function fixedPartOf(routing: Routing): string {
  const files = haproxyFiles('', withoutProcesses(routing));
  files.delete(PROCESS_MAP);
  return JSON.stringify([...files, routing.tls]);
}

/** Writing the files takes long with many apps, and most changes are only about processes. */
const hasSameFixedPart = (old: Routing, routing: Routing): boolean =>
  JSON.stringify(withoutProcesses(old)) === JSON.stringify(withoutProcesses(routing)) ||
  fixedPartOf(old) === fixedPartOf(routing);

/** Keyed by the server name that HAProxy's commands use. */
const serversOf = ({ routes }: Routing) =>
  new Map(
    routes.flatMap((route) =>
      backendServers(route).map((server) => [`${backendName(route.app)}/${server.id}`, server]),
    ),
  );

interface Installation {
  /** Where this process finds HAProxy's root folder. */
  readonly root: string;
  restart(): Promise<unknown>;
}

const ON_THIS_NODE: Installation = { root: '', restart: () => mustRun(['systemctl', 'restart', UNITS.router]) };

/** This node's HAProxy. */
export class Router {
  /** What the running HAProxy has accepted. */
  served: Routing | undefined;
  /** The starts of the nodes' Dockers that the running HAProxy has its ports from. */
  dockerStarts: string[] = [];
  /** A reload empties the table of good answers. */
  reloadedAt = 0;
  refusedCalls: RefusedCall[] = [];
  /** Gets the new requests to an app whenever the counters are read. */
  onCounts: (app: string, counts: RequestCounts) => void = () => undefined;
  /** `served` as JSON. */
  #servedText = '';
  readonly #counting = pLimit(1);
  readonly #address: string;
  readonly #haproxy: Installation;
  readonly #crowd = new Crowd();
  readonly #handover = new Handover();
  /** Servers that get no more requests, but can't be deleted until their last one has ended. */
  readonly #retired = new Set<string>();
  /** By the id of a process: its release. Those that have left the routes come first. */
  readonly #versions = new Map<string, number>();

  constructor(address: string, haproxy = ON_THIS_NODE) {
    this.#address = address;
    this.#haproxy = haproxy;
  }

  /** `serve` should be called again soon, because a new release is about to get the visitors. */
  get isIntroducing(): boolean {
    return this.#handover.isIntroducing;
  }

  /** Call it at least every second. */
  async serve(planned: Routing): Promise<void> {
    const old = this.served;
    const routing = this.#handover.apply((await this.#isCrowded()) ? { ...planned, isCrowded: true } : planned);
    const whole = JSON.stringify(routing);
    if (old !== undefined && whole === this.#servedText) return;
    this.#rememberVersions(routing);
    const replaced = new Map<string, string | undefined>();
    try {
      for (const [name, text] of haproxyFiles(this.#address, routing)) {
        const file = this.#haproxy.root + name;
        replaced.set(file, await readIfPresent(file));
        if (replaced.get(file) !== text) await replaceFile(file, text, 0o600);
      }
      // A reload forgets which servers are down and leaves a process behind, so app processes are changed without a reload.
      const isDone =
        old !== undefined &&
        hasSameFixedPart(old, routing) &&
        (await this.#swap(old, routing).catch(fallBackTo(false)));
      // The process that a reload replaces still answers on the connections that it has.
      if (!isDone && old !== undefined)
        await this.#editMap(gateEntries(old), gateEntries(routing)).catch(reportIfUnexpected);
      if (!isDone) await this.#reload();
      this.served = routing;
      this.#servedText = whole;
    } catch (error) {
      this.served = undefined;
      // HAProxy could not restart with files that it refuses.
      for (const [file, text] of replaced)
        await (text === undefined ? rm(file, { force: true }) : replaceFile(file, text, 0o600));
      throw error;
    }
  }

  async #isCrowded(): Promise<boolean> {
    const answer =
      this.served !== undefined && servesHttps(this.served)
        ? await command(this.#haproxy.root + WORKER_SOCKET, READ_CONNECTIONS, SECOND).catch(fallBackTo(''))
        : '';
    return this.#crowd.isThere(parseConnections(answer));
  }

  versionOf(processId = ''): number | undefined {
    return this.#versions.get(processId);
  }

  #rememberVersions({ routes }: Routing): void {
    const processes = routes.flatMap(allProcesses);
    for (const { id, version } of processes) {
      this.#versions.delete(id);
      this.#versions.set(id, version);
    }
    for (const id of [...this.#versions.keys()].slice(0, -processes.length - FORMER_PROCESSES))
      this.#versions.delete(id);
  }

  async readCounters(): Promise<void> {
    const { root } = this.#haproxy;
    await this.#counting(async () => {
      const answer = await command(root + WORKER_SOCKET, READ_COUNTERS);
      const added = countsBetween((await readIfPresent(root + LAST_COUNTERS)) ?? '', answer);
      if (added.size > 0) await replaceFile(root + LAST_COUNTERS, answer, 0o600);
      for (const [app, counts] of added) this.onCounts(app, counts);
    });
  }

  async readRefusals(): Promise<void> {
    if (this.served === undefined) return;
    const answer = await command(this.#haproxy.root + WORKER_SOCKET, READ_REFUSALS);
    this.refusedCalls = addRefusals(this.refusedCalls, answer);
  }

  async readGoodAnswers(keys: readonly number[]): Promise<GoodAnswers[]> {
    return parseGoodAnswers(await command(this.#haproxy.root + WORKER_SOCKET, showGoodAnswers(keys)));
  }

  /** False if HAProxy refuses a command. */
  async #swap(old: Routing, routing: Routing): Promise<boolean> {
    const before = serversOf(old);
    const after = serversOf(routing);
    const says = async (text: string, expected: string) =>
      (await command(this.#haproxy.root + WORKER_SOCKET, text)) === expected;
    for (const [name, { settings, weight }] of after) {
      const was = before.get(name);
      if (was?.settings === settings && was.weight === weight) continue;
      const isKnown = was?.settings === settings || this.#retired.delete(name);
      if (!isKnown && !(await says(`add server ${name} ${settings}`, 'New server registered.'))) return false;
      if (!(await says(`set weight ${name} ${weight}; enable health ${name}; enable server ${name}`, ''))) return false;
    }
    if (!(await this.#editMap(processMap(old), processMap(routing)))) return false;
    for (const name of before.keys()) {
      if (after.has(name)) continue;
      if (!(await says(`disable server ${name}`, ''))) return false;
      this.#retired.add(name);
    }
    for (const name of this.#retired)
      if (await says(`del server ${name}`, 'Server deleted.')) this.#retired.delete(name);
    return true;
  }

  /** False if HAProxy refuses a command. */
  async #editMap(had: ReadonlyMap<string, string>, entries: ReadonlyMap<string, string>): Promise<boolean> {
    const edits = [
      ...[...entries].flatMap(([key, value]) =>
        had.get(key) === value ? [] : `${had.has(key) ? 'set' : 'add'} map ${PROCESS_MAP} ${key} ${value}`,
      ),
      ...[...had.keys()].flatMap((key) => (entries.has(key) ? [] : `del map ${PROCESS_MAP} ${key}`)),
    ];
    for (const edit of edits) if ((await command(this.#haproxy.root + WORKER_SOCKET, edit)) !== '') return false;
    return true;
  }

  async #reload(): Promise<void> {
    // A router that is down has no counters to save.
    await command(this.#haproxy.root + WORKER_SOCKET, STOP_COUNTERS, 2 * SECOND)
      .then(() => Promise.all([this.readCounters(), this.readRefusals()]))
      .catch(reportIfUnexpected);
    // Unlike `systemctl reload`, this answers when the new process serves.
    const answer = await command(this.#haproxy.root + MASTER_SOCKET, 'reload').catch(reportIfUnexpected);
    if (answer === undefined) await this.#haproxy.restart();
    else if (!answer.startsWith('Success=1')) throw new Error(`HAProxy refused its configuration: ${answer}`);
    this.#retired.clear();
    this.reloadedAt = Date.now();
  }
}
