import path from 'node:path';
import * as v from 'valibot';
import { machineWord } from '../model/providers';
import { MEMBER_DOWN } from '../model/snapshot';
import type { OperatorParts } from '../operations/operatorParts';
import type { Disposable } from '../ports/host';
import type { PlatformRun } from '../ports/platform';
import { ClusterFiles } from '../steps/clusterFiles';
import { SharedReads } from '../watch/sharedReads';
import { addLines, describeChange, findQuorumLoss, MAX_LINES, type Line } from './lines';
import { findTrueCondition, readMoment, type Moment, type TimelineState } from './moments';
import { compareScenes, toScene, type Change, type Scene } from './scene';

/** The timeline of a cluster, as it continues after a reload of the window. */
export interface QuorumRecord extends TimelineState {
  readonly lines: readonly Line[];
}

const node = v.object({
  instanceId: v.number(),
  condition: v.picklist(['up', 'booting', 'off', 'silent', 'cutOff', MEMBER_DOWN]),
  lostAt: v.exactOptional(v.number()),
  isLossExact: v.exactOptional(v.boolean()),
  isNew: v.exactOptional(v.picklist(['replaced', 'added'])),
});
const schema = v.object({
  version: v.literal(1),
  comparedAt: v.number(),
  scene: v.object({
    members: v.number(),
    nodes: v.record(v.string(), node),
    former: v.exactOptional(v.array(v.string())),
    leader: v.exactOptional(v.string()),
    isHeld: v.boolean(),
    heldAt: v.exactOptional(v.number()),
    units: v.record(v.string(), v.object({ unit: v.string(), node: v.string() })),
  }),
  lines: v.pipe(
    v.array(v.object({ id: v.number(), at: v.number(), isExact: v.boolean(), text: v.string() })),
    v.maxLength(MAX_LINES),
  ),
});

/** `quorum/<cluster>.json`. The files can be deleted safely. */
export class QuorumFiles extends ClusterFiles<QuorumRecord> {
  constructor(storageFolder: string) {
    super(path.join(storageFolder, 'quorum'), schema, { isDurable: false, hasStoredNames: true });
  }

  /** Removes the records of clusters that no longer exist. */
  async keepOnly(clusterIds: readonly string[]): Promise<void> {
    const old = (await this.clusterIds()).filter((id) => !clusterIds.includes(id));
    await Promise.all(old.map((id) => this.remove(id)));
  }
}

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
