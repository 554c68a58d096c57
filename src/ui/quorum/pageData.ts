/** What the page of Show Quorum gets, as plain JSON. Only types, because the page runs in a browser. */

export interface UnitData {
  readonly name: string;
  /** Its node is down, and it does not run on another one yet. */
  readonly isAway: boolean;
}

export interface MemberData {
  readonly name: string;
  readonly isLeader: boolean;
  /** `votes`: it reaches the majority. `alone`: it answers, but without quorum. `down`: anything else. */
  readonly vote: 'votes' | 'alone' | 'down';
  readonly state: string;
  readonly units: readonly UnitData[];
  /** How many units are not listed. */
  readonly moreUnits: number;
}

export interface SideData {
  /** Absent if the network is whole. */
  readonly title?: string;
  readonly members: readonly MemberData[];
}

export interface LineData {
  readonly id: number;
  /** The time of the cluster, as the journals of its nodes have it. */
  readonly time: string;
  readonly text: string;
}

/** Everything that the page shows, as plain JSON. */
export interface QuorumData {
  readonly clusterId: string;
  readonly name: string;
  readonly headline: string;
  /** The picture shows the last known state, so nothing in it is green. */
  readonly isStale?: true;
  readonly votes?: { readonly members: number; readonly up: number; readonly needed: number };
  readonly sides: readonly SideData[];
  /** Pairs of members that reach each other. */
  readonly links: readonly (readonly [string, string])[];
  /** Newest first. Absent: not known yet, so the page must neither show nor say anything of it. */
  readonly lines?: readonly LineData[];
  /** Only for clusters whose network can be split. */
  readonly practice?: {
    readonly isSplit: boolean;
    /** The nodes are not simulated, so time has one speed. */
    readonly isReal?: true;
    /** How many times faster than real time; `max`: as fast as possible. */ readonly speed?: number | 'max';
    /** Such as "slowed to 10× by a busy computer". */
    readonly slowdown?: string;
  };
}
