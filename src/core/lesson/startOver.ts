import { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import * as v from 'valibot';
import type { OperatorParts } from '../operations/operatorParts';
import type { ClusterSpec } from '../model/cluster/cluster';
import { invalidInput } from '../model/errors';
import { journalSchema } from '../model/cluster/journal';
import type { OperationContext } from '../model/cluster/requests';
import type { ClusterSnapshot } from '../model/cluster/snapshot';
import { type ProviderName, isDisposable, machineWord } from '../model/machines/providers';
import { removeFile, writeFileAtomically } from '../steps/atomicFile';

/** Destroying the old cluster takes about this fraction of the time. */
const DESTROY_SHARE = 0.1;

const schema = v.object({
  version: v.literal(1),
  spec: journalSchema.entries.spec,
  /** Ids of the other practice clusters at that time. */
  others: v.optional(v.array(v.string()), []),
  /** Id of the cluster that is replaced. Absent: there was none. */
  replaced: v.optional(v.string()),
});
const fileSchema = v.pipe(v.string(), v.parseJson(), schema);

/** The operations that Start Over combines. */
export interface StartOverParts extends OperatorParts {
  create(spec: ClusterSpec, context: OperationContext): Promise<ClusterSnapshot>;
  destroy(clusterId: string, context: OperationContext): Promise<void>;
  endFaults(provider: ProviderName): Promise<void>;
}

/**
 * Replaces a practice cluster with a new one. Between the two there is no journal, so a file keeps the specification: after an
 * interruption, the next call creates the cluster.
 */
export class StartOver {
  readonly #file: string;
  #running = 0;

  constructor(private readonly parts: StartOverParts) {
    this.#file = path.join(parts.deps.storageFolder, 'start-over.json');
  }

  get isRunning(): boolean {
    return this.#running > 0;
  }

  /**
   * Whether a Start Over, of this or another window, replaces the cluster. Not async, because the steps of the guide are counted
   * at the moment when the cluster disappears.
   */
  isReplacing(clusterId: string): boolean {
    try {
      return v.parse(fileSchema, readFileSync(this.#file, 'utf8')).replaced === clusterId;
    } catch {
      return false; // No Start Over is running.
    }
  }

  /** Undefined if there is none, and if a practice cluster was created meanwhile: the next Start Over replaces that one. */
  async unfinished(): Promise<ClusterSpec | undefined> {
    let text: string;
    try {
      text = await readFile(this.#file, 'utf8');
    } catch {
      return undefined; // No Start Over was interrupted.
    }
    const result = v.safeParse(fileSchema, text);
    if (result.success && this.#practiceIds().every((id) => result.output.others.includes(id))) {
      return result.output.spec;
    }
    await removeFile(this.#file);
    return undefined;
  }

  async run(from: string | ClusterSpec, context: OperationContext): Promise<ClusterSnapshot> {
    const spec = typeof from === 'string' ? (await this.parts.clusterStore.open(from)).data.spec : from;
    if (!isDisposable(spec)) {
      throw invalidInput(
        `Start Over only replaces practice clusters. For real ${machineWord(spec)}s, run Destroy Cluster and then Create Cheap Cluster.`,
      );
    }
    this.#running += 1;
    try {
      context.report('Ending the simulated failures', 0);
      await this.parts.endFaults(spec.provider);
      const others = this.#practiceIds().filter((id) => id !== from);
      const replaced = typeof from === 'string' ? from : undefined;
      await writeFileAtomically(this.#file, JSON.stringify({ version: 1, spec, others, replaced }));
      if (typeof from === 'string') await this.parts.destroy(from, part(context, 0, DESTROY_SHARE));
      return await this.parts.create(spec, part(context, DESTROY_SHARE, 1));
    } finally {
      this.#running -= 1;
      // Removes the file once there is a new cluster. That has a journal, from which its setup can be resumed.
      await this.unfinished();
    }
  }

  #practiceIds(): string[] {
    return this.parts.clusterStore.all().flatMap(({ id, spec }) => (isDisposable(spec) ? [id] : []));
  }
}

/** Reports the progress of an operation as a part of a longer one. */
const part = (context: OperationContext, from: number, to: number): OperationContext => ({
  ...context,
  report: (step, fraction, progress) =>
    context.report(step, fraction === undefined ? undefined : from + fraction * (to - from), progress),
});
