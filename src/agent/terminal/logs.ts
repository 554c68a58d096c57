import { describeGaps, TRAFFIC_KEPT_MS } from '../../core/model/apps/traffic';
import { formatLogLine, lastByTime, logTime } from '../../core/parse/appLog';
import { joinNames } from '../../core/model/format';
import { hideGivenValues, type EnvVariable } from '../../core/hiding/hideValues';
import type { LogLine } from '../../protocol';
import { readEnvironments } from '../apps/variables/environments';
import { HidingQueue } from '../apps/variables/hideOutput';
import { isFailedChangeOfVariables } from '../apps/changes/keepFailure';
import { followLines, readLastLines } from '../apps/logs/logs';
import { searchAllLogs } from '../apps/logs/trafficQueries';
import { factsOf } from '../apps/variables/appFacts';
import { patiently } from '../docker/api';
import type { Stream } from '../stream';
import { MINUTE } from '../system/timing';
import type { Operation } from './operation';
import type { RequestOf, TerminalResult } from './request';

const WITHHELD = '(withheld, because it may hold values that were never stored)';

/** The kept log has failed deploys and requests too, but gets the lines of processes a moment after Docker. */
async function readHistory({ agent, stream, app }: Operation, request: RequestOf<'logs'>): Promise<LogLine[]> {
  const { lines, since = 0 } = request;
  if (lines === 0) return [];
  const kept: LogLine[] = [];
  const send: Stream['send'] = (event) => {
    if (event.event === 'log') kept.push(event);
  };
  // A node's clock may be ahead.
  const period = { since: Math.max(since, Date.now() - TRAFFIC_KEPT_MS), until: Date.now() + 5 * MINUTE };
  const [{ missingNodes, gaps = [] }, recent] = await Promise.all([
    searchAllLogs(agent, { ...stream, send }, { app: app.name, ...period, text: '', lines }),
    readLastLines(agent, { app: app.name }, lines),
  ]);
  const all = new Map(
    [...kept.reverse(), ...recent].map((line) => [`${line.time} ${line.process} ${line.text}`, line]),
  );
  const found = [...all.values()].filter(({ time }) => Date.parse(time) >= since);
  const shown = lastByTime(found, lines);
  const from = found.length > lines ? Date.parse(shown[0]?.time ?? '') : since;
  const warnings = describeGaps(gaps.filter(({ until }) => until > from));
  if (missingNodes.length > 0) warnings.push(`Lines are missing, because ${joinNames(missingNodes)} did not answer.`);
  if (request.since !== undefined && found.length > lines)
    warnings.push(`These are only the last ${lines} lines of that time. Raise -n to see more.`);
  for (const text of warnings) stream.send({ event: 'warning', text });
  return shown;
}

/** The values of a failed change are not stored, so they can't be hidden in what was printed with them. */
function withoutUnknownValues(lines: readonly LogLine[]): LogLine[] {
  let failedVersion: number | undefined;
  const newestFirst = lines.toReversed().map((line) => {
    if (line.process === 'deploy') failedVersion = isFailedChangeOfVariables(line.text) ? line.version : undefined;
    const isOfApp = !['deploy', 'terminal'].includes(line.process);
    return isOfApp && line.version === failedVersion ? { ...line, text: WITHHELD } : line;
  });
  return newestFirst.reverse();
}

export async function printLogs(operation: Operation, request: RequestOf<'logs'>): Promise<TerminalResult> {
  const { agent, stream, state, app } = operation;
  const start = logTime(Date.now());
  const history = await readHistory(operation, request);
  const values = new Map<string, EnvVariable>();
  const publicNames = new Set([app.name, ...factsOf(state, app).hosts]);
  let readAt = '';
  const readValues = async (): Promise<void> => {
    const at = logTime(Date.now());
    const { hiding } = await patiently(() => readEnvironments(app.name), stream.signal);
    for (const value of hiding.values) values.set(value.join('='), value);
    for (const name of hiding.publicNames) publicNames.add(name);
    readAt = at;
  };
  await readValues();
  const queue = new HidingQueue<LogLine>(
    (text) => hideGivenValues(text, [...values.values()], [...publicNames]),
    (line) => stream.send({ event: 'output', text: formatLogLine(line) }),
  );
  const print = (line: LogLine): Promise<void> => {
    queue.add(line);
    return stream.drained();
  };
  try {
    // Following begins at `start`, so later lines would come twice.
    for (const line of withoutUnknownValues(history)) if (!request.follow || line.time <= start) await print(line);
    if (!request.follow) return { lines: [] };
    let knownVersion = app.releases[0]?.version ?? 0;
    await followLines(agent, { app: app.name, router: 'true' }, start, stream.signal, async (line) => {
      // A release that is being made may have new values. If it fails, the next one has the same number.
      if (line.version > knownVersion && line.time > readAt) {
        const released = agent.view.known.state.apps.find(({ name }) => name === app.name)?.releases[0]?.version;
        await readValues();
        knownVersion = released ?? knownVersion;
      }
      await print(line);
    });
    return { lines: [] };
  } finally {
    queue.flush();
  }
}
