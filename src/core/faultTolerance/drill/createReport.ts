import { isBilled, isSimulated, type ClusterSpec } from '../../model/cluster';
import type { Speed } from '../../ports/provider';
import { describeReservedIpMove } from './reservedIpMove';
import type { DrillMeasurement } from './measurement';
import type { DrillReport, MoveReport, PartReport } from './drillReport';
import { partsOf } from './parts';
import { lostUnits } from './moves';
import { formatGap, renderReport } from './renderReport';
import { evaluateSamples, recoveryMs, type Availability } from './samples';
import { outageWords, type OutageWords } from '../../model/outage';

const seconds = (ms: number): number => Math.round(ms / 100) / 10;
/** A gap is never rounded to nothing. */
const gapSeconds = (ms: number): number => Math.max(0.1, seconds(ms));

/** `speed` is that of a practice cloud. */
export function createReport(
  measured: DrillMeasurement,
  cluster: string,
  spec: ClusterSpec,
  speed?: Speed,
): DrillReport {
  const { plan, samples, offAt, onAt } = measured;
  const availability = (part: string): Availability => evaluateSamples(samples[part] ?? [], measured);
  const describe = (part: string): PartReport => describePart(part, availability(part), measured);
  const [web, livingRouters] = [describe('web'), describe('livingRouters')];
  const { unmeasuredMs } = availability('web');
  const moved = describeMoves(measured);
  const words = outageWords(spec);
  const { stopping } = plan;
  const facts: Omit<DrillReport, 'markdown'> = {
    cluster,
    nodes: plan.nodes,
    ...(plan.app === undefined ? {} : { app: plan.app }),
    keptAnswering: web.requests > 0 && web.failed === 0,
    summary: [
      summarize(measured, web, livingRouters, words),
      ...(measured.reservedIp === undefined ? [] : [describeReservedIpMove(measured.reservedIp)]),
      ...(unmeasuredMs === 0 || web.requests === 0
        ? []
        : [`${formatGap(gapSeconds(unmeasuredMs))} were not measured, because this computer was asleep or offline.`]),
    ].join(' '),
    offSeconds: seconds(onAt - offAt),
    ...(unmeasuredMs === 0 ? {} : { notMeasuredSeconds: gapSeconds(unmeasuredMs) }),
    parts: partsOf(plan.app, measured.support).flatMap(({ id }) => (id === 'livingRouters' ? [] : [describe(id)])),
    livingRouters,
    moved,
    notMoved: [...measured.notMoved, ...stopping.filter((name) => !moved.some(({ unit }) => unit === name))],
    notBack: measured.notBack,
    ...(measured.data === undefined ? {} : { data: measured.data }),
    ...(measured.reservedIp && { reservedIp: measured.reservedIp }),
  };
  const markdown = renderReport({
    facts,
    measured,
    availability,
    isBilled: isBilled(spec),
    isSimulated: isSimulated(spec),
    provider: spec.provider,
    words,
    speed,
  });
  return { ...facts, markdown };
}

function describePart(part: string, availability: Availability, { offAt, onAt }: DrillMeasurement): PartReport {
  const { sent, failed, detoured, outages, longestOutageMs, longestPauseMs } = availability;
  const recovered = recoveryMs(outages, offAt, onAt);
  return {
    part,
    requests: sent,
    failed,
    answeredByAnother: detoured,
    longestGapSeconds: failed === 0 ? 0 : gapSeconds(longestOutageMs),
    gaps: outages.map(({ from, to }) => ({
      from: seconds(from - offAt),
      to: to === undefined ? null : gapSeconds(to - offAt),
    })),
    recoveredAfterSeconds: recovered === undefined ? null : recovered === 0 ? 0 : gapSeconds(recovered),
    precisionSeconds: seconds(
      outages.length === 0 ? longestPauseMs : Math.max(...outages.map((each) => each.precisionMs)),
    ),
  };
}

function describeMoves({ moved, placement, offAt }: DrillMeasurement): MoveReport[] {
  const lost = lostUnits(placement);
  return moved
    .map(({ name, node, noticedAt, startedAt = noticedAt }) => ({
      unit: name,
      from: lost.find((unit) => unit.name === name)?.node ?? '',
      to: node,
      // The clock of the node may be wrong.
      afterSeconds: seconds(startedAt < offAt || startedAt > noticedAt ? noticedAt - offAt : startedAt - offAt),
    }))
    .sort((a, b) => a.afterSeconds - b.afterSeconds);
}

/** The beginning of the report: what a visitor got, and then whether the cluster could have answered. */
function summarize(
  { plan, visited }: DrillMeasurement,
  web: PartReport,
  livingRouters: PartReport,
  words: OutageWords,
): string {
  const during = `while ${plan.nodes.join(' and ')} ${plan.nodes.length === 1 ? 'was' : 'were'} ${words.stoppedAndStarted}`;
  if (web.requests === 0) return `Nothing was measured ${during}, because this computer was asleep or offline.`;
  const isNeverAnswered = web.failed === web.requests;
  const verdict = web.failed === 0 ? 'kept answering' : isNeverAnswered ? 'did not answer' : 'did not always answer';
  const result =
    isNeverAnswered && visited.addresses.length === 0
      ? `all ${web.requests} requests failed, because ${visited.name} does not resolve`
      : countRequests(web);
  const visitor = `As a visitor, ${plan.app ?? 'the routers'} ${verdict} ${during}: ${result}.`;
  const { answeredByAnother: retried } = livingRouters;
  const retries = retried === 0 ? '' : `; ${retried} needed more than one try`;
  return `${visitor} At the living routers, ${countRequests(livingRouters)}${retries}.`;
}

function countRequests({ requests, failed, longestGapSeconds }: PartReport): string {
  if (requests === 0) return 'nothing was measured';
  return failed === 0
    ? `all ${requests} requests were answered`
    : `${failed} of ${requests} requests failed, and the longest gap was ${formatGap(longestGapSeconds)}`;
}
