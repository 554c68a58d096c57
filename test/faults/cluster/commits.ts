/** An acknowledged commit. All nodes of the rig share one clock. Each new primary begins a higher `timeline`. */
export interface Commit {
  readonly row: number;
  readonly server: string;
  readonly timeline: number;
  readonly sentAt: number;
  readonly at: number;
}

/** The commits that a second primary has acknowledged: on the same timeline, or although a successor had already acknowledged one. */
export function findRivals(commits: readonly Commit[]): Commit[] {
  const firsts = [...new Map(commits.toSorted((a, b) => b.at - a.at).map((each) => [each.timeline, each])).values()];
  return commits.filter(({ timeline, server, sentAt }) =>
    firsts.some((first) =>
      first.timeline === timeline ? first.server !== server : first.timeline > timeline && first.at < sentAt,
    ),
  );
}

export function longestPause(commits: readonly Commit[], since: number): number {
  const times = commits.flatMap(({ at }) => (at > since ? at : [])).sort((a, b) => a - b);
  return times.reduce((longest, at, index) => Math.max(longest, at - (times[index - 1] ?? since)), 0);
}
