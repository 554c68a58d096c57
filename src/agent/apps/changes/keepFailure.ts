/** A failed change leaves no release, so only the app's kept log can tell a colleague about it. */

import type { AppRecord } from '../../cluster/appRecord';
import { AgentError, messageOf } from '../../errors';
import type { Agent } from '../agent';
import type { ChangeKind } from '../releases/changeKind';

const WITHOUT_RELEASE: readonly ChangeKind[] = ['scale', 'restart', 'settings', 'destroy'];
/** The log has the output of processes and release commands already. */
const LOGGED_CODES = ['unhealthy', 'releaseCommandFailed'];

const subjectOf = (what: ChangeKind): string => (what === 'deploy' ? 'The deploy' : `A change (${what})`);

/** For the text of a kept line. */
export const isFailedChangeOfValues = (line: string): boolean => line.startsWith(`[deis] ${subjectOf('config')}`);

export function keepFailure({ traffic }: Agent, app: AppRecord, what: ChangeKind, error: unknown): void {
  const { code = '', lines } = error instanceof AgentError ? error : {};
  // Any other change that fails without output was refused before it began.
  if (what !== 'deploy' && lines === undefined) return;
  const version = (app.releases[0]?.version ?? 0) + (WITHOUT_RELEASE.includes(what) ? 0 : 1);
  const isCancelled = error instanceof Error && error.name === 'AbortError';
  traffic.addLines(app, { process: 'deploy', version }, [
    ...(LOGGED_CODES.includes(code) ? [] : (lines ?? [])),
    `[deis] ${subjectOf(what)} ${isCancelled ? 'was cancelled.' : `failed. ${messageOf(error)}`}`,
  ]);
}
