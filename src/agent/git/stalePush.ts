/** Each push goes into an empty repository, so git itself never refuses a stale branch. */
import { contains, describeReleased, isOlder, shortId, type Commit } from '../../core/model/deploys/commit';
import { rollBackSummary } from '../../protocol';
import { expectedCommits, runningCommit } from '../apps/releases/pushedCommits';
import { settingsOf, type AppRecord } from '../cluster/appRecord';
import { AgentError } from '../errors';
import type { PushHistory } from './history';

const pushContains = (history: PushHistory, commit: Commit): ReturnType<typeof contains> =>
  history.isSubtree === true && commit.clone !== undefined ? 'unknown' : contains(history, commit);

/**
 * Returns the warning for a stale push. A commit that was deployed from a window may have been amended or squashed since, so that
 * it can't be pulled. Only a pushed commit is a reason to refuse. @throws AgentError invalidInput if the app's settings refuse it
 */
export function checkPush(app: AppRecord, history: PushHistory): string | undefined {
  const lacking = expectedCommits(app).filter((commit) => pushContains(history, commit) === 'no');
  const pushed = lacking.find(({ clone }) => clone === undefined);
  const missing = pushed ?? lacking[0];
  if (missing === undefined) return undefined;
  const lacks = `This push does not contain ${describeReleased(missing)}.`;
  const current = `v${app.releases[0]?.version ?? missing.version}`;
  if (pushed !== undefined && settingsOf(app).refuseStalePushes && !history.isForced)
    throw new AgentError(
      'invalidInput',
      `${lacks} Pull that commit from your shared repository, then push again. To replace ${current} of ${app.name} anyway, repeat the same command with -o force (the cluster can't see --force).`,
    );
  return `${lacks} It replaces ${current} of ${app.name}. To undo that, run Roll Back App in VS Code and choose ${current}.`;
}

/** What the push may undo, although its history does not show that. */
export function describeDoubt(app: AppRecord, history: PushHistory): string | undefined {
  const running = runningCommit(app);
  if (running === undefined) return undefined;
  if (pushContains(history, running) === 'unknown')
    return `This push lacks the repository's history, so the cluster can't tell whether it contains ${describeReleased(running)}.`;
  if (running.hasChanges !== true) return undefined;
  return `v${running.version} was deployed with uncommitted changes. They stay only if this push has them.`;
}

/**
 * Refuses a push that would undo what was released after its arrival at the version `since`. Neither the app's setting nor `-o force`
 * counts, because the sender did not know of that release. @throws AgentError invalidInput
 */
export function refuseOvertaken(app: AppRecord, history: PushHistory, since: number): void {
  const refusal = (cause: string): AgentError =>
    new AgentError(
      'invalidInput',
      `${cause} while this push waited, so nothing was deployed. To replace that release, push again.`,
    );
  const rollBacks = app.releases.map(({ version }) => rollBackSummary(version));
  if (app.releases.some(({ version, summary }) => version > since && rollBacks.includes(summary)))
    throw refusal(`${app.name} was rolled back`);
  const running = runningCommit(app);
  if (running === undefined || running.version <= since || isOlder(running, history.head)) return;
  if (pushContains(history, running) === 'no')
    throw refusal(`The newer commit ${shortId(running)} was released as v${running.version}`);
}
