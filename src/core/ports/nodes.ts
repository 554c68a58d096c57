import type { Journal, JournalNode, NodeChange } from '../model/cluster/journal';
import type { ClusterSnapshot } from '../model/cluster/snapshot';
import type { Run, Step } from './step';
import type { NodeConnection } from './nodeConnection';
import type { Misfit } from '../model/apps/misfits';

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
  /** Sentences for the confirmation, if the node that leaves has data that no other has. */
  readonly warnOfLoss?: (run: Run, name: string) => Promise<string | undefined>;
  steps(change: WantedChange, spec: Journal['spec']): ChangeSteps;
  /** Called if there is a member that the journal lacks. True: it has changed the journal. */
  readonly correctRecords?: (run: Run) => Promise<boolean>;
}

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

/** What Repair Cluster finds: noun phrases such as `swap on deis-2`, for a list. */
export interface Findings {
  /** What Repair Cluster restores. */
  readonly missing: readonly string[];
  /** What it can't check or restore now: each a sentence with the reason. */
  readonly left: readonly string[];
  /** The number of routers, if the last ones are missing: the owner may have removed them on purpose. */
  readonly routersToKeep?: number;
}

/** One thing that Repair Cluster checks. Each part relies on the ones before it. */
export interface Part {
  readonly id: string;
  /** Shown as progress: "Restore the cloud firewall". */
  readonly title: string;
  readonly needsQuorum: boolean;
  /** Reads only. */
  find(run: Run): Promise<Findings>;
  /** Adds what is missing. Resolves when it works. */
  restore(run: Run): Promise<void>;
}

/** What Repair Cluster restores on the platform. */
export interface Repairs {
  readonly parts: readonly Part[];
  /** The parts that need quorum, as in "Can't check …". */
  readonly subject: string;
  /** The program that these parts ask, as in "… does not answer". */
  readonly asks: string;
  /** Makes the present number of routers the wanted one. Absent: the user can't choose a number. */
  readonly keepRouters?: Step;
}

/** The platform's part of Update Nodes. Core counts the votes and reboots. */
export interface NodeUpdates {
  /** The apps on the nodes in scope that would not fit after the update. It installs nothing. */
  findMisfits(run: Run): Promise<Misfit[]>;
  /** Makes the nodes in scope able to drain. */
  prepare(run: Run): Promise<void>;
  /**
   * Runs `work` while the node has no processes and no other node is being updated. The node takes processes again afterwards, also if
   * this computer is gone. `ensureDrained` resolves when that still holds.
   */
  whileDrained(run: Run, name: string, work: (ensureDrained: () => Promise<void>) => Promise<void>): Promise<void>;
  /** Updates the node's packages and the platform's own programs. */
  install(run: Run, name: string): Promise<void>;
  /** After the reboot: resolves when the node can run every app. */
  waitUntilServing(run: Run, name: string): Promise<void>;
}

/** `problem`: the cluster has a token, but can't move the address with it. */
export interface MoverState {
  readonly hasToken: boolean;
  readonly problem?: string | undefined;
}

/** A platform whose nodes can move the cluster's reserved IP themselves. */
export interface ReservedIpMover {
  /** Replaces an earlier token. Rejects if the nodes can't use it. */
  give(run: Run, access: { readonly token: string; readonly apiUrl: string }): Promise<void>;
  withdraw(run: Run): Promise<void>;
  /** Rejects unless a node answers that reaches most others. */
  read(run: Run): Promise<MoverState>;
}
