/** A failed change leaves no release, so only the app's kept log can tell a colleague about it. */

import type { AppRecord } from '../cluster/records';
import { AgentError, messageOf } from '../errors';
import type { Agent } from './agent';
import type { ChangeKind } from './changeKind';

const WITHOUT_RELEASE: readonly ChangeKind[] = ['scale', 'restart', 'settings', 'destroy'];
/** The log has the output of processes and release commands already. */
const LOGGED_CODES = ['unhealthy', 'releaseCommandFailed'];

export function keepFailure({ traffic }: Agent, app: AppRecord, what: ChangeKind, error: unknown): void {
  const { code = '', lines } = error instanceof AgentError ? error : {};
  // Any other change that fails without output was refused before it began.
  if (what !== 'deploy' && lines === undefined) return;
  const version = (app.releases[0]?.version ?? 0) + (WITHOUT_RELEASE.includes(what) ? 0 : 1);
  const isCancelled = error instanceof Error && error.name === 'AbortError';
  const subject = what === 'deploy' ? 'The deploy' : `A change (${what})`;
  traffic.addLines(app, { process: 'deploy', version }, [
    ...(LOGGED_CODES.includes(code) ? [] : (lines ?? [])),
    `[deis] ${subject} ${isCancelled ? 'was cancelled.' : `failed. ${messageOf(error)}`}`,
  ]);
}
