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
}

/** Lets several computers manage one cluster. */
export interface RosterStore {
  /** Undefined: the nodes' software is too old for a roster. Rejects if no node answers. */
  read(run: Run): Promise<RosterView | undefined>;
  /** @throws ClusterError locked unless the revision follows the stored one */
  store(run: Run, roster: Roster): Promise<unknown>;
}
