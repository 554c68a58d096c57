/**
 * Copies the output of apps from Docker's files, which are deleted with their container, into the kept logs. An app never waits for this:
 * if it prints too fast, Docker drops what was not read in time.
 */

import * as v from 'valibot';
import { MB } from '../../core/model/measures';
import { readIfPresent, replaceFile } from '../system/files';
import { MINUTE, now, SECOND, sleep } from '../system/timing';
import { describeProcess, hasLog, LABEL, listContainers, type ListedContainer } from '../docker/containers';
import { TRAFFIC_KEPT_MS, type AppLogLine } from '../../core/model/apps/traffic';
import { logTime } from '../../core/parse/appLog';
import { LOG_TIME, readContainerLog, UnreadableLogError } from '../docker/containerLog';
import { TRAFFIC_FOLDER, type TrafficStore } from './trafficStore';
import { belongsTo } from './belongsTo';

const Positions = v.fallback(
  v.pipe(v.string(), v.parseJson(), v.record(v.string(), v.pipe(v.string(), v.regex(LOG_TIME)))),
  {},
);
/** For each app. Reading costs Docker and the agent processor time that no limit of the app covers. */
const PER_SECOND = { lines: 2_000, bytes: MB } as const;
/** Docker drops nothing until a reader is 5 MB behind, so the note comes before any loss. */
const FLOOD_MS = 4 * SECOND;
/** Lets lines gather, so that they are written together. */
const MIN_PAUSE_MS = 20;
const FLOOD_NOTE = `[deis] The app prints more than ${PER_SECOND.lines} lines or 1 MB a second, so lines may be missing here.`;

export class LogCollector {
  /** By container: the time of the last line that is stored. */
  #positions: Map<string, string> | undefined;
  #saved = '';
  /** The containers that are being read, or were read to their end. */
  readonly #taken = new Set<string>();
  /** By app: when its output so far would have been read at the allowed speed. */
  readonly #busyUntil = new Map<string, number>();
  /** Why reading a container has failed since the last `run`, which throws it for the journal. */
  readonly #errors: unknown[] = [];

  constructor(
    private readonly store: TrafficStore,
    private readonly positionsFile = `${TRAFFIC_FOLDER}/positions.json`,
  ) {}

  async run(): Promise<void> {
    this.#positions ??= new Map(Object.entries(v.parse(Positions, await readIfPresent(this.positionsFile))));
    const positions = this.#positions;
    const containers = (await listContainers([LABEL.app], { all: true })).filter(hasLog);
    for (const id of [...positions.keys(), ...this.#taken].filter(
      (each) => !containers.some(({ Id }) => Id === each),
    )) {
      positions.delete(id);
      this.#taken.delete(id);
    }
    for (const container of containers.filter(({ Id }) => !this.#taken.has(Id))) void this.#take(container, positions);
    const errors = this.#errors.splice(0);
    if (errors.length > 0) throw errors[0];
  }

  async savePositions(): Promise<void> {
    if (this.#positions === undefined) return;
    const text = JSON.stringify(Object.fromEntries(this.#positions));
    if (text !== this.#saved) await replaceFile(this.positionsFile, text);
    this.#saved = text;
  }

  /** The stream of a running container also ends when Docker restarts, so the next `run` goes on with it. */
  async #take(container: ListedContainer, positions: Map<string, string>): Promise<void> {
    this.#taken.add(container.Id);
    const hasEnded = await this.#copy(container, positions).catch((error: unknown) => {
      this.#errors.push(error);
      if (!(error instanceof UnreadableLogError)) return false;
      const last = positions.get(container.Id);
      const since = last === undefined ? container.Created * SECOND : Date.parse(last);
      this.store.find(describeProcess(container).app)?.gaps.add({ cause: 'unreadable', since, until: Date.now() });
      return true;
    });
    if (!hasEnded || container.State === 'running') this.#taken.delete(container.Id);
  }

  /** False if this node does not know the app yet, or no longer. */
  async #copy(container: ListedContainer, positions: Map<string, string>): Promise<boolean> {
    const { app } = describeProcess(container);
    const open = this.store.find(app);
    if (open === undefined || !belongsTo(open.record, container)) return false;
    const { log, gaps } = open;
    const after = positions.get(container.Id) ?? logTime(Date.now() - TRAFFIC_KEPT_MS);
    // These two are on the clock of the lines, so that old lines after a restart are no flood.
    let readBy = 0;
    let notedAt = 0;
    for await (const lines of readContainerLog(container, { after })) {
      if (this.store.find(app)?.log !== log) return false;
      const last = lines.at(-1);
      if (last === undefined) continue;
      log.append(lines);
      positions.set(container.Id, last.time);

      const pauseMs = this.#charge(app, lines);
      const printedAt = Date.parse(last.time);
      readBy = Math.max(readBy, printedAt) + pauseMs;
      const isFlood = readBy - printedAt > FLOOD_MS;
      if (isFlood) gaps.add({ cause: 'flood', since: printedAt, until: Date.now() });
      if (isFlood && printedAt - notedAt > MINUTE) {
        notedAt = printedAt;
        log.append([{ ...last, text: FLOOD_NOTE }]);
      }
      await sleep(Math.max(MIN_PAUSE_MS, pauseMs));
    }
    return true;
  }

  /** Gives the pause that must follow these lines. */
  #charge(app: string, lines: readonly AppLogLine[]): number {
    const bytes = lines.reduce((sum, { text }) => sum + Buffer.byteLength(text), 0);
    const seconds = Math.max(lines.length / PER_SECOND.lines, bytes / PER_SECOND.bytes);
    const until = Math.max(this.#busyUntil.get(app) ?? 0, now()) + seconds * SECOND;
    this.#busyUntil.set(app, until);
    return until - now();
  }
}
