import type { Commit } from '../model/deploys/commit';

/** Reads the output of `git cat-file commit`. Unlike `git log`, it names the parent in a shallow clone too. */
export function parseCommit(id: string, text: string): Commit {
  const [header = ''] = text.split('\n\n', 1);
  const time = /^committer .*> (\d{1,12}) /m.exec(header)?.[1];
  return {
    id,
    time: time === undefined ? undefined : Number(time),
    firstParent: /^parent ([\da-f]{40,64})$/m.exec(header)?.[1],
  };
}
