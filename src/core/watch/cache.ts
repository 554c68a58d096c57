import { mkdir, readFile, rm } from 'node:fs/promises';
import path from 'node:path';
import * as v from 'valibot';
import { hasCode } from '../model/errors';
import { writeFileAtomically } from '../plan/atomicFile';
import type { Log } from '../ports/log';
import { cachedObservation, type Observation } from './observation';
import type { UnitWatch } from '../ports/unitWatch';

/** Stores the last known state of each cluster, so that a new window can show it at once. The files can be deleted safely. */
export interface Cache {
  load(clusterId: string, platform: Pick<UnitWatch, 'schema'>): Promise<Observation | undefined>;
  save(clusterId: string, seen: Observation): Promise<void>;
  remove(clusterId: string): Promise<void>;
}

const VERSION = 2;
const file = v.object({ version: v.literal(VERSION), seen: cachedObservation });

export function createCache(folder: string, log: Log): Cache {
  // Ids that are not safe as a file name get no file.
  const pathOf = (id: string): string | undefined =>
    /^[A-Za-z0-9_-]{1,100}$/.test(id) ? path.join(folder, `${id}.seen.json`) : undefined;
  // One operation at a time, so that a write does not follow the removal.
  let queue = Promise.resolve();
  const enqueue = (what: string, run: () => Promise<void>): Promise<void> => {
    queue = queue.then(run).catch((error: unknown) => {
      log.debug(`The cached state could not be ${what}: ${String(error)}`);
    });
    return queue;
  };
  return {
    async load(clusterId, { schema }) {
      const target = pathOf(clusterId);
      if (target === undefined) {
        return undefined;
      }
      try {
        const { units, ...seen } = v.parse(file, JSON.parse(await readFile(target, 'utf8'))).seen;
        return { ...seen, ...(units === undefined ? {} : { units: v.parse(schema, units) }), isRemembered: true };
      } catch (error) {
        if (!hasCode(error, 'ENOENT')) {
          log.debug(`Can't read the cached state of ${clusterId}: ${String(error)}`);
        }
        return undefined;
      }
    },
    async save(clusterId, seen) {
      const target = pathOf(clusterId);
      if (target !== undefined) {
        await enqueue('written', async () => {
          await mkdir(folder, { recursive: true });
          await writeFileAtomically(target, JSON.stringify({ version: VERSION, seen }), { isDurable: false });
        });
      }
    },
    async remove(clusterId) {
      const target = pathOf(clusterId);
      if (target !== undefined) {
        await enqueue('removed', () => rm(target, { force: true }));
      }
    },
  };
}
