import type { AccessKey, Work } from '../model/cluster/access';
import type { NodeConnection } from './nodeConnection';
import type { Run } from './step';

/** The cluster's own copy of the shared fields of the journal: its nodes, and what it owns at its provider. */
export interface Roster {
  /** Grows with each change. Recover Quorum may bring back an earlier one. */
  readonly revision: number;
  readonly text: string;
}

export interface RosterView {
  /** False: no node has quorum, and the rest is what one of them knew last. */
  readonly isCurrent: boolean;
  /** The private addresses of the nodes that vote, including those that are down. */
  readonly members: readonly string[];
  /** Absent until a computer has stored it. */
  readonly roster?: Roster | undefined;
  /** Present while a computer holds the lease. */
  readonly work?: Work | undefined;
  readonly leaseId?: string | undefined;
  readonly keys: readonly AccessKey[];
}

/** Lets several computers manage one cluster. */
export interface RosterStore {
  /** Undefined: the nodes' software is too old for a roster. Rejects if no node answers. */
  read(run: Run): Promise<RosterView | undefined>;
  /** Also renews the lease. Without one, the cluster must be free and the revision must be the next. @throws ClusterError locked */
  store(run: Run, roster: Roster, leaseId?: string): Promise<unknown>;
  /** The lease lets one computer work at a time. @throws ClusterError locked, which says who has it */
  takeLease(run: Run, id: string, work: Work): Promise<RosterView>;
  /** @throws ClusterError locked if another computer has taken it since */
  renewLease(run: Run, id: string): Promise<unknown>;
  endLease(run: Run, id: string): Promise<unknown>;
  /** `by` is the fingerprint of the caller's key. Both resolve with the keys afterwards, before the nodes have followed. */
  addKey(run: Run, key: Pick<AccessKey, 'line' | 'name' | 'kind'> & { by: string }): Promise<readonly AccessKey[]>;
  revokeKey(run: Run, fingerprint: string, by: string): Promise<readonly AccessKey[]>;
  /** The fingerprints of the keys that the node has followed last. */
  readAppliedKeys(node: NodeConnection, signal: AbortSignal): Promise<readonly string[] | undefined>;
}
