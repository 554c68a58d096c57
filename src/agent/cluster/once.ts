import type * as v from 'valibot';
import { update } from './recordStore';

/**
 * Gives a piece of work to at most one node. `take` returns the record with the work marked as taken, or undefined if there is
 * nothing to take. Swarm accepts one write for each version of a record, and none without a quorum, so only one caller gets its
 * record back, even during an election or a network split.
 *
 * If this throws, the write may still have been stored. The caller must not do the work.
 */
export async function claimOnce<T>(
  name: string,
  schema: v.GenericSchema<unknown, T>,
  take: (record: T) => T | undefined,
): Promise<T | undefined> {
  let taken: T | undefined;
  await update(name, schema, (record) => {
    const next = take(record);
    // An unchanged record is not written, so it would prove nothing.
    taken = next === record ? undefined : next;
    return taken ?? record;
  });
  return taken;
}
