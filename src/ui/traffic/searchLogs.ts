/** Search App Logs opens the kept lines of a period, or those with a text, as a document. */

import { randomUUID } from 'node:crypto';
import { DAY, HOUR, MINUTE, SECOND } from '../../core/model/measures';
import type { FoundApp } from '../calls/findApp';
import { choose, showInputBox } from '../dialogs';
import { LOG_LINES } from '../apps/logTerminal';
import { count } from '../words';
import { hasAbility, missingAbility } from '../../core/model/cluster/abilities';
import type { AppWarning } from '../../core/model/apps/checks';
import { joinNames } from '../../core/model/format';
import {
  countMatches,
  describeGaps,
  inUtc,
  TRAFFIC_KEPT_MS,
  type LogPeriod,
  type LogFilter,
  ROUTER_PROCESS,
  searchTextProblem,
  type FoundLines,
  type AppLogLine,
} from '../../core/model/apps/traffic';
import { formatLogLine } from '../../core/parse/appLog';
import { appCommand } from '../calls/frames';
import { withProgress } from '../progress';
import { parseLogTime } from '../../core/parse/logTime';
import { lastPeriod, FILTER_ARGUMENTS, readLogFilter, readMinutes } from './logFilter';
import { withoutControls } from '../../core/parse/printable';
import type { OperationContext } from '../../core/model/cluster/requests';

const DOCUMENT_LINES = 5_000;
const PERIODS = [
  { label: 'Last 15 minutes', ms: 15 * MINUTE },
  { label: 'Last hour', ms: HOUR },
  { label: 'Last 24 hours', ms: DAY },
  { label: 'Last 7 days', ms: TRAFFIC_KEPT_MS },
  { label: 'Another period…', ms: undefined },
];

function parsePeriod(text: string): LogPeriod | undefined {
  const [since, until] = text.split(' to ').map(parseLogTime);
  return since !== undefined && until !== undefined && since < until ? { since, until } : undefined;
}

async function askForPeriod(title: string): Promise<LogPeriod | undefined> {
  const chosen = await choose(PERIODS, { title, placeHolder: 'Which period?' });
  if (chosen === undefined) return undefined;
  if (chosen.ms !== undefined) return lastPeriod(chosen.ms);
  const value = `${inUtc(Date.now() - HOUR)} to ${inUtc(Date.now())}`;
  const validateInput = (text: string) =>
    parsePeriod(text) === undefined ? `Enter a period such as ${value}.` : undefined;
  return parsePeriod(
    (await showInputBox({ title, ignoreFocusOut: true, prompt: 'The period, in UTC.', value, validateInput })) ?? '',
  );
}

async function askForFilter(app: string): Promise<LogFilter | undefined> {
  const title = `Search the Log of ${app}`;
  const period = await askForPeriod(title);
  if (period === undefined) return undefined;
  const prompt = `The text that a line must contain, such as "${ROUTER_PROCESS}" for failed requests. Leave it empty for all lines.`;
  const text = await showInputBox({ title, ignoreFocusOut: true, prompt, validateInput: searchTextProblem });
  return text === undefined ? undefined : { ...period, text, lines: DOCUMENT_LINES };
}

function describeSearch(
  { app }: FoundApp,
  filter: LogFilter,
  { lines, isTruncated, missingNodes, gaps }: FoundLines,
): string[] {
  const which = filter.text === '' ? '' : ` with "${filter.text}"`;
  const notes = [
    `${app}, ${inUtc(filter.since)} to ${inUtc(Math.min(filter.until, Date.now()))} UTC: ${count(countMatches(lines), 'line')}${which}`,
  ];
  if (isTruncated)
    notes.push('These are only the newest. Run Search App Logs with a text or a shorter period for the others.');
  if (missingNodes.length > 0) notes.push(`No answer came from ${joinNames(missingNodes)}, whose lines are missing.`);
  return [...notes.concat(describeGaps(gaps)).map((note) => `# ${note}`), ''];
}

const isFailure = ({ process }: AppLogLine): boolean => process === ROUTER_PROCESS;

const periodAround = (at: number | undefined): LogPeriod | undefined =>
  at === undefined ? undefined : { since: at - MINUTE, until: at + 5 * SECOND };

/** About as many lines as an editor shows. */
const MAX_ERROR_LINES = 40;

/** The app often prints a long error just before the router logs the request, and the cause is at the start of that error. */
function findStartOfError(lines: readonly AppLogLine[], request: number): number {
  const since = Date.parse(lines[request]?.time ?? '') - SECOND;
  const isEarlier = (line: AppLogLine): boolean => isFailure(line) || Date.parse(line.time) < since;
  return Math.max(lines.slice(0, request).findLastIndex(isEarlier) + 1, request - MAX_ERROR_LINES);
}

/** The index of the line to show first: the error of the warning's request, or else the first request that has failed. */
function findFailure(lines: readonly AppLogLine[], warning: AppWarning | undefined): number {
  if (warning === undefined) return lines.findIndex(isFailure);
  const request = lines.findLastIndex((line) => isFailure(line) && line.text.startsWith(`${warning.subject} `));
  return request === -1 ? request : findStartOfError(lines, request);
}

/** If the later lines of a busy app would push out all failures, the period ends after the last of them. */
async function searchForFailures({ core, cluster, app }: FoundApp, asked: LogFilter, context: OperationContext) {
  const search = async (filter: LogFilter) => ({
    filter,
    result: await core.apps.searchLogs(cluster.id, app, filter, context),
  });
  const all = await search(asked);
  if (!all.result.isTruncated || all.result.lines.some(isFailure)) return all;
  const [last] = (await search({ ...asked, text: `Z ${ROUTER_PROCESS} v`, lines: 1 })).result.lines;
  return last === undefined ? all : await search({ ...asked, until: Date.parse(last.time) + SECOND });
}

export const searchAppLogs = appCommand(
  { verb: 'search the logs of', allow: [...FILTER_ARGUMENTS, 'lines'] },
  async (found, call, { logFiles }) => {
    const { core, cluster, app } = found;
    if (!hasAbility(cluster, 'traffic')) throw missingAbility(cluster.software, 'traffic');
    const title = `Searching the log of ${app}`;
    if (call.by === 'apiCaller') {
      const filter = readLogFilter(call.args, call.args.integer('lines', { min: 1, max: 10_000, fallback: LOG_LINES }));
      return await withProgress(title, async (context) => {
        const { lines, gaps, ...rest } = await core.apps.searchLogs(cluster.id, app, filter, context);
        return {
          log: lines.map((line) => `${formatLogLine(line)}\n`).join(''),
          ...rest,
          gaps: describeGaps(gaps),
          minutes: await readMinutes(found, filter, context),
        };
      });
    }

    const { warning, period = periodAround(warning?.at) } = call.target?.app ?? {};
    const asked = period === undefined ? await askForFilter(app) : { ...period, text: '', lines: DOCUMENT_LINES };
    if (asked === undefined) return undefined;
    const { filter, result } = await withProgress(title, async (context) =>
      period === undefined
        ? { filter: asked, result: await core.apps.searchLogs(cluster.id, app, asked, context) }
        : await searchForFailures(found, asked, context),
    );
    const notes = describeSearch(found, filter, result);
    const text = [...notes, ...result.lines.map(formatLogLine)].map(withoutControls).join('\n');
    const failure = findFailure(result.lines, warning);
    await logFiles.show(`${cluster.name}/${randomUUID().slice(0, 8)}`, `${app}.log`, text, notes.length + failure);
    return undefined;
  },
);
