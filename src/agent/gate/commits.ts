/** A deploy must not undo a commit that runs. Each push goes into an empty repository, so git itself never refuses a stale branch. */
import {
  describeReleased,
  isOlder,
  contains,
  type DeployedCommit,
  type History,
  type ReleasedCommit,
} from '../../core/model/deploys/commit';
import { expectedCommits, runningCommit } from '../apps/releases/pushedCommits';
import { settingsOf, type AppRecord } from '../cluster/appRecord';
import type { Finding } from '../apps/proposal';
import type { Rule } from '../apps/agent';

/** A commit that was deployed from a folder may have been amended or squashed into a newer one since, so that it can't be pulled. */
const canBePulled = ({ head }: History, commit: ReleasedCommit): boolean =>
  commit.clone === undefined || isOlder(head, commit);

function findLacking(app: AppRecord, { from }: DeployedCommit, history: History): Finding[] {
  const isPush = from === 'push';
  const expected = isPush ? expectedCommits(app) : [runningCommit(app) ?? []].flat();
  const lacking = expected.filter((commit) => contains(history, commit) === 'no');
  const missing = lacking.find((commit) => canBePulled(history, commit)) ?? lacking[0];
  if (missing === undefined) return [];
  const text = `This ${from} does not contain ${describeReleased(missing)} of ${app.name}.`;
  if (canBePulled(history, missing) && (!isPush || settingsOf(app).refuseStalePushes))
    return [{ text, facts: [{ name: missing.id }] }];
  const current = `v${app.releases[0]?.version ?? missing.version}`;
  return [{ text: `${text} To get that code back afterwards, run Roll Back App in VS Code and choose ${current}.` }];
}

/** What the deploy may undo, although its history does not show that. */
function describeCaveat(app: string, running: ReleasedCommit, { from, history }: DeployedCommit): string | undefined {
  const unknown = (cause: string): string =>
    `${cause}, so the cluster can't tell whether it contains ${describeReleased(running)} of ${app}.`;
  if (from === 'image') return unknown('An image has no git history');
  if (history === undefined) return unknown('Git is missing or finds no commit in this folder');
  if (contains(history, running) === 'unknown')
    return unknown(from === 'push' ? "This push lacks the repository's history" : 'This clone is shallow');
  if (running.hasChanges !== true || running.clone === history.head.clone) return undefined;
  // A user would be asked, and a later commit usually has those changes.
  if (from === 'folder' && running.id !== history.head.id) return undefined;
  return `${app} was last deployed with uncommitted changes from another clone, which this ${from} may lack.`;
}

export const staleCommit: Rule = (_, { old, deploy }) => {
  const commit = deploy?.commit;
  const running = runningCommit(old);
  // After a rollback during the build, the folder's history says nothing about the commit that runs.
  if (commit === undefined || (commit.from !== 'push' && commit.comparedWith !== running?.id)) return [];
  const lacking = commit.history === undefined ? [] : findLacking(old, commit, commit.history);
  const text = lacking.length > 0 || running === undefined ? undefined : describeCaveat(old.name, running, commit);
  return text === undefined ? lacking : [{ text }];
};
