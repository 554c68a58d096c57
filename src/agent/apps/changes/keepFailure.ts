/** A failed change leaves no release, so only the app's kept log can tell a colleague about it. */

import type { AppRecord } from '../../cluster/appRecord';
import { AgentError, messageOf } from '../../errors';
import type { Agent } from '../agent';
import type { ChangeKind } from '../releases/changeKind';

const WITHOUT_RELEASE: readonly string[] = ['scale', 'restart', 'settings', 'destroy'];
/** The log has the output of processes and release commands already. */
const LOGGED_CODES = ['unhealthy', 'releaseCommandFailed'];

const subjectOf = (what: string): string => (what === 'deploy' ? 'The deploy' : `A change (${what})`);

const sourceOf = ({ releases }: AppRecord, what: string) => ({
  process: 'deploy',
  version: (releases[0]?.version ?? 0) + (WITHOUT_RELEASE.includes(what) ? 0 : 1),
});

/** For the text of a kept line. */
export const isFailedChangeOfVariables = (line: string): boolean => line.startsWith(`[deis] ${subjectOf('config')}`);

export function keepFailure({ traffic }: Agent, app: AppRecord, what: ChangeKind, error: unknown): void {
  const { code = '', lines } = error instanceof AgentError ? error : {};
  // Any other change that fails without output was refused before it began.
  if (what !== 'deploy' && lines === undefined) return;
  const isCancelled = error instanceof Error && error.name === 'AbortError';
  traffic.addLines(app, sourceOf(app, what), [
    ...(LOGGED_CODES.includes(code) ? [] : (lines ?? [])),
    `[deis] ${subjectOf(what)} ${isCancelled ? 'was cancelled.' : `failed. ${messageOf(error)}`}`,
  ]);
}

/** For the leader, when it takes the lock of `app` from a node that is gone. That may also happen just after the release. */
export function keepInterruption({ traffic }: Agent, app: AppRecord): void {
  const {
    change,
    releases: [release],
  } = app;
  if (change === undefined || change.id === release?.id) return;
  const outcome = release?.tag === undefined ? 'Nothing was released.' : `The app returns to v${release.version}.`;
  traffic.addLines(app, sourceOf(app, change.job), [
    `[deis] ${subjectOf(change.job)} was interrupted, because its node ${change.node} stopped working on it. Its processes may have served meanwhile. ${outcome}`,
  ]);
}
