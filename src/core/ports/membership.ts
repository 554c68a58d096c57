import type { Journal, JournalNode, NodeChange } from '../model/journal';
import type { ClusterSnapshot } from '../model/snapshot';
import type { Run, Step } from './step';

export type WantedChange = Pick<NodeChange, 'verb' | 'node'>;

/** The members before a change of one node. `members` counts all configured ones, including dead ones. */
export interface ChangeVotes {
  readonly members: number;
  /** Members that answer and have quorum, including the node itself. */
  readonly up: number;
  readonly isNodeMember: boolean;
  readonly isNodeUp: boolean;
}

/** The platform's part of Replace, Add and Remove Node, in this order. Core deletes and makes the machines. */
export interface ChangeSteps {
  /** Before the old machine is deleted. Not for Add Node. */
  readonly leave: readonly Step[];
  /** When the old machine is gone and before the new one is made. */
  readonly between?: readonly Step[];
  /** When the new machine takes logins. Not for Remove Node. */
  readonly join: readonly Step[];
  /** When the DNS records have followed. */
  readonly settle?: readonly Step[];
}

/** How nodes join and leave a cluster that runs. */
export interface Membership {
  /** Why Remove Node stops at the smallest size: "… needs 3 nodes". */
  readonly minimumRule: string;
  /** Asks every member. */
  countVotes(run: Run, node: Pick<JournalNode, 'name' | 'privateAddress'>): Promise<ChangeVotes>;
  /** What the user is told before a change. Absent: the votes are counted, and no router is lost. */
  forecast?(
    run: Run,
    change: WantedChange,
    cluster: ClusterSnapshot,
  ): Promise<{ readonly votes: ChangeVotes; readonly routersLost: number }>;
  /** The last check before a change begins. Resolves with what the journal must keep, because it can't be told later. */
  check?(
    run: Run,
    change: WantedChange,
    node: JournalNode,
  ): Promise<{ memberId?: string | undefined; maxRouters?: number | undefined }>;
  steps(change: WantedChange, spec: Journal['spec']): ChangeSteps;
  /** Called if there is a member that the journal lacks. True: it has changed the journal. */
  readonly correctRecords?: (run: Run) => Promise<boolean>;
}
