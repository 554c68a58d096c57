/** What this node keeps about each app, in a folder of its own. None of it is copied to other nodes. */

import { randomInt } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { LOG_MB } from '../../core/defaults/traffic';
import { listFolder, STATE_FOLDER } from '../system/files';
import { DAY, MB } from '../../core/model/measures';
import { now } from '../system/timing';
import type { ClusterView } from '../cluster/clusterView';
import type { AppRecord } from '../cluster/appRecord';
import { isUnderstood } from '../cluster/state';
import {
  ROUTER_PROCESS,
  SLOW_PROCESS,
  TRAFFIC_KEPT_MS,
  type AppLogLine,
  type LogGap,
} from '../../core/model/apps/traffic';
import type { RecentSummary } from '../cluster/peers';
import { type RequestCounts, FAILURE_LINES } from '../router/counting';
import { FailedRequests } from './failedRequests';
import { LogWriter, trimLog } from './logFiles';
import { LogGaps } from './logGaps';
import { REQUEST_TABLE } from './minuteTable';
import { RecentRequests } from './recentRequests';
import { SlowRequests } from './slowRequests';
import { justAfter } from '../../core/parse/appLog';
import { reportIfUnexpected } from '../system/unexpected';

export const TRAFFIC_FOLDER = `${STATE_FOLDER}/traffic`;
/** The apps get equal shares, so that none can push out the lines of another. */
const LOG_BYTES = { all: LOG_MB.all * MB, oneApp: LOG_MB.oneApp * MB } as const;
const RECENT_LINES = 20;
/** Each kind has its own limit, so that slow requests push out no failure. */
const ROUTER_LINES = { [ROUTER_PROCESS]: FAILURE_LINES.max, [SLOW_PROCESS]: 10 } as const;
type RouterProcess = keyof typeof ROUTER_LINES;
const RECENT_CHECKS = 3;

/** A new app with the name of a destroyed one gets another folder, also on a node that was off meanwhile. */
const folderName = ({ name, createdAt = 0 }: AppRecord): string => `${name}.${createdAt}`;
/** The time is in milliseconds, so an owner's copy with a date or a counter in its name does not match. */
const FOLDER_NAME = /^[a-z\d-]+\.(0|\d{13})$/;

interface OpenApp {
  readonly record: AppRecord;
  readonly folder: string;
  readonly log: LogWriter;
  readonly gaps: LogGaps;
  readonly recent: RecentRequests;
  readonly failed: FailedRequests;
  readonly slow: SlowRequests;
  /** The last lines of each kind from the router, and the monotonic times of somewhat more. */
  readonly routerLines: AppLogLine[];
  readonly lineTimes: Record<RouterProcess, number[]>;
  /** The last notes about the cluster's own requests to the app. */
  readonly checkLines: AppLogLine[];
}

export class TrafficStore {
  readonly vitalsFolder: string;
  readonly #open = new Map<string, Omit<OpenApp, 'record'>>();
  #lastTime = '';

  constructor(
    private readonly view: Pick<ClusterView, 'known' | 'hasQuorum'>,
    private readonly root = TRAFFIC_FOLDER,
  ) {
    this.vitalsFolder = `${root}/node`;
  }

  /** Undefined if this node knows no such app. */
  find(app: string): OpenApp | undefined {
    const record = this.view.known.state.apps.find(({ name }) => name === app);
    return record && this.#openApp(record);
  }

  #openApp(record: AppRecord): OpenApp {
    return { ...this.#openFolder(`${this.root}/apps/${folderName(record)}`), record };
  }

  #openFolder(folder: string): Omit<OpenApp, 'record'> {
    let open = this.#open.get(folder);
    if (open === undefined) {
      const gaps = new LogGaps(folder);
      const log = new LogWriter(folder, () => this.#logShare(), gaps);
      open = {
        folder,
        log,
        gaps,
        recent: new RecentRequests(),
        failed: new FailedRequests(),
        slow: new SlowRequests(),
        routerLines: [],
        lineTimes: { [ROUTER_PROCESS]: [], [SLOW_PROCESS]: [] },
        checkLines: [],
      };
      this.#open.set(folder, open);
    }
    return open;
  }

