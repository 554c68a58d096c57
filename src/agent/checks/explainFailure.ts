/** Writes the warning about a failed request, with the cause that its process has logged at that moment. */
import { diagnoseRequest, showsLostConnection } from '../../core/deploy/diagnosis/failedRequest';
import { CAUSE_LINES } from '../../core/deploy/diagnosis/lastLines';
import type { Diagnosis } from '../../core/deploy/diagnosis/rule';
import { lacksConnection } from '../../core/deploy/diagnosis/serviceRules';
import { FAILING_PATH } from '../../core/model/apps/checks';
import { hideInCause } from '../../core/hiding/hideInCause';
import type { EnvVariable } from '../../core/hiding/hideValues';
import type { Finding } from '../../protocol/checks';
import type { Agent } from '../apps/agent';
import { readLastLines } from '../apps/logs/logs';
import { printerOf } from '../apps/variables/hideOutput';
import type { AppRecord } from '../cluster/appRecord';
import { readTroubles } from '../cluster/peers';
import { readRelease } from '../cluster/releaseRecord';
import type { State } from '../cluster/state';
import { hideTokens, isToken } from '../../core/hiding/hideTokens';
import type { FailedRequest } from '../traffic/failedRequests';
import { factsOf } from '../apps/variables/appFacts';
import { nameRequest } from './failingPaths';

/** How far from its request a line may be. The wide margin is for loggers that buffer, and for clocks that differ. */
const MARGIN_MS = { narrow: 250, wide: 2_000 } as const;

const QUERY = /\?[\w%.-]{1,80}=[^\s"']*/g;
const PATH_OF_LINK = /(https?:\/\/[^\s"'/]{1,300})([^\s"']*)/g;

const NOTHING_LOGGED =
  'The log shows no error at that moment. Make the app print its errors, or read the answer in the network tab of your browser.';

function describeOutcome({ outcome }: FailedRequest): string {
  if (outcome === 'closed') return 'fails with error 502';
  return outcome === 'unanswered' ? 'gets no answer' : `fails with error ${outcome}`;
}

/** A warning is stored and shown in more places than the log, so its quote has no values, tokens, passwords or queries. */
async function describeCause(
  state: State,
  app: AppRecord,
  { path }: FailedRequest,
  found: Diagnosis | undefined,
): Promise<string> {
  if (found === undefined) return NOTHING_LOGGED;
  if (found.advice !== undefined) return found.advice;
  const tokens = path
    .split('/')
    .filter(isToken)
    .map((token): EnvVariable => ['', token]);
  const { hide } = printerOf(state, app, await readRelease(app.releases[0]), tokens);
  const hideInQuote = (text: string): string =>
    hide(text.replaceAll(QUERY, '')).replaceAll(
      PATH_OF_LINK,
      (_, host: string, rest: string) => host + hideTokens(rest),
    );
  return `${hideInCause(found.cause, hideInQuote)} ${found.nextStep}`;
}

interface Circumstances {
  /** All recent failures of the app. */
  readonly failures: readonly FailedRequest[];
  /** The cluster has had an outage since the release. */
  readonly hadOutage: boolean;
}

/** Undefined if the failure may be no fault of the app. */
export async function explainFailure(
  agent: Agent,
  app: AppRecord,
  request: FailedRequest,
  { failures, hadOutage }: Circumstances,
): Promise<Finding | undefined> {
  const { key, processId, startedAt, endedAt, outcome } = request;
  const log = await readLastLines(agent, { app: app.name, id: processId }, CAUSE_LINES);
  const isWithin = (marginMs: number, time: number) => time >= startedAt - marginMs && time <= endedAt + marginMs;
  const linesWithin = (marginMs: number): string[] =>
    log.filter(({ time }) => isWithin(marginMs, Date.parse(time))).map(({ text }) => text);
  const others = failures.filter((each) => each.processId === processId && each.key !== key);
  const isAloneWithin = (marginMs: number): boolean => !others.some((each) => isWithin(marginMs, each.endedAt));

  // A pool notices that a failover has closed a connection only when it uses that again, which may be hours later.
  if (hadOutage && showsLostConnection(linesWithin(MARGIN_MS.wide))) return undefined;
  const { state } = agent.view.known;
  const facts = factsOf(state, app);
  let found = diagnoseRequest(linesWithin(MARGIN_MS.narrow), facts);
  if (isAloneWithin(MARGIN_MS.wide)) found ??= diagnoseRequest(linesWithin(MARGIN_MS.wide), facts);
  // The process may have been stopped, and the visitor may have been impatient.
  if (outcome === 'closed' && found === undefined) return undefined;
  if (outcome === 'unanswered' && found?.advice === undefined) return undefined;

  const subject = nameRequest(request);
  const sentences = [`${subject} ${describeOutcome(request)}.`, await describeCause(state, app, request, found)];
  if (found !== undefined && !isAloneWithin(MARGIN_MS.narrow))
    sentences.push('Another path failed at the same moment, so this cause may belong to that one.');
  const isRefused = facts.hasDatabase && lacksConnection(linesWithin(MARGIN_MS.wide));
  const { holders } = (isRefused ? readTroubles(agent.peers, '')[0] : undefined) ?? {};
  return {
    kind: FAILING_PATH,
    subject,
    text: sentences.join(' '),
    at: endedAt,
    requestKey: key,
    ...(holders && { holders }),
  };
}
