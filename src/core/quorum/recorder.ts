import { machineWord } from '../model/machines/providers';
import type { OperatorParts } from '../operations/operatorParts';
import type { Disposable } from '../ports/host';
import type { PlatformRun } from '../ports/platform';
import { readExactTime } from '../steps/poll';
import { without } from '../watch/observation';
import { realTime } from '../watch/pollInterval';
import { SharedReads } from '../watch/sharedReads';
import { addLines, describeChange, findQuorumLoss, isSameEvent, subjectOf, type Line } from './lines';
import { findTrueCondition, readMoment, type Moment, type TimelineState, type Watched } from './moments';
import { toScene, type NodeInScene, type Scene } from './scene';
import { compareScenes, type Change } from './changes';
import type { QuorumRecord, QuorumFiles } from './quorumFiles';

const TICK_MS = 5_000;
/** After a longer tick the computer was asleep. */
const MAX_TICK_MS = 60_000;
/** How often the cluster is checked for a node's power before an operation goes on without its line. */
const MAX_REFRESHES = 3;
const PAUSED: Watched = { since: Infinity, quorumSince: Infinity };

/** Writes the timeline of one cluster until it is disposed. */
export class Recorder implements Disposable {
  readonly #end = new AbortController();
  readonly #subscription: Disposable;
  /** Changes during a comparison are compared after it. */
  readonly #comparisons = new SharedReads();
  readonly #startedAt = realTime.now();
  #record: QuorumRecord | undefined;
  /** Lines of other editors about events that this one has not noticed yet. */
  #foreign: readonly Line[] = [];
  #isLoaded = false;
  #watched = PAUSED;

  constructor(
    private readonly parts: OperatorParts,
    private readonly files: QuorumFiles,
    private readonly clusterId: string,
  ) {
    this.#subscription = parts.deps.observer.onDidChange(() => void this.#follow());
    void this.#follow();
    void this.#noticeSleep();
  }

  get record(): QuorumRecord | undefined {
    return this.#record;
  }

  /** Resolves when the timeline knows that the node is off, or on. Polls alone would miss a state that lasts only seconds. */
  async notePower(nodeName: string, isOff: boolean, signal: AbortSignal): Promise<void> {
    await new Promise<void>((resolve) => {
      const end = (): void => {
        signal.removeEventListener('abort', end);
        resolve();
      };
      signal.addEventListener('abort', end);
      if (signal.aborted) end();
      else this.#learnPower(nodeName, isOff, signal).then(end, end);
    });
  }

