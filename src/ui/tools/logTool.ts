/** The tool that reads an app's log: its end, or what the nodes have kept of a period. */

import { CAUSE_LINES } from '../../core/deploy/diagnosis/lastLines';
import { formatLogLine, parseLog } from '../../core/parse/appLog';
import { foldFrames } from '../../core/parse/foldFrames';
import { isMatch, searchLog } from '../../core/parse/searchLog';
import type { FoundApp } from '../calls/findApp';
import { findApp, hidingValues, type Outcome, type Tool } from './toolCall';
import { joinNames } from '../../core/model/format';
import { describeGaps, sumOfSteps, type LogFilter, type AppLogLine } from '../../core/model/apps/traffic';
import { readMinutes, FILTER_ARGUMENTS, readLogFilter } from '../traffic/logFilter';

export const LOG_LINES = { min: 1, max: 200, fallback: 50 };
/** Far more than are shown, so that the matches in hidden values hardly change which others are found. */
const SEARCHED_LINES = 2_000;
const WORST_MINUTES = 5;

const WITHHELD = '(withheld: its release is gone)';

/** Leaves out the lines of a log that say nothing. */
export const withoutWithheld = (log: string): string =>
  log
    .split('\n')
    .filter((line) => !line.endsWith(WITHHELD))
    .join('\n');

const formatKnown = (lines: readonly AppLogLine[], isKnown: (line: AppLogLine) => boolean): string =>
  lines.map((line) => formatLogLine(isKnown(line) ? line : { ...line, text: WITHHELD })).join('\n');

export async function readEnd({ core, cluster, app }: FoundApp, count: number, signal: AbortSignal): Promise<Outcome> {
  // One stack trace may have more lines than were asked for.
  const log = foldFrames(parseLog(await core.apps.readLogs(cluster.id, app, CAUSE_LINES, signal))).slice(-count);
  return {
    said:
      log.length === 0
        ? `${app} on ${cluster.name} has printed nothing. Call deisStatus to see whether it runs.`
        : `This is the end of the log of ${app} on ${cluster.name}.`,
    output: (versions) => formatKnown(log, ({ version }) => versions.includes(version)),
  };
}

function describeMinutes(minutes: Awaited<ReturnType<typeof readMinutes>>): string {
  const requests = sumOfSteps(minutes.map((each) => each.requests));
  if (requests === 0) return 'It had no requests in that period.';
  const failed = sumOfSteps(minutes.map((each) => each.failed));
  const meanMs = Math.round(sumOfSteps(minutes.map((each) => each.meanMs * each.requests)) / requests);
  const worst = minutes
    .filter((each) => each.failed > 0)
    .sort((a, b) => b.failed - a.failed)
    .slice(0, WORST_MINUTES)
    .map((each) => `${each.time} (${each.failed})`);
  const when = failed === 0 ? '' : ` Most failed in the minutes ${joinNames(worst)}.`;
  return `In that period, ${failed} of ${requests} requests failed, and the mean response time was ${meanMs} ms.${when}`;
}

async function search(found: FoundApp, filter: LogFilter, signal: AbortSignal): Promise<Outcome> {
  const { core, cluster, app } = found;
  const context = { signal, report: () => undefined };
  const { lines, missingNodes, gaps } = await core.apps.searchLogs(
    cluster.id,
    app,
    { ...filter, lines: SEARCHED_LINES },
    context,
  );
  const { releases } = await core.apps.readDetails(cluster.id, app, signal);
  const minutes = describeMinutes(await readMinutes(found, filter, context));
  const missing = missingNodes.length === 0 ? '' : ` The lines and requests of ${joinNames(missingNodes)} are missing.`;
  // A release that failed had the same number as the next one, but its values are no longer known.
  const isOfRelease = ({ version, time }: AppLogLine): boolean =>
    releases.some((release) => release.version === version && (release.createdAt ?? Infinity) <= Date.parse(time));
  return {
    said: [
      `These are the last matching lines of ${app} on ${cluster.name}, if any. ${minutes}${missing}`,
      ...describeGaps(gaps),
    ].join(' '),
    output(versions, hide) {
      const isKnown = (line: AppLogLine): boolean => versions.includes(line.version) && isOfRelease(line);
      // A match in a hidden value would let the model guess that value letter by letter, so the text must still match afterwards.
      const log = hide(formatKnown(filter.text === '' ? foldFrames(lines) : lines.filter(isKnown), isKnown));
      const newest = [...searchLog({ log }, filter.text)].slice(0, filter.lines);
      return foldFrames(newest.reverse().flat(), (line) => isMatch(line, filter.text))
        .map(formatLogLine)
        .join('\n');
    },
  };
}

export const logs: Tool = (call) => {
  const { args, signal } = call;
  const found = findApp(call, 'lines', ...FILTER_ARGUMENTS);
  const count = args.integer('lines', LOG_LINES);
  const filter = FILTER_ARGUMENTS.some((name) => args.has(name)) ? readLogFilter(args, count) : undefined;
  const read = () => (filter === undefined ? readEnd(found, count, signal) : search(found, filter, signal));
  return Promise.resolve({ run: () => hidingValues(found, signal, read) });
};
