import type { ClusterSpec } from '../model/cluster/cluster';
import type { Speed } from '../ports/provider';
import type { DrillMeasurement } from './measurement';
import type { DrillReport, MoveReport, PartReport } from './drillReport';
import { partsOf, evaluateSamples, recoveryMs, type Availability } from './samples';
import { lostUnits } from './moves';
import { renderReport } from './renderReport';
import { outageWords, type OutageWords } from '../model/machines/outage';
import { isBilled } from '../model/machines/providers';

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
  const web = describe('web');
  const livingRouters = describe('livingRouters');
  const { unmeasuredMs } = availability('web');
  const moved = describeMoves(measured);
  const words = outageWords(spec);
  const { stopping } = plan;
  const facts: Omit<DrillReport, 'markdown'> = {
    cluster,
    nodes: plan.nodes,
    ...(plan.app === undefined ? {} : { app: plan.app }),
    keptAnswering: web.requests > 0 && web.failed === 0,
    summary: `${summarize(measured, availability('web'), words)}${summarizeRows(measured)}.`,
    offSeconds: seconds(onAt - offAt),
    ...(unmeasuredMs === 0 ? {} : { notMeasuredSeconds: gapSeconds(unmeasuredMs) }),
    parts: partsOf(plan.app, measured.support).flatMap(({ id }) => (id === 'livingRouters' ? [] : [describe(id)])),
    livingRouters,
    moved,
    notMoved: [...measured.notMoved, ...stopping.filter((name) => !moved.some(({ unit }) => unit === name))],
    notBack: measured.notBack,
    ...(measured.data === undefined ? {} : { data: measured.data }),
    ...(measured.database && { database: measured.database.report }),
    ...(measured.redis && { redis: measured.redis.report }),
    ...(measured.reservedIp && { reservedIp: measured.reservedIp }),
  };
  const markdown = renderReport({
    facts,
    measured,
    availability,
    isBilled: isBilled(spec),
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

/** The verdict, in one sentence: how long the requests of visitors failed. */
function summarize({ plan, visited, samples }: DrillMeasurement, web: Availability, words: OutageWords): string {
  const event = `${plan.nodes.join(' and ')} ${plan.nodes.length === 1 ? 'was' : 'were'} ${words.stopped}`;
  const app = plan.app ?? 'the routers';
  if (web.sent === 0) return `Nothing was measured while ${event}, because this computer was asleep or offline`;
  const caveat =
    web.unmeasuredMs === 0
      ? ''
      : `, not counting ${inSeconds(web.unmeasuredMs)} in which this computer was asleep or offline`;
  if (web.failed === 0) return `${plan.app ?? 'The routers'} kept answering while ${event}${caveat}`;
  // The table rounds the stored tenths of a second, and must show the same number.
  const total = inSeconds(gapSeconds(web.totalOutageMs) * 1000);
  const hasErrorPages = samples['web']?.some(({ miss }) => typeof miss?.got === 'number') === true;
  const got = hasErrorPages ? 'an error or no answer' : 'no answer';
  const verdict = `Visitors got ${got} from ${app} for ${total}${web.outages.length > 1 ? ' in total' : ''}`;
  return web.failed === web.sent && visited.addresses.length === 0
    ? `${verdict}, because ${visited.name} does not resolve`
    : `${verdict} after ${event}${caveat}`;
}

function summarizeRows({ database }: DrillMeasurement): string {
  if (database === undefined) return '';
  const { rowsLost, rowsAcknowledged, secondsWithoutWrites: gap } = database.report;
  const inGaps = database.gaps.length > 1 ? ` in ${database.gaps.length} separate gaps,` : '';
  const writes = gap === 0 ? 'kept taking writes' : `took no writes for ${inSeconds(gap * 1000)}${inGaps}`;
  const rows =
    rowsLost === null ? 'could not be checked for lost rows' : `lost ${rowsLost} of ${rowsAcknowledged} rows`;
  return `; the database ${writes} and ${rows}`;
}

function inSeconds(ms: number): string {
  const rounded = Math.round(ms / 1000);
  return ms < 1000 ? 'less than a second' : rounded === 1 ? '1 second' : `${rounded} seconds`;
}
