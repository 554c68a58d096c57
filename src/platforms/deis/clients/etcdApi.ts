import type { NodeConnection } from '../../../core/ports/nodeConnection';

export interface EtcdMember {
  readonly id: string;
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
}

export interface EtcdSelf {
  readonly id: string;
  readonly name: string;
  /** The member's own claim. A member that hangs or has lost quorum may still claim it. */
  readonly isLeader: boolean;
  /** The id of the leader that this member follows. */
  readonly leaderId?: string;
  /** Since when it leads or follows that leader, by the node's clock, in milliseconds since the epoch. */
  readonly leaderSince?: number;
}

/** The latest data of one member. */
export interface EtcdCopy {
  /** Higher means newer. */
  readonly raftIndex: number;
  /** When fleet last wrote to etcd, which it does every few seconds. Absent: fleet has never written. */
  readonly writtenAt?: number;
}

/** etcd's v2 API through one node. Rejects with etcdUnavailable. */
export interface EtcdApi {
  /** Also false without quorum: a member without a leader answers 503. */
  isHealthy(node: NodeConnection, signal?: AbortSignal): Promise<boolean>;
  /** Lists the configured members, including dead ones. */
  listMembers(node: NodeConnection, signal?: AbortSignal): Promise<EtcdMember[]>;
  /** The new member counts for the quorum at once, before it has started. Rejects if the URL already has a member. */
  addMember(node: NodeConnection, peerUrl: string, signal?: AbortSignal): Promise<EtcdMember>;
  /** Succeeds if the member is already gone. */
  removeMember(node: NodeConnection, id: string, signal?: AbortSignal): Promise<void>;
  /** Works without quorum. */
  getCopy(node: NodeConnection, signal?: AbortSignal): Promise<EtcdCopy>;
  getSelf(node: NodeConnection, signal?: AbortSignal): Promise<EtcdSelf>;
  getKey(node: NodeConnection, key: string, signal?: AbortSignal): Promise<string | undefined>;
  setKey(node: NodeConnection, key: string, value: string, signal?: AbortSignal): Promise<void>;
  /** Succeeds if the key is already gone. */
  deleteKey(node: NodeConnection, key: string, signal?: AbortSignal): Promise<void>;
}
