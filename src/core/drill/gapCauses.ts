import { joinNames } from '../model/format';
import type { OutageWords } from '../model/machines/outage';
import type { DrillMeasurement } from './measurement';
import { losesApp, lostUnits } from './moves';
import type { Miss, Sample } from './samples';
import { ANSWER_MS } from './webProbe';

/** Why some of the visitor's requests failed. */
export interface GapCause {
  /** A whole sentence, with the number of requests. */
  readonly text: string;
  readonly advice?: string | undefined;
}

interface Cause {
  /** Follows "3 requests". `places` names the nodes to which they went. */
  describe(places: string): string;
  readonly advice?: string;
}

const DEAD_PROCESSES =
  'A router notices a dead process only after some seconds. With processes on more nodes, which Scale App adds, fewer requests go to a dead one. Clients that repeat a failed request get an answer.';
const RETURNING = 'Clients that repeat a failed request get an answer.';
const MOVING_IP = 'A load balancer with health checks in front of the routers reacts faster than a reserved IP moves.';

function describeAnswer(got: Exclude<Miss['got'], 'noConnection'>): string {
  return got === 'noPage' ? `got no page within ${ANSWER_MS / 1000} s` : `got the status ${got}`;
}

function findCause(measured: DrillMeasurement, { sentAt }: Sample, { address, got }: Miss, words: OutageWords): Cause {
  const { plan, placement, visited, onAt, database, redis } = measured;
  const isOff = plan.nodes.includes(visited.nodes.get(address) ?? '');
  const isReserved = address === visited.reservedIp?.address;
  if (isOff && (got === 'noConnection' || sentAt < onAt))
    return { describe: (places) => `went to ${places}, which had been ${words.stopped}` };
  if (got === 'noConnection') {
    return isReserved && measured.reservedIp !== undefined
      ? { describe: () => 'could not connect to the reserved IP, which had to move to another node', advice: MOVING_IP }
      : { describe: (places) => `could not connect to ${places}` };
  }
  const answered = (places: string): string => `${describeAnswer(got)} from ${places}`;
  const isDuring = ({ from, to }: { from: number; to: number }): boolean => from <= sentAt && sentAt <= to;
  if (losesApp(placement, plan.app) && sentAt < onAt)
    return { describe: (places) => `${answered(places)}, because the app had to start on another node` };
  if (database?.gaps.some(isDuring) === true)
    return { describe: (places) => `${answered(places)} while the database took no writes` };
  if (redis?.gaps.some(isDuring) === true)
    return { describe: (places) => `${answered(places)} while Redis took no writes` };
  if (sentAt >= onAt)
    return { describe: (places) => `${answered(places)} while the nodes were coming back`, advice: RETURNING };
  const lost = lostUnits(placement).filter(({ isWeb, app }) => isWeb && app === plan.app);
  if (lost.length === 0) return { describe: answered };
  const homes = joinNames([...new Set(lost.map(({ node }) => node))].sort());
  return {
    describe: (places) =>
      `${answered(places)}, most likely because a router still forwarded requests to the app's processes on ${homes}`,
    advice: DEAD_PROCESSES,
  };
}

/** The causes of the requests that failed from the power-off on, most frequent first. */
export function findGapCauses(measured: DrillMeasurement, words: OutageWords): GapCause[] {
  const { samples, visited, offAt, endedAt } = measured;
  const groups = new Map<string, { cause: Cause; addresses: string[] }>();
  for (const sample of samples['web'] ?? []) {
    const { miss, sentAt, isUnmeasured } = sample;
    if (miss === undefined || isUnmeasured === true || (sample.endedAt ?? sentAt) < offAt || sentAt >= endedAt)
      continue;
    const cause = findCause(measured, sample, miss, words);
    const group = groups.get(cause.describe('')) ?? { cause, addresses: [] };
    group.addresses.push(miss.address);
    groups.set(cause.describe(''), group);
  }
  const nameOf = (address: string): string =>
    address === visited.reservedIp?.address ? 'the reserved IP' : (visited.nodes.get(address) ?? address);
  return [...groups.values()]
    .sort((a, b) => b.addresses.length - a.addresses.length)
    .map(({ cause, addresses }) => {
      const requests = addresses.length === 1 ? '1 request' : `${addresses.length} requests`;
      const places = joinNames([...new Set(addresses.map(nameOf))].sort());
      return { text: `${requests} ${cause.describe(places)}.`, advice: cause.advice };
    });
}
