/** Which commits an app's releases came from. */
import type { AppRecord, Push, ReleaseEntry } from '../../cluster/appRecord';
import type { ReleasedCommit } from '../../../core/model/deploys/commit';

/** Agents of version 1 name a pushed commit only in the summary, where a folder's deploy has the start of its image's tag instead. */
function pushOf({ push, summary, tag, version, commit: recorded }: ReleaseEntry): Push | undefined {
  if (recorded !== undefined) return push;
  // eslint-disable-next-line local/no-reading-messages -- records of version 1 no longer change
  const commit = /^Deploy ([\da-f]{7})$/.exec(summary)?.[1];
  return push ?? (commit !== undefined && tag?.startsWith(commit) === false ? { commit, version } : undefined);
}

export const lastPushOf = ({ releases, lastPush }: AppRecord): Push | undefined =>
  [lastPush, ...releases.map(pushOf)].filter((push) => push !== undefined).sort((a, b) => b.version - a.version)[0];

export const pushOfImage = ({ releases }: AppRecord, tag: string | undefined): Push | undefined =>
  releases
    .filter((release) => tag !== undefined && release.tag === tag)
    .map(pushOf)
    .find(Boolean);

function commitOfPush({ releases }: AppRecord, push: Push | undefined): ReleasedCommit | undefined {
  if (push === undefined) return undefined;
  const release = releases.find(({ version }) => version === push.version);
  return { ...release?.commit, id: push.commit, version: push.version };
}

/** An older agent records no commit when it changes a variable, so all releases of the running image count. */
export function runningCommit(app: AppRecord): ReleasedCommit | undefined {
  const tag = app.releases[0]?.tag;
  const ofImage = app.releases.filter((release) => tag !== undefined && release.tag === tag);
  const commit = ofImage.find((release) => release.commit !== undefined)?.commit;
  if (commit === undefined) return commitOfPush(app, pushOfImage(app, tag));
  const first = ofImage.findLast((release) => release.commit?.id === commit.id);
  return { ...commit, version: first?.version ?? 0 };
}

/** What the next push should be based on: the code that runs, and the last push. The two differ after a rollback. */
export const expectedCommits = (app: AppRecord): ReleasedCommit[] =>
  [runningCommit(app), commitOfPush(app, lastPushOf(app))].filter((commit) => commit !== undefined);

/** The ids, newest first. */
export const keptCommits = ({ releases }: AppRecord): string[] => [
  ...new Set(releases.flatMap((release) => release.commit?.id ?? release.push?.commit ?? [])),
];
