import pLimit from 'p-limit';
import * as v from 'valibot';
import { ClusterFiles } from '../steps/clusterFiles';
import type { Log } from '../ports/host';
import type { UnitWatch } from '../ports/units';
import { cachedObservation, type Observation } from './observation';

const VERSION = 2;
const { machines: droplets, ...others } = cachedObservation.entries;
/** Released versions read these files too, and know the machines as `droplets`. */
const file = v.object({ version: v.literal(VERSION), seen: v.object({ droplets, ...others }) });

/** Stores the last known state of each cluster, so that a new window can show it at once. The files can be deleted safely. */
export class Cache {
  readonly #files: ClusterFiles<v.InferOutput<typeof file>>;
  /** One change at a time, so that a write does not follow the removal. */
  readonly #queue = pLimit(1);

  constructor(
    folder: string,
    private readonly log: Log,
  ) {
    this.#files = new ClusterFiles(folder, file, { isDurable: false, hasStoredNames: true }, '.seen.json');
  }

  async load(clusterId: string, { schema }: Pick<UnitWatch, 'schema'>): Promise<Observation | undefined> {
    const stored = await this.#files.read(clusterId);
    if (stored === undefined) return undefined;
    const { units, droplets: machines, ...rest } = stored.seen;
    const seen = { machines, ...rest };
    if (units === undefined) return { ...seen, isRemembered: true };
    const parsed = v.safeParse(schema, units);
    return parsed.success ? { ...seen, units: parsed.output, isRemembered: true } : undefined;
  }

  save(
    clusterId: string,
    { machines, units, ...rest }: Observation,
    watch: Pick<UnitWatch, 'toStored'>,
  ): Promise<void> {
    const seen = { droplets: machines, ...rest, ...(units && { units: watch.toStored?.(units) ?? units }) };
    return this.#enqueue(() => this.#files.write(clusterId, { version: VERSION, seen }));
  }

  remove(clusterId: string): Promise<void> {
    return this.#enqueue(() => this.#files.remove(clusterId));
  }

  #enqueue(change: () => Promise<void>): Promise<void> {
    const report = (error: unknown): void => this.log.debug(`Can't change the cached state: ${String(error)}`);
    return this.#queue(change).catch(report);
  }
}
