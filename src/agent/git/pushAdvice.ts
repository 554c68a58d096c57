/** What a push says when the app's output shows why it does not work. */
import { describeDiagnosis, diagnose, withDiagnosis, withQuote } from '../../core/deploy/diagnosis/diagnose';
import { CAUSE_LINES } from '../../core/deploy/diagnosis/lastLines';
import { describeHomePage, isGoodAnswer, warnOfSilence } from '../../core/deploy/release/deployNotes';
import { hasLocalHttps, localHost } from '../../core/model/cluster/names';
import type { Visit } from '../../core/ports/apps';
import type { Agent } from '../apps/agent';
import { hideInDiagnosis, printerOf } from '../apps/variables/hideOutput';
import { readLastLines } from '../apps/logs/logs';
import { factsOf } from '../apps/variables/appFacts';
import type { AppRecord } from '../cluster/appRecord';
import { readRelease } from '../cluster/releaseRecord';
import type { State } from '../cluster/state';
import { AgentError } from '../errors';
import { reportIfUnexpected } from '../system/unexpected';

export function withAdvice(error: unknown, state: State, app: AppRecord): unknown {
  if (!(error instanceof AgentError) || !['unhealthy', 'releaseCommandFailed'].includes(error.code)) return error;
  const { code, message, lines = [] } = error;
  const isNewWithoutPort = error.hasNoPort && !('web' in app.scale);
  const isReleaseCommand = code === 'releaseCommandFailed';
  const found =
    error.diagnosis ?? diagnose(lines, { app: { ...factsOf(state, app), isNewWithoutPort }, isReleaseCommand });
  const report = isReleaseCommand ? withQuote(message, lines, found) : message;
  return new AgentError(code, withDiagnosis(report, lines, found), lines);
}

function noteHomePage(state: State, { name, settings }: AppRecord, visit: Visit): string[] {
  if (settings?.isPrivate === true) return [];
  const port = hasLocalHttps(state.cluster?.domain) ? state.git?.appPort : undefined;
  const note = describeHomePage(visit, port === undefined ? undefined : `https://${localHost(name)}:${port}`);
  const other = visit.answersAt === undefined ? [] : `It has no page at /, but answers at ${visit.answersAt}.`;
  return [other, note ?? []].flat();
}

/** The lines to print after a release. There are none if it shows its home page. */
export async function adviseOnRelease(
  agent: Agent,
  state: State,
  app: AppRecord,
  { version, ...visit }: Visit & { readonly version: number },
): Promise<string[]> {
  const { status, refusal } = visit;
  if (isGoodAnswer(status) && refusal === undefined) return noteHomePage(state, app, visit);
  const log = await readLastLines(agent, { app: app.name }, CAUSE_LINES);
  const lines = log.flatMap((line) => (line.version === version && line.isOfFailedAttempt !== true ? line.text : []));
  const facts = { ...factsOf(state, app), isAnswering: isGoodAnswer(status) };
  const found = diagnose([...lines, refusal ?? ''], { app: facts });
  if (found === undefined) return warnOfSilence(visit);
  const release = state.apps.find(({ name }) => name === app.name)?.releases.find((each) => each.version === version);
  // Without the values, the quote can't be shown.
  const data = release && (await readRelease(release).catch(reportIfUnexpected));
  return data === undefined ? [] : [describeDiagnosis(hideInDiagnosis(found, printerOf(state, app, data).hide))];
}
