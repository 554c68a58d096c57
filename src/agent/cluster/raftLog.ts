import * as v from 'valibot';
import { readDocker, tellDocker, Version } from '../docker/api';

/** By default every node keeps 10,000 entries in memory, and the entry of a task holds the whole configuration of its app. */
const SHORT_LOG = { SnapshotInterval: 200, LogEntriesForSlowFollowers: 50 };

const Swarm = v.object({ Version, Spec: v.looseObject({ Raft: v.looseObject({ SnapshotInterval: v.number() }) }) });

export async function shortenRaftLog(): Promise<void> {
  const {
    Spec,
    Version: { Index },
  } = await readDocker(Swarm, '/swarm');
  if (Spec.Raft.SnapshotInterval <= SHORT_LOG.SnapshotInterval) return;
  await tellDocker('/swarm/update', {
    query: { version: Index },
    json: { ...Spec, Raft: { ...Spec.Raft, ...SHORT_LOG } },
  });
}
