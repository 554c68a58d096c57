import type { AppRecord } from '../cluster/appRecord';
import { LABEL, type ListedContainer } from '../docker/containers';
import { SECOND } from '../system/timing';

/**
 * A destroyed app's processes take a while to stop, and a new app may have its name by then. The release decides first, because the clocks
 * of two nodes may differ. Jobs have none in their labels, and a release that has failed is not in the record.
 */
export function belongsTo(
  { releases, change, createdAt = 0 }: AppRecord,
  { Labels, Created }: ListedContainer,
): boolean {
  const [release] = Labels[LABEL.generation]?.split('-') ?? [];
  const ids = [...releases, ...(change === undefined ? [] : [change])].map(({ id }) => id);
  return ids.includes(release ?? '') || Created >= Math.floor(createdAt / SECOND);
}
