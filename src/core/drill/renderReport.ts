import type { Speed } from '../ports/provider';
import type { DrillMeasurement } from './measurement';
import { ANSWER_MS, pageOf } from './webProbe';
import type { DrillReport, PartReport } from './drillReport';
import { partsOf, type Availability } from './samples';
import { describeGaps, formatGap } from './describeGaps';
import { findGapCauses } from './gapCauses';
import { drawTimeline } from './timeline';
import { formatDuration } from '../model/format';
import { describeReservedIpMove } from './reservedIpMove';
import { explainName, findAdvice } from './explainVerdict';
import { CONNECT_MS, hostOf } from './visitor';
import { unitWords, withoutSuffix } from '../model/cluster/units';
import type { OutageWords } from '../model/machines/outage';
import { type ProviderName, canPowerOn, hasScaledTime, machineWord } from '../model/machines/providers';

interface Input {
  readonly facts: Omit<DrillReport, 'markdown'>;
  readonly measured: DrillMeasurement;
  readonly availability: (part: string) => Availability;
  readonly isBilled: boolean;
  readonly provider: ProviderName;
  readonly words: OutageWords;
  /** Of a practice cloud. */
  readonly speed: Speed | undefined;
}

export function renderReport(input: Input): string {
  const { facts, measured, speed, words } = input;
  const { one } = unitWords(measured.cluster);
  const titles = new Map(partsOf(facts.app, measured.support).map(({ id, title }) => [id, title]));
  const causes = findGapCauses(measured, words);
  const advice = [
    ...new Set([...findAdvice(measured, input.provider), ...causes.flatMap((cause) => cause.advice ?? [])]),
  ];
  return [
    `# Fault drill on ${measured.cluster.name}`,
    hasScaledTime(input)
      ? `_Simulated time: this is a practice cluster. All times are measured on its own clock${describeSpeed(speed)}._`
      : undefined,
    `**${facts.summary}**${facts.app === undefined ? ' No app is deployed, so the health check of the routers was requested.' : ''}`,
    [explainName(measured, words), ...(facts.reservedIp ? [describeReservedIpMove(facts.reservedIp)] : [])].join(' '),
    causes.length === 0 ? undefined : `**What failed:** ${causes.map(({ text }) => text).join(' ')}`,
    advice.length === 0 ? undefined : `**What would help:** ${advice.join(' ')}`,
    describeNodes(input),
    `![Timeline of the drill. The tables below have the same numbers.](${toDataUri(drawTimeline(input))})`,
    '## What answered',
    table(
      ['Part', 'Requests', 'Failed', 'Longest gap', `Answered again after the ${words.stop}`],
      facts.parts
        .toSpliced(1, 0, facts.livingRouters)
        .map((part) => [
          titles.get(part.part) ?? part.part,
          String(part.requests),
          String(part.failed),
          part.failed === 0 ? 'none' : formatGap(part.longestGapSeconds),
          describeRecovery(part, facts.offSeconds, words),
        ]),
    ),
    ...describeDatabase(input),
    ...describeRedis(input),
    '## What moved',
    facts.moved.length === 0
      ? `No ${one} moved to another node.`
      : table(
          [one.replace(/^./, (first) => first.toUpperCase()), 'From', 'To', 'Ran again after'],
          facts.moved.map(({ unit, from, to, afterSeconds }) => [
            code(withoutSuffix(unit)),
            from,
            to,
            formatDuration(Math.max(0, afterSeconds) * 1000),
          ]),
        ),
    describeRest(input),
    '## How it was measured',
    describeMethod(input),
  ]
    .filter((part) => part !== undefined)
    .join('\n\n')
    .concat('\n');
}

function describeNodes({ facts, measured, words }: Input): string {
  const { nodes, offSeconds, notBack } = facts;
  const isOne = nodes.length === 1;
  const back =
    notBack.length === 0
      ? `Everything was running again ${formatDuration(measured.endedAt - measured.onAt)} after the ${words.start}.`
      : `These ${unitWords(measured.cluster).many} have not restarted: ${notBack.map(code).join(', ')}. Run Repair Cluster.`;
  return `${measured.plan.reason} ${isOne ? 'was' : 'were'} off for ${formatDuration(offSeconds * 1000)} and ${isOne ? 'is' : 'are'} on again. ${back}${describeData(measured, words)}`;
}

function describeDatabase({ measured, words }: Input): string[] {
  const { database } = measured;
  if (database === undefined) return [];
  const { rowsAcknowledged, rowsLost, secondsWithoutWrites, primary, copies } = database.report;
  return [
    '## The database',
    table(
      ['Rows acknowledged', 'Rows lost', 'Seconds without writes', 'Primary now', 'Current copies'],
      [[rowsAcknowledged, rowsLost ?? 'unknown', secondsWithoutWrites, primary ?? 'none', copies].map(String)],
    ),
    ...describeGaps(database.gaps, measured, words),
    'The nodes that stayed on wrote numbered rows to a temporary database, one after the other. A row counts as lost if the database acknowledged its commit, but the row was missing at the end.',
  ];
}

