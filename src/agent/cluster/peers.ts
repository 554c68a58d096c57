/** What agents ask each other on the private network. None of it needs a quorum. `daemon/peerServer.ts` answers. */
import type { IncomingMessage } from 'node:http';
import * as v from 'valibot';
import { Container, Incident, PORTS } from '../../protocol';
import { FolderReport } from '../../protocol/folders';
import { open, readJson, type RequestOptions } from '../system/http';
import { Durations, now, SECOND, sleep } from '../system/timing';
import { CopyReport, type AppTrouble } from './databaseServerRecord';
import { RedisReport } from './redisRecord';
import { jsonLines } from '../system/lines';
import { reportIfUnexpected } from '../system/unexpected';

/** The pause between two reports, unless the report changes. */
export const HOLD_MS = 1.5 * SECOND;
const SILENT_MS = 5 * SECOND;

/** The requests to an app in the last minutes. `errors` has the times between which many have failed. */
const RecentSummary = v.object({
  app: v.string(),
  requests: v.number(),
  failed: v.number(),
  errors: v.optional(v.object({ first: v.number(), last: v.number() })),
  /** How many of them have succeeded in the last half minute. Agents before version 10 leave it out. */
  justAnswered: v.optional(v.number()),
  /** When requests were last counted without many errors. Agents before version 11 leave it out. */
  goodAt: v.optional(v.number()),
});
export type RecentSummary = v.InferOutput<typeof RecentSummary>;

/** A call to an internal name that the node's router has refused, and when it last did so. Both are names of apps. */
const RefusedCall = v.object({ caller: v.string(), target: v.string(), at: v.number() });

const Report = v.object({
  count: v.number(),
  /** What the node's clock shows. Before version 5, only the reply's Date header has it. */
  time: v.optional(v.number()),
  containers: v.array(Container),
  /** The start of Docker that `containers` belong to, and the starts that the node's router has its ports from. See `portFence.ts`. */
  dockerStart: v.optional(v.string()),
  routedStarts: v.optional(v.array(v.string())),
  /** The ids of the changes of apps that the node is working on. */
  changes: v.array(v.string()),
  freeBytes: v.number(),
  totalBytes: v.optional(v.number()),
  /** Its disk has no room for new images or processes. */
  isFull: v.optional(v.boolean()),
  missingImages: v.number(),
  recoveredAt: v.optional(v.number()),
  /** The apps that have a password or are closed, and when that last changed. */
  gates: v.optional(v.array(v.object({ app: v.string(), changedAt: v.number() }))),
  refusedCalls: v.optional(v.array(RefusedCall)),
  /**
   * Present while the node's isolation is incomplete. `oldProcesses` names the apps with a container from before it, which could pose
   * as another. `problem` is any other cause, as a clause such as `its firewall rules are not loaded`.
   */
  isolationGaps: v.optional(v.object({ oldProcesses: v.array(v.string()), problem: v.optional(v.string()) })),
  agentVersion: v.optional(v.number()),
  rebootDueSince: v.optional(v.number()),
  updatesFailSince: v.optional(v.number()),
  incidents: v.optional(v.array(Incident)),
  requests: v.optional(v.array(RecentSummary)),
  folders: v.optional(v.array(FolderReport)),
  /** One entry for each process. Agents before version 11 leave it out. */
  memory: v.optional(v.array(v.object({ app: v.string(), mb: v.number() }))),
  database: v.optional(CopyReport),
  redis: v.optional(RedisReport),
  /** `coversQuorum`: the node has a quorum or has reported its loss, so the nodes that reach it need not report one. */
  alerts: v.optional(v.object({ coversQuorum: v.boolean() })),
});
export type Report = v.InferOutput<typeof Report>;

/** How far a node has followed the changes of one app. */
const Progress = v.object({
  tags: v.array(v.string()),
  /** The revision of the git keys that the node accepts. */
  gitRevision: v.optional(v.number()),
  /** The processes that the agent itself has ended. */
  replaced: v.optional(v.array(v.string())),
  imageProblem: v.optional(v.string()),
  /** What the router serves. Absent while it does not run. */
  routed: v.optional(
    v.object({
      domain: v.optional(v.string()),
      hosts: v.array(v.string()),
      ids: v.array(v.string()),
      hasHttps: v.optional(v.boolean()),
      /** Absent if the app has no gate. */
      gateChangedAt: v.optional(v.number()),
      /** The ids of the certificates of `hosts`. */
      certificates: v.optional(v.array(v.string())),
      /** The app's settings, as JSON. */
      settings: v.optional(v.string()),
      /** The id of the app's site, and the apps from which the router accepts calls to it. Agents before version 11 leave them out. */
      site: v.optional(v.string()),
      callers: v.optional(v.array(v.string())),
      trustedProxies: v.optional(v.array(v.string())),
    }),
  ),
});
export type Progress = v.InferOutput<typeof Progress>;