  addGapToAll(gap: LogGap): void {
    for (const app of this.view.known.state.apps)
      this.#openApp(app).gaps.add({ ...gap, since: Math.max(gap.since, app.createdAt ?? 0) });
  }

  addCounts(app: string, counts: RequestCounts): void {
    const open = this.find(app);
    if (open === undefined) return;
    // An app that is not deployed yet, or scaled to 0, is not expected to answer.
    if ((open.record.scale['web'] ?? 0) > 0) open.recent.add(counts);
    REQUEST_TABLE.add(open.folder, Date.now(), [counts.requests, counts.failed, counts.totalMs]);
  }

  /** `version` is that of the process, if the request has reached one. HAProxy limits only the lines about requests that its table has. */
  addRouterLine(app: string, text: string, version?: number, process: RouterProcess = ROUTER_PROCESS): void {
    const open = this.find(app);
    if (open === undefined) return;
    const times = open.lineTimes[process];
    if (now() - (times.at(-ROUTER_LINES[process]) ?? -Infinity) < FAILURE_LINES.perMs) return;
    if (times.push(now()) > ROUTER_LINES[process]) times.shift();
    const line = {
      time: this.#nextTime(),
      process,
      version: version ?? open.record.releases[0]?.version ?? 0,
      text,
    };
    const dropped = open.routerLines.filter((each) => each.process === process).at(-RECENT_LINES);
    if (dropped !== undefined) open.routerLines.splice(open.routerLines.indexOf(dropped), 1);
    open.routerLines.push(line);
    open.log.append([line]);
  }

  addCheckLine(app: AppRecord, text: string): void {
    const source = { process: 'checks', version: app.releases[0]?.version ?? 0 };
    this.addLines(app, source, [text]);
    const { checkLines } = this.#openApp(app);
    if (checkLines.push({ time: this.#lastTime, ...source, text }) > RECENT_CHECKS) checkLines.shift();
  }

  /** For output that Docker does not hold. A full disk must not fail the work that it comes from. */
  addLines(app: AppRecord, source: Pick<AppLogLine, 'process' | 'version'>, texts: readonly string[]): void {
    try {
      this.#openApp(app).log.append(texts.map((text) => ({ time: this.#nextTime(), ...source, text })));
    } catch (error) {
      reportIfUnexpected(error);
    }
  }

  /** The random part keeps two nodes from giving equal lines the same time. */
  #nextTime(): string {
    const time = new Date().toISOString().replace('Z', `${randomInt(100_000, 900_000)}Z`);
    this.#lastTime = Date.parse(time) === Date.parse(this.#lastTime) ? justAfter(this.#lastTime) : time;
    return this.#lastTime;
  }

  /** For the other nodes. */
  summarize(): RecentSummary[] {
    return this.view.known.state.apps.flatMap((app) => this.#openApp(app).recent.summarize(app.name) ?? []);
  }

  async removeDestroyed(): Promise<void> {
    const names = await this.#listAppFolders();
    const { state } = this.view.known;
    if (!this.view.hasQuorum || state.cluster === undefined || !isUnderstood(state)) return;
    const inUse = new Set(state.apps.map(folderName));
    for (const name of names.filter((each) => !inUse.has(each))) {
      this.#open.delete(`${this.root}/apps/${name}`);
      await rm(`${this.root}/apps/${name}`, { recursive: true });
    }
  }

  /** The name of each file that expires begins with its day. */
  async removeExpired(time: number): Promise<void> {
    const folders = (await this.#listAppFolders()).map((name) => `${this.root}/apps/${name}`);
    for (const folder of [...folders, this.vitalsFolder])
      for (const name of await listFolder(folder))
        if (Date.parse(name.slice(0, 10)) + DAY < time - TRAFFIC_KEPT_MS)
          await rm(`${folder}/${name}`, { force: true });
    for (const folder of folders) trimLog(folder, this.#logShare(), this.#openFolder(folder).gaps);
  }

  async #listAppFolders(): Promise<string[]> {
    return (await listFolder(`${this.root}/apps`)).filter((name) => FOLDER_NAME.test(name));
  }

  #logShare(): number {
    return Math.min(LOG_BYTES.oneApp, LOG_BYTES.all / this.view.known.state.apps.length);
  }
}