function describeRedis({ measured, words }: Input): string[] {
  const { redis } = measured;
  if (redis === undefined) return [];
  const { rowsAcknowledged, rowsLost, secondsWithoutWrites, primary, copies } = redis.report;
  return [
    '## Redis',
    table(
      ['Writes acknowledged', 'Writes lost', 'Seconds without writes', 'Primary now', 'Current copies'],
      [[rowsAcknowledged, rowsLost ?? 'unknown', secondsWithoutWrites, primary ?? 'none', copies].map(String)],
    ),
    ...describeGaps(redis.gaps, measured, words),
    "Numbered entries were written to an app's Redis, without touching the app's keys.",
  ];
}

function describeData({ data, support }: DrillMeasurement, words: OutageWords): string {
  const storage = support.storage?.name;
  if (data === undefined || storage === undefined) return '';
  const { replicatedPercent: percent, afterSeconds } = data;
  const after = `${formatDuration(afterSeconds * 1000)} after the ${words.start}`;
  if (percent === 100) return " All of the platform's data is fully replicated.";
  if (percent === null) {
    return ` ${storage}, the platform's storage, did not answer ${after}, so its data may not be fully replicated.`;
  }
  return (
    ` Only ${percent}% of the platform's data was fully replicated ${after}. ` +
    `Wait until ${storage} has copied the rest before you power off another node.`
  );
}

function describeRecovery(part: PartReport, offSeconds: number, words: OutageWords): string {
  const { requests, failed, gaps, recoveredAfterSeconds: after } = part;
  if (requests === 0) return 'not measured';
  if (failed === 0)
    return `did not stop${part.answeredByAnother === 0 ? '' : `, but ${part.answeredByAnother} of the requests needed another router`}`;
  if (after === null) return `not before the ${words.start}`;
  if (after === 0) return `failed only after the ${words.start}`;
  const failsAgain = gaps.some(({ from }) => from >= offSeconds && from > after);
  return `${formatGap(after)}${failsAgain ? `; failed again after the ${words.start}` : ''}`;
}

function describeRest({ facts: { notMoved }, measured }: Input): string | undefined {
  if (notMoved.length === 0) return undefined;
  const rule = ' A node has at most one router, so a router moves only to a node without one.';
  return `Not moved: ${notMoved.map(code).join(', ')}.${measured.placement.before.some(({ isRouter }) => isRouter) ? rule : ''}`;
}

function describeMethod({ facts, measured, availability, isBilled, provider, words }: Input): string {
  const { target, visited, offAt, endedAt } = measured;
  const page = code(`http://${hostOf(visited)}${pageOf(visited.name, target.host).path}`);
  const pause = Math.max(...partsOf(facts.app, measured.support).map(({ id }) => availability(id).longestPauseMs));
  const { before, unmeasuredMs } = availability('web');
  const { status = 200 } = target;
  const exception =
    status < 400 ? '' : `, except for status ${status}, which the app already returned before the ${words.stop}`;
  return [
    `- Requests were counted for ${formatDuration(endedAt - offAt)}, from the ${words.stop} until the nodes were back. This computer sent at most one request a second to each part in the table.`,
    `- As a visitor: ${page} was requested on a new connection each time. Its host name was resolved once a minute, and the requests went to each of its addresses in turn. A request failed if its address did not accept the connection within ${CONNECT_MS / 1000} s, or sent no page within ${ANSWER_MS / 1000} s. The next address was tried only if the connection was refused.`,
    `- At the surviving routers: the same page was requested without DNS, directly from each router that stayed on, one after the other. If one sent no page within ${ANSWER_MS / 1000} s, the next node was tried. That happened to ${facts.livingRouters.answeredByAnother} of the answered requests.`,
    `- An error page counted as a failure${exception}.`,
    ...(facts.app === undefined
      ? []
      : [
          '- The health check of each router was requested too. The routers count as healthy when as many answer as before the drill, or when one answers on every surviving node.',
        ]),
    `- ${measured.support.method}`,
    `- Times count from the moment at which ${words.beginning}. Two requests to a part were at most ${formatDuration(pause)} apart, so the length of a gap may be wrong by that much.`,
    `- Before the ${words.stop}, ${before.failed} of ${before.sent} requests to ${page} failed.`,
    ...(unmeasuredMs === 0
      ? []
      : [
          `- This computer was asleep or offline for ${formatDuration(unmeasuredMs)}. That time was not measured and is gray in the timeline.`,
        ]),
    ...(canPowerOn({ provider })
      ? []
      : [
          '- The servers stayed on, and their services were killed. Such a server refuses connections at once, whereas a dead server would keep visitors waiting.',
        ]),
    ...(isBilled ? [`- Powered-off ${machineWord({ provider })}s are still billed.`] : []),
  ].join('\n');
}

function describeSpeed(speed: Speed | undefined): string {
  if (speed === undefined) return '';
  if (speed === 'max') return ', which runs as fast as possible';
  return speed === 1
    ? ', which runs as fast as real time'
    : `, which runs at up to ${speed} times the speed of real time`;
}

function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string =>
    `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
  return [line(head), line(head.map(() => '---')), ...rows.map(line)].join('\n');
}

const code = (text: string): string => `\`${text.replaceAll('`', '')}\``;

/** VS Code's preview shows images from data URIs. */
const toDataUri = (svg: string): string => `data:image/svg+xml;base64,${Buffer.from(svg).toString('base64')}`;
