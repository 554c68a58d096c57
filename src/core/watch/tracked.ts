import type { Owner } from '../provision/owner';
import type { ClusterNode, ClusterSpec } from '../model/cluster/cluster';
import type { ClusterSnapshot, StepSnapshot } from '../model/cluster/snapshot';
import type { Disposable } from '../ports/host';
import type { NodeConnection } from '../ports/nodeConnection';
import type { Platform } from '../ports/platform';
import type { Journal } from '../model/cluster/journal';

/** The data of a cluster from its journal. Passed to `track` after each change. */
export interface TrackedCluster {
  readonly id: string;
  readonly name: string;
  readonly spec: ClusterSpec;
  readonly platform: Platform;
  readonly nodes: readonly ClusterNode[];
  readonly steps: readonly StepSnapshot[];
  /** The setup or destroy that is running in any window. */
  readonly activity?: 'creating' | 'destroying';
  /** True while any window runs an operation on it. */
  readonly isBusy?: boolean;
  readonly domain?: string;
  /** Milliseconds since the epoch. */
  readonly createdAt: number;
  readonly problem?: string;
  /** For the platform, which may have recorded something there. Absent if it is damaged. */
  readonly journal?: Readonly<Journal>;
  /** The owner of the machines. With another team's token they are not visible. Absent: not checked. */
  readonly owner?: Owner;
  connect(nodeName: string, signal?: AbortSignal): Promise<NodeConnection>;
}

/** The observed state of all clusters. */
export interface Observer extends Disposable {
  track(cluster: TrackedCluster): void;
  /** Forgets the cluster and what was last seen of it. */
  untrack(id: string): void;
  /** Newest cluster first. */
  snapshots(): readonly ClusterSnapshot[];
  /** Called only for changes that a user can see. */
  onDidChange(listener: () => void): Disposable;
  /** Polls until the last handle is disposed. */
  watch(): Disposable;
  /** Checks everything now. Resolves when all reachable nodes have answered calls made from now on, after five seconds at most. */
  refresh(clusterId?: string): Promise<void>;
}