export async function askPeer(
  host: string,
  path: string,
  query: Record<string, string>,
  options: RequestOptions = {},
): Promise<IncomingMessage> {
  const search = new URLSearchParams(query).toString();
  const reply = await open({ host, port: PORTS.peers }, `${path}?${search}`, { idleMs: SILENT_MS, ...options });
  if (reply.statusCode !== 200) throw new Error(`${host} answered ${reply.resume().statusCode ?? 0}.`);
  return reply;
}

/** Undefined if the node does not answer. */
export const readProgress = (address: string, app: string): Promise<Progress | undefined> =>
  askPeer(address, '/progress', { app }, { reusesConnection: true })
    .then(async (reply) => v.parse(Progress, await readJson(reply)))
    .catch(reportIfUnexpected);

interface Peer {
  report?: Report;
  /** What its clock showed at `heardAt`. */
  clock?: number;
  heardAt: number;
  missedAt: number;
  hasTried: boolean;
}

/** The reports of all members, this node among them. The last report of an unreachable member is kept. */
export class Peers {
  readonly #peers = new Map<string, Peer>();
  readonly #onChange: () => void;
  readonly #cutOff = new Durations();

  constructor(onChange: () => void) {
    this.#onChange = onChange;
  }

  follow(addresses: readonly string[]): void {
    for (const address of this.#peers.keys()) if (!addresses.includes(address)) this.#peers.delete(address);
    for (const address of addresses) if (!this.#peers.has(address)) void this.#listen(address);
  }

  /** False right after a start: routes made then would lack the processes of other nodes. */
  get hasAskedAll(): boolean {
    return [...this.#peers.values()].every((peer) => peer.hasTried);
  }

  /** The addresses of the members that answer. */
  get living(): string[] {
    return [...this.#peers.keys()].filter((address) => this.answers(address));
  }

  /** The median of the members' clocks, so that one wrong clock has no effect. Undefined unless most members answer. */
  get time(): number | undefined {
    const times = [...this.#peers]
      .filter(([address]) => this.answers(address))
      .map(([, { clock = NaN, heardAt }]) => Math.round(clock + now() - heardAt))
      .filter(Number.isFinite)
      .sort((a, b) => a - b);
    return times.length > this.#peers.size / 2 ? times[Math.floor((times.length - 1) / 2)] : undefined;
  }

  answers(address: string): boolean {
    return now() - (this.#peers.get(address)?.heardAt ?? -Infinity) < SILENT_MS;
  }

  /** Whether a request to it has failed since then, however briefly it was away. */
  wasAwaySince(address: string, time: number): boolean {
    return (this.#peers.get(address)?.missedAt ?? -Infinity) >= time;
  }

  lastReport(address: string): Report | undefined {
    return this.#peers.get(address)?.report;
  }

  /**
   * Call it every second. A node that is cut off from most members forgets their processes until their next report, because a member
   * with an older agent does not fence off outdated routers after a reboot. Returns their addresses.
   */
  forgetIfCutOff(): string[] {
    const isCutOff = this.living.length <= this.#peers.size / 2;
    const silent = [...this.#peers.keys()].filter((address) => isCutOff && !this.answers(address));
    // Wait first, because all members seem unreachable after this agent has stalled.
    const forgotten = this.#cutOff.longerThan(SILENT_MS, silent);
    for (const address of forgotten) {
      const report = this.lastReport(address);
      if (report !== undefined) report.containers = [];
    }
    return forgotten;
  }

  async #listen(address: string): Promise<void> {
    const peer: Peer = { heardAt: -Infinity, missedAt: -Infinity, hasTried: false };
    this.#peers.set(address, peer);
    const isFollowed = (): boolean => this.#peers.get(address) === peer;
    const noteAttempt = (hasChanged: boolean): void => {
      const isNews = hasChanged || !peer.hasTried;
      peer.hasTried = true;
      if (isNews) this.#onChange();
    };
    while (isFollowed()) {
      try {
        const query = { after: `${peer.report?.count ?? ''}`, follow: 'true' };
        const reply = await askPeer(address, '/report', query, { reusesConnection: true });
        // An agent before version 5 ends its reply after one report.
        for await (const value of jsonLines(reply)) {
          if (!isFollowed()) return;
          const seen = peer.report?.count;
          peer.report = v.parse(Report, value);
          peer.heardAt = now();
          peer.clock = peer.report.time ?? Date.parse(reply.headers.date ?? '');
          noteAttempt(peer.report.count !== seen);
        }
      } catch (error) {
        reportIfUnexpected(error);
        peer.missedAt = now();
        await sleep(500);
        noteAttempt(false);
      }
    }
  }
}

export interface Reported {
  readonly containers: readonly Container[];
  readonly incidents: readonly Incident[];
}

/** The processes and incidents of all nodes that answer. */
export function readReported(peers: Peers): Reported {
  const reports = peers.living.flatMap((address) => peers.lastReport(address) ?? []);
  return {
    containers: reports.flatMap(({ containers }) => containers),
    incidents: reports.flatMap(({ incidents = [] }) => incidents),
  };
}

/** What the database's primary reports about one app. */
export const readTroubles = (peers: Peers, app: string): AppTrouble[] =>
  peers.living
    .flatMap((address) => peers.lastReport(address)?.database?.appTroubles ?? [])
    .filter((trouble) => trouble.app === app);
