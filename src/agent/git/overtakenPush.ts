import { isOlder, contains, shortId, type History } from '../../core/model/deploys/commit';
import { rollBackSummary } from '../../protocol';
import { runningCommit } from '../apps/releases/pushedCommits';
import type { AppRecord } from '../cluster/appRecord';
import { AgentError } from '../errors';

/**
 * Refuses a push that would undo what was released after its arrival at the version `since`. Neither the app's setting nor `-o force`
 * counts, because the sender did not know of that release. @throws AgentError invalidInput
 */
export function refuseOvertaken(app: AppRecord, history: History, since: number): void {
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
  if (contains(history, running) === 'no')
    throw refusal(`The newer commit ${shortId(running)} was released as v${running.version}`);
}
