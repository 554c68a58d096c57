/** The tags that tell whose snapshot it is. */
import { createHash } from 'node:crypto';
import type { State } from '../cluster/state';

/** Clusters may share a repository. `cluster` is shown to the user, and `tag` is unique even among clusters of one name. */
export interface Author {
  readonly cluster: string;
  readonly tag: string;
}

export const authorOf = (state: State, cluster: string): Author => ({
  cluster,
  tag: createHash('sha256').update(`${cluster} ${state.cluster?.secret}`).digest('hex').slice(0, 16),
});

/**
 * Tells a database from a destroyed one of the same name, whose backups must stay. A database that an agent of version 2 has added
 * has none, like the snapshots which that agent took, so its old and new snapshots expire together.
 */
export function lifetimeOf({ databases }: State, app: string): string | undefined {
  const record = databases?.find((each) => each.app === app);
  return record === undefined ? 'unrecorded' : record.lifetime;
}
