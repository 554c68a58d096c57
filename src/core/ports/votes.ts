import type { ClusterSpec } from '../model/cluster';
import type { Member } from '../model/members';
import type { NodeConnection } from './nodeConnection';

export interface Role {
  readonly memberId: string;
  /** The member that this one follows, or itself. A member that hangs or has lost quorum may still name one. */
  readonly leaderId?: string;
  /** Since when it follows that leader, by the node's clock, in milliseconds since the epoch. */
  readonly leaderSince?: number;
  /** True if it knows that it reaches too few members for an election. */
  readonly isCutOff?: boolean;
}

/** The members that decide by majority. Each call asks one node, and rejects if its member is down. */
export interface Votes {
  /** Whether the node's member reaches the majority. False during an election. */
  hasQuorum(node: NodeConnection, signal?: AbortSignal): Promise<boolean>;
  /** Answers at once, also without quorum. */
  readRole(node: NodeConnection, signal?: AbortSignal): Promise<Role>;
  /** Includes dead members. Without quorum the list may be outdated. */
  listMembers(node: NodeConnection, signal?: AbortSignal): Promise<Member[]>;
  /** How long the members may be without a leader although enough of them are up. */
  electionMs(spec: ClusterSpec): number;
}
