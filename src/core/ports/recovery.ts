import type { NodeConnection } from './nodeConnection';
import type { Run, Step } from './step';

/** One node's copy of the cluster's state. */
export interface StateCopy {
  /** The newest copy has the highest. */
  readonly raftIndex: number;
  /** Milliseconds since the epoch. */
  readonly writtenAt?: number;
  /** The node's certificate has expired. Its copy can be recovered, but it will never vote again by itself. */
  readonly isExpired?: boolean;
}

/** What a node that answers has left. `mayReturn`: it has a copy, but the program that reads it is down. */
export type Remains =
  | { readonly is: 'healthy' | 'empty' | 'mayReturn' }
  | {
      readonly is: 'survivor';
      readonly copy: StateCopy;
      /** The private addresses of the members in that copy. */
      readonly members: readonly string[];
    };

/** The platform's part of Recover Quorum. Core chooses the newest copy, and refuses while the lost nodes may return. */
export interface Recovery {
  inspect(run: Run, node: NodeConnection): Promise<Remains>;
  /** Whether the node stores data of the platform, of which any three nodes have the copies. */
  readonly hasStore?: (run: Run, node: NodeConnection) => Promise<boolean>;
  /** Restart the cluster from the node `journal.recovery.newest`, and add the others. */
  readonly steps: readonly Step[];
  /** Sentences on what to check after a recovery, and where discarded state is kept. */
  readonly advice?: string;
}
