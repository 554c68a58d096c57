import { isDeepStrictEqual } from 'node:util';
import * as v from 'valibot';
import { readDocker, callDocker, Version } from '../docker/api';

export const FIRST_SETTINGS = {
  // An old task, its failed successor with its log, and the next try.
  Orchestration: { TaskHistoryRetentionLimit: 3 },
  // With the default of 5 s, the processes of a dead node return about 18 s later.
  Dispatcher: { HeartbeatPeriod: 2e9 },
};

/** By default every node keeps 10,000 entries in memory, and the entry of a task holds the whole configuration of its app. */
const SHORT_LOG = { SnapshotInterval: 200, LogEntriesForSlowFollowers: 50 };
const YEAR_NS = 365 * 24 * 3_600 * 1e9;

const Spec = v.looseObject({
  Raft: v.looseObject({ SnapshotInterval: v.number() }),
  CAConfig: v.looseObject({
    NodeCertExpiry: v.optional(v.number(), 0),
    ForceRotate: v.optional(v.number(), 0),
    ExternalCAs: v.optional(v.unknown()),
  }),
});
type Spec = v.InferOutput<typeof Spec>;

const withShortLog = (raft: Spec['Raft']): Spec['Raft'] =>
  raft.SnapshotInterval <= SHORT_LOG.SnapshotInterval ? raft : { ...raft, ...SHORT_LOG };

/**
 * Node certificates last 90 days by default, and only a running swarm renews them. A longer lifetime alone replaces none of them, and the
 * leader does not even use it for new nodes. A rotation of the certificate authority does both, without a restart.
 */
const withLongCertificates = (authority: Spec['CAConfig']): Spec['CAConfig'] =>
  authority.NodeCertExpiry >= YEAR_NS || authority.ExternalCAs !== undefined
    ? authority
    : { ...authority, NodeCertExpiry: 10 * YEAR_NS, ForceRotate: authority.ForceRotate + 1 };

/** Stores the settings that every swarm needs, also one that an earlier version has formed, together with `others`. */
export async function storeSwarmSettings(others: Partial<typeof FIRST_SETTINGS> = {}): Promise<void> {
  const swarm = await readDocker(v.object({ Version, Spec }), '/swarm');
  const { Raft, CAConfig } = swarm.Spec;
  const json = { ...swarm.Spec, ...others, Raft: withShortLog(Raft), CAConfig: withLongCertificates(CAConfig) };
  if (!isDeepStrictEqual(json, swarm.Spec))
    await callDocker('/swarm/update', { query: { version: swarm.Version.Index }, json });
}
