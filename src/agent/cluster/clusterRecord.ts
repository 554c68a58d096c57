/** The record of the cluster itself. */
import * as v from 'valibot';
import { Domain, Networks } from '../../protocol';
import { createRecord, update, newId } from './recordStore';
import { ProductionNotes } from '../../protocol/production';

const Production = v.looseObject({ ...ProductionNotes.entries, dismissed: v.array(v.string()) });
type Production = v.InferOutput<typeof Production>;

/** `secret` lets agents read each other's logs and ask for an invitation. `recoveredAt` grows with each Recover Quorum. */
export const ClusterRecord = v.looseObject({
  kind: v.literal('cluster'),
  secret: v.string(),
  domain: v.optional(Domain),
  recoveredAt: v.optional(v.number()),
  trustedProxies: v.optional(Networks),
  production: v.optional(Production),
});

export const CLUSTER_NAME = 'deis.cluster';

export const createClusterRecord = (): Promise<boolean> =>
  createRecord(CLUSTER_NAME, { kind: 'cluster', secret: newId() });

export const storeClusterDomain = (domain: string): Promise<unknown> =>
  update(CLUSTER_NAME, ClusterRecord, (record) => ({ ...record, domain }));

export const storeTrustedProxies = (trustedProxies: string[]): Promise<unknown> =>
  update(CLUSTER_NAME, ClusterRecord, (record) => ({ ...record, trustedProxies }));

export const updateProduction = (edit: (production: Production) => Production): Promise<unknown> =>
  update(CLUSTER_NAME, ClusterRecord, (record) => ({
    ...record,
    production: edit(record.production ?? { dismissed: [] }),
  }));

/** The clock that gave `at` may be behind that of the last recovery. */
export const storeRecovery = (at: number): Promise<unknown> =>
  update(CLUSTER_NAME, ClusterRecord, (record) => ({
    ...record,
    recoveredAt: Math.max(at, (record.recoveredAt ?? 0) + 1),
  }));
