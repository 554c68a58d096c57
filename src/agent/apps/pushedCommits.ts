/** Which commits an app's releases came from. */
import type { AppRecord, Push, ReleaseEntry } from '../cluster/records';

/** Agents of version 1 name a pushed commit only in the summary, where a folder's deploy has the start of its image's tag instead. */
function pushOf({ push, summary, tag, version }: ReleaseEntry): Push | undefined {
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

/** What the next push should be based on: the code that runs, and the last push. The two differ after a rollback. */
export const expectedPushes = (app: AppRecord): Push[] =>
  [pushOfImage(app, app.releases[0]?.tag), lastPushOf(app)].filter((push) => push !== undefined);
