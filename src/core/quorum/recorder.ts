import { machineWord } from '../model/providers';
import type { OperatorParts } from '../operations/operatorParts';
import type { Disposable } from '../ports/host';
import type { PlatformRun } from '../ports/platform';
import { SharedReads } from '../watch/sharedReads';
import { addLines, describeChange, findQuorumLoss, type Line } from './lines';
import { findTrueCondition, readMoment, type Moment, type TimelineState } from './moments';
import { toScene, type Scene } from './scene';
import { compareScenes, type Change } from './changes';
import type { QuorumRecord, QuorumFiles } from './quorumFiles';

/** Writes the timeline of one cluster until it is disposed. */
export class Recorder implements Disposable {
  readonly #end = new AbortController();
  readonly #subscription: Disposable;
  /** Changes during a comparison are compared after it. */
  readonly #comparisons = new SharedReads();
  #record: QuorumRecord | undefined;
  #isLoaded = false;

  constructor(
    private readonly parts: OperatorParts,
    private readonly files: QuorumFiles,
    private readonly clusterId: string,
  ) {
    this.#subscription = parts.deps.observer.onDidChange(() => this.#follow());
    this.#follow();
  }

  get record(): QuorumRecord | undefined {
    return this.#record;
  }

  dispose(): void {
    this.#end.abort();
    this.#subscription.dispose();
  }

  #follow(): void {
    this.#comparisons.expire();
    this.#comparisons
      .run('', () => this.#compare())
      .catch((error: unknown) => {
        if (!this.#end.signal.aborted)
          this.parts.deps.log.debug(`${this.clusterId}: the timeline could not be continued: ${String(error)}`);
      });
  }

  /** Compares the cluster with the last lines. */
  async #compare(): Promise<void> {
    const { parts, files, clusterId } = this;
    if (!this.#isLoaded) {
      await files.keepOnly(await parts.clusterStore.folder.ids());
      this.#record = await files.read(clusterId);
      this.#isLoaded = true;
      parts.changed();
    }
    const before = this.#record;
    const after = toScene(parts.snapshotOf(clusterId), before?.scene);
    if (after === undefined || JSON.stringify(after) === JSON.stringify(before?.scene)) return;
    const run = await parts.runner.open(clusterId, this.#end.signal);
    const comparedAt = run.provider.clock.now();
    const changes = before === undefined ? [] : compareScenes(before.scene, after);
    const described =
      before === undefined ? { scene: after, lines: [] } : await describeChanges(run, { before, after, changes });
    if (this.#end.signal.aborted) return;
    this.#record = { ...described, comparedAt };
    await files.write(clusterId, this.#record);
    parts.changed();
  }
}

type Dated = readonly [Change, Moment];

interface Comparison {
  readonly before: QuorumRecord;
  readonly after: Scene;
  readonly changes: readonly Change[];
}

/** Reads the moments of all changes and writes their lines. */
export async function describeChanges(
  run: PlatformRun,
  { before, after, changes }: Comparison,
): Promise<Pick<QuorumRecord, 'scene' | 'lines'>> {
  const state = { scene: after, comparedAt: before.comparedAt };
  const dated = await Promise.all(
    changes.map(async (change): Promise<Dated> => {
      const condition = await findTrueCondition(run, change, after).catch(() => undefined);
      const actual = condition === undefined || change.kind !== 'node' ? change : { ...change, to: condition };
      return [actual, await readMoment(run, actual, state)];
    }),
  );
  const scene = withLosses(after, dated);
  const known = withLosses(scene, await readUnseenLosses(run, changes, state));
  const words = { consensus: run.platform.consensus, machine: machineWord(run.journal.data.spec) };
  const firstId = Math.max(0, ...before.lines.map(({ id }) => id)) + 1;
  const lines = dated.map(([change, noticed], i): Line => {
    const moment = (change.kind === 'quorum' && !change.isHeld ? findQuorumLoss(scene) : undefined) ?? noticed;
    return { id: firstId + i, ...moment, text: describeChange(change, moment, known, words) };
  });
  return { scene, lines: addLines(before.lines, lines) };
}

/** A move can be seen while the check of the unit's old node still waits for an answer. The provider knows if that node is off. */
async function readUnseenLosses(run: PlatformRun, changes: readonly Change[], state: TimelineState): Promise<Dated[]> {
  const left = new Set(changes.flatMap((change) => (change.kind === 'unit' ? change.from : [])));
  const losses = [...left]
    .filter((node) => state.scene.nodes[node]?.condition === 'up')
    .map(async (node): Promise<Dated> => {
      const loss: Change = { kind: 'node', node, from: 'up', to: 'off' };
      return [loss, await readMoment(run, loss, state)];
    });
  return (await Promise.all(losses)).filter(([, { isExact }]) => isExact);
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