  async #learnPower(nodeName: string, isOff: boolean, signal: AbortSignal): Promise<void> {
    const isKnown = (): boolean => {
      const node = this.#record?.scene.nodes[nodeName];
      return node === undefined ? this.#record !== undefined : (node.condition === 'off') === isOff;
    };
    if (!isKnown()) await this.#follow();
    for (let refreshes = 0; refreshes < MAX_REFRESHES && !isKnown() && !signal.aborted; refreshes++) {
      await this.parts.deps.observer.refresh(this.clusterId);
      await this.#follow();
    }
  }

  dispose(): void {
    this.#end.abort();
    this.#subscription.dispose();
  }

  async #noticeSleep(): Promise<void> {
    while (!this.#end.signal.aborted) {
      const before = realTime.now();
      await realTime.sleep(TICK_MS, this.#end.signal);
      // Answers that change nothing are not announced, but they end a pause.
      if (this.#watched === PAUSED) void this.#follow();
      if (realTime.now() - before <= MAX_TICK_MS) continue;
      this.#watched = PAUSED;
      await this.parts.deps.observer.refresh(this.clusterId);
      this.#watched = PAUSED; // A comparison may have ended the pause with the state from before the sleep.
      void this.#follow();
    }
  }

  /** Never rejects. */
  #follow(): Promise<void> {
    this.#comparisons.expire();
    return this.#comparisons
      .run('', () => this.#compare())
      .catch((error: unknown) => {
        if (!this.#end.signal.aborted)
          this.parts.deps.log.debug(`${this.clusterId}: the timeline could not be continued: ${String(error)}`);
      });
  }

  /** Compares the cluster with the last lines. */
  async #compare(): Promise<void> {
    const { parts, files, clusterId } = this;
    this.#end.signal.throwIfAborted();
    if (!this.#isLoaded) {
      await files.keepOnly(await parts.clusterStore.folder.ids());
      this.#record = await files.read(clusterId);
      this.#isLoaded = true;
      parts.changed();
    }
    const before = this.#record;
    const cluster = parts.snapshotOf(clusterId);
    if (cluster.state === 'unknown') this.#watched = PAUSED;
    const watched = this.#watched;
    const after = toScene(cluster, before?.scene);
    if (after === undefined || cluster.state === 'unknown') return;
    // Another window may have written lines that are newer than what this one has last seen.
    const isOld = cluster.nodes.some(({ state, seenAt = Infinity }) => state === 'ready' && seenAt < this.#startedAt);
    if (isOld && before !== undefined) return;
    if (watched !== PAUSED && JSON.stringify(after) === JSON.stringify(before?.scene)) return;
    const run = await parts.runner.open(clusterId, this.#end.signal);
    const comparedAt = await readExactTime(run.provider.clock, run.signal);
    const changes = before === undefined ? [] : compareScenes(before.scene, after);
    const { quorumAt, ...described } =
      before === undefined
        ? { scene: after, lines: [], quorumAt: undefined }
        : await describeChanges(run, { before: { ...before, lines: [] }, after, changes, watched });
    const stored = await files.read(clusterId);
    if (this.#end.signal.aborted) return;
    if (watched === PAUSED) this.#watched = { since: comparedAt, quorumSince: comparedAt };
    else if (quorumAt !== undefined) this.#watched = { ...this.#watched, quorumSince: quorumAt };
    this.#record = { ...described, lines: this.#merge(stored?.lines ?? [], described.lines), comparedAt };
    await files.write(clusterId, this.#record);
    parts.changed();
  }

  /** Continues the lines of the file, to which other editors write too. An event that several of them notice is told once. */
  #merge(stored: readonly Line[], noticed: readonly Line[]): Line[] {
    const own = this.#record?.lines ?? [];
    const lines = lastId(stored) < lastId(own) ? own : stored;
    const foreign = new Set([...this.#foreign, ...lines.filter(({ id }) => id > lastId(own))]);
    const added = noticed.flatMap((line) => {
      const twin = [...foreign].find((other) => isSameEvent(line, other));
      return twin !== undefined && foreign.delete(twin) ? [] : { ...line, id: lastId(lines) + line.id };
    });
    this.#foreign = lines.filter(({ id }) => [...foreign].some((other) => other.id === id));
    return addLines(lines, added);
  }
}

const lastId = (lines: readonly Line[]): number => Math.max(0, ...lines.map(({ id }) => id));

type Dated = readonly [Change, Moment];

interface Comparison {
  readonly before: QuorumRecord;
  readonly after: Scene;
  readonly changes: readonly Change[];
  readonly watched: Watched;
}

interface Described extends Pick<QuorumRecord, 'scene' | 'lines'> {
  /** The moment of the line about quorum, if there is a new one. */
  readonly quorumAt: number | undefined;
}

/** Reads the moments of all changes and writes their lines. */
export async function describeChanges(
  run: PlatformRun,
  { before, after, changes, watched }: Comparison,
): Promise<Described> {
  const state = { scene: after, comparedAt: before.comparedAt };
  const dated = await Promise.all(
    changes.map(async (change): Promise<Dated> => {
      const condition = await findTrueCondition(run, change, after).catch(() => undefined);
      const actual = condition === undefined || change.kind !== 'node' ? change : { ...change, to: condition };
      return [actual, await readMoment(run, actual, state, watched)];
    }),
  );
  const scene = withoutLossesBefore(watched.since, withLosses(after, dated));
  const unseen = await readUnseenLosses(run, changes, state, watched);
  const known = withoutLossesBefore(watched.since, withLosses(scene, unseen));
  const words = { consensus: run.platform.consensus, machine: machineWord(run.journal.data.spec) };
  const firstId = lastId(before.lines) + 1;
  const lines = dated.map(([change, noticed], i): Line => {
    const loss = change.kind === 'quorum' && !change.isHeld ? findQuorumLoss(scene) : undefined;
    const moment = loss !== undefined && loss.at >= watched.quorumSince ? loss : noticed;
    return {
      id: firstId + i,
      ...moment,
      subject: subjectOf(change),
      text: describeChange(change, moment, known, words),
    };
  });
  const quorumAt = lines[changes.findIndex(({ kind }) => kind === 'quorum')]?.at;
  return { scene, lines: addLines(before.lines, lines), quorumAt };
}

/** A move can be seen while the check of the unit's old node still waits for an answer. The provider knows if that node is off. */
async function readUnseenLosses(
  run: PlatformRun,
  changes: readonly Change[],
  state: TimelineState,
  watched: Watched,
): Promise<Dated[]> {
  const left = new Set(changes.flatMap((change) => (change.kind === 'unit' ? change.from : [])));
  const losses = [...left]
    .filter((node) => state.scene.nodes[node]?.condition === 'up')
    .map(async (node): Promise<Dated> => {
      const loss: Change = { kind: 'node', node, from: 'up', to: 'off' };
      return [loss, await readMoment(run, loss, state, watched)];
    });
  return (await Promise.all(losses)).filter(([, { isExact }]) => isExact);
}

/** A node that was lost before the recorder watched may have been back in between. */
function withoutLossesBefore(since: number, scene: Scene): Scene {
  const forget = (node: NodeInScene): NodeInScene =>
    (node.lostAt ?? since) >= since ? node : without(without(node, 'lostAt'), 'isLossExact');
  return {
    ...scene,
    nodes: Object.fromEntries(Object.entries(scene.nodes).map(([name, node]) => [name, forget(node)])),
  };
}

/** Notes since when nodes no longer vote. */
function withLosses(scene: Scene, dated: readonly Dated[]): Scene {
  const nodes = { ...scene.nodes };
  for (const [change, { at, isExact }] of dated) {
    const node = change.kind === 'node' ? nodes[change.node] : undefined;
    if (change.kind !== 'node' || node === undefined) continue;
    const condition = node.condition === 'silent' && change.to === 'off' ? 'off' : node.condition;
    nodes[change.node] = { ...node, condition, ...(change.from === 'up' ? { lostAt: at, isLossExact: isExact } : {}) };
  }
  return { ...scene, nodes };
}
