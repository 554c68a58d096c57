import { expectedPushes } from '../apps/pushedCommits';
import { settingsOf, type AppRecord } from '../cluster/records';
import { AgentError } from '../errors';
import type { PushHistory } from './history';

/**
 * Each push goes into an empty repository, so git itself never refuses a stale branch. Returns the warning for such a push.
 * @throws AgentError invalidInput if the app's settings refuse it
 */
export function checkPush(app: AppRecord, { ancestors, isShallow, isForced }: PushHistory): string | undefined {
  const missing = expectedPushes(app).find(({ commit }) => !ancestors.includes(commit));
  // A shallow clone can't show what its commit is based on.
  if (missing === undefined || isShallow) return undefined;
  const lacks = `This push does not contain commit ${missing.commit.slice(0, 7)}, which was pushed as v${missing.version}.`;
  const current = `v${app.releases[0]?.version ?? missing.version}`;
  if (settingsOf(app).refuseStalePushes && !isForced)
    throw new AgentError(
      'invalidInput',
      `${lacks} Pull that commit from your shared repository, then push again. To replace ${current} of ${app.name} anyway, repeat the same command with -o force (the cluster can't see --force).`,
    );
  return `${lacks} It replaces ${current} of ${app.name}. To undo that, run Roll Back App in VS Code and choose ${current}.`;
}
