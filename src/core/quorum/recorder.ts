import type { ClusterSnapshot } from '../model/snapshot';
import { compareScenes, type Change } from './changes';
import { addLines, describeChange, findQuorumLoss, type Line } from './lines';
import { findTrueCondition, readMoment, type Moment } from './moments';
import type { QuorumRecord } from './quorumFiles';
import { toScene, type Scene } from './scene';
import type { PlatformRun } from '../ports/platform';
import { machineWord } from '../model/cluster';

export interface RecorderDeps {
  /** Undefined if the cluster no longer exists. */
  snapshot(): ClusterSnapshot | undefined;
  open(): Promise<PlatformRun>;
  load(): Promise<QuorumRecord | undefined>;
  save(record: QuorumRecord): Promise<void>;
  onDidChange(): void;
  readonly signal: AbortSignal;
}

/** Writes the timeline of one cluster. */
export class Recorder {
  #record: QuorumRecord | undefined;
  #isLoaded = false;
  #hasChanged = false;
  #running: Promise<void> | undefined;

  constructor(private readonly deps: RecorderDeps) {}

  get record(): QuorumRecord | undefined {
    return this.#record;
  }

  /** Compares the cluster with the last lines. Called after each change; changes during a comparison are compared after it. */
  follow(): Promise<void> {
    this.#hasChanged = true;
    this.#running ??= this.#run().finally(() => (this.#running = undefined));
    return this.#running;
  }

  async #run(): Promise<void> {
    if (!this.#isLoaded) {
      this.#record = await this.deps.load();
      this.#isLoaded = true;
      this.deps.onDidChange();
    }
    while (this.#hasChanged && !this.deps.signal.aborted) {
      this.#hasChanged = false;
      await this.#compare();
    }
  }

  async #compare(): Promise<void> {
    const snapshot = this.deps.snapshot();
    const before = this.#record;
    const after = snapshot && toScene(snapshot, before?.scene);
    if (after === undefined || JSON.stringify(after) === JSON.stringify(before?.scene)) return;
    const run = await this.deps.open();
    const comparedAt = run.provider.clock.now();
    const changes = before === undefined ? [] : compareScenes(before.scene, after);
    const described =
      before === undefined ? { scene: after, lines: [] } : await describeChanges(run, { before, after, changes });
    if (this.deps.signal.aborted) return;
    this.#record = { ...described, comparedAt };
    await this.deps.save(this.#record);
    this.deps.onDidChange();
  }
}

interface Comparison {
  readonly before: QuorumRecord;
  readonly after: Scene;
  readonly changes: readonly Change[];
}

/** Reads the moments of all changes and writes their lines. */
async function describeChanges(
  run: PlatformRun,
  { before, after, changes }: Comparison,
): Promise<Pick<QuorumRecord, 'scene' | 'lines'>> {
  const state = { scene: after, comparedAt: before.comparedAt };
  const dated = await Promise.all(
    changes.map(async (change): Promise<readonly [Change, Moment]> => {
      const condition = await findTrueCondition(run, change, after).catch(() => undefined);
      const actual = condition === undefined || change.kind !== 'node' ? change : { ...change, to: condition };
      return [actual, await readMoment(run, actual, state)];
    }),
  );
  const scene = withLosses(after, dated);
  const words = { consensus: run.platform.consensus, machine: machineWord(run.journal.data.spec) };
  const firstId = Math.max(0, ...before.lines.map(({ id }) => id)) + 1;
  const lines = dated.map(([change, noticed], i): Line => {
    const moment = (change.kind === 'quorum' && !change.isHeld ? findQuorumLoss(scene) : undefined) ?? noticed;
    return { id: firstId + i, ...moment, text: describeChange(change, moment, scene, words) };
  });
  return { scene, lines: addLines(before.lines, lines) };
}

/** Notes since when nodes no longer vote. */
function withLosses(scene: Scene, dated: readonly (readonly [Change, Moment])[]): Scene {
  const nodes = { ...scene.nodes };
  for (const [change, { at, isExact }] of dated) {
    const node = change.kind === 'node' ? nodes[change.node] : undefined;
    if (change.kind !== 'node' || node === undefined) continue;
    const condition = node.condition === 'silent' && change.to === 'off' ? 'off' : node.condition;
    nodes[change.node] = { ...node, condition, ...(change.from === 'up' ? { lostAt: at, isLossExact: isExact } : {}) };
  }
  return { ...scene, nodes };
}
