/** The commit that an image was built from, and whether a deploy would undo it. */

export interface Commit {
  readonly id: string;
  /** When it was committed, in seconds since the epoch. Releases before version 7 of the agent have only the id. */
  readonly time?: number | undefined;
  readonly firstParent?: string | undefined;
  /** A hash that identifies the clone whose folder was deployed. Absent: the commit was pushed. */
  readonly clone?: string | undefined;
  /** That folder had uncommitted changes. */
  readonly hasChanges?: boolean | undefined;
}

export interface ReleasedCommit extends Commit {
  /** The release that brought it. */
  readonly version: number;
}

/** What git knows of the commit that is being deployed. */
export interface History {
  readonly head: Commit;
  /** Those of the released commits that git has found in its history. */
  readonly ancestors: readonly string[];
  readonly isShallow: boolean;
  /** A push has only the app's folder, as with `git subtree push`, so its commits are not those of the repository. */
  readonly isSubtree?: boolean | undefined;
}

/** What the sender of a deploy knows of its code. The gate compares that with the released commits. */
export interface DeployedCommit {
  readonly from: 'push' | 'folder' | 'image';
  /** Absent: git is missing, or finds no commit. */
  readonly history?: History | undefined;
  /** The running commit for which a folder's history was searched. A push searches with the app's lock. */
  readonly comparedWith?: string | undefined;
}

export const shortId = ({ id }: Commit): string => id.slice(0, 7);

export const describeCommit = (commit: Commit): string =>
  commit.hasChanges === true ? `${shortId(commit)} with uncommitted changes` : shortId(commit);

export const describeReleased = (commit: ReleasedCommit): string =>
  `commit ${shortId(commit)}, which was ${commit.clone === undefined ? 'pushed' : 'deployed'} as v${commit.version}`;

export const isOlder = (commit: Commit, other: Commit): boolean =>
  other.firstParent === commit.id || (commit.time ?? Infinity) < (other.time ?? 0);

/** A shallow clone lacks its history, but its commit still names its parent, and can't contain a newer commit. */
export function contains(history: History, other: Commit): 'yes' | 'no' | 'unknown' {
  const { head, ancestors, isShallow, isSubtree = false } = history;
  if (isSubtree && other.clone !== undefined) return 'unknown';
  if (ancestors.includes(other.id) || head.firstParent === other.id) return 'yes';
  return !isShallow || isOlder(head, other) ? 'no' : 'unknown';
}
