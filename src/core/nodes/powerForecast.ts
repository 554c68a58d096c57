import { describeCatchingUp, type DatabaseSnapshot } from '../model/data/database';
import { ClusterError } from '../model/errors';
import { joinNames } from '../model/format';
import { describeTolerance, quorumSize, remainingTolerance } from '../model/quorum';
import { describeRedisCopies, spareCopies, type RedisSnapshot } from '../model/data/redis';
import type { PowerOffForecast } from '../model/cluster/requests';
import type { MemberStatus } from '../provision/memberStatus';

/**
 * The quorum after this node is powered off. All configured members count, dead ones too; proxies don't. Members
 * without quorum count as up only when no member has quorum. `leaving`: other nodes that are about to be powered off.
 */
export function forecastPowerOff(
  status: MemberStatus,
  nodeName: string,
  leaving: readonly string[] = [],
  database?: DatabaseSnapshot,
): PowerOffForecast {
  const { consensus, members, answering, inQuorum, mayBeElecting = false } = status;
  const hasQuorum = inQuorum.length > 0 || mayBeElecting;
  const up = hasQuorum && !mayBeElecting ? inQuorum : answering;
  const staying = up.filter((name) => name !== nodeName && !leaving.includes(name));
  const membersUpAfter = staying.length;
  const tolerance = remainingTolerance(members, membersUpAfter);
  const after = `After this, ${membersUpAfter} of ${members} ${consensus} members are up`;
  if (hasQuorum && tolerance >= 0 && database?.isSetUp === true) {
    const stays = (name: string): boolean => staying.includes(name);
    return { membersUpAfter, members, ...forecastCopies(database, stays, tolerance, after) };
  }
  return {
    membersUpAfter,
    members,
    remainingTolerance: tolerance,
    breaksQuorum: !hasQuorum || tolerance < 0,
    sentence:
      answering.length === 0
        ? `No ${consensus} member answers, so the quorum is unknown.`
        : hasQuorum
          ? `${after}; ${describeQuorum(members, membersUpAfter)}.`
          : `Quorum is already lost. ${after}; quorum needs ${quorumSize(members)} that can reach each other.`,
    ...(answering.length === 0 ? { isUnknown: true } : {}),
  };
}

/** For a cluster that keeps its quorum. Without a primary, it is unknown which nodes have the last commits. */
function forecastCopies(
  { primary, copies, wantedCopies, mayFail, catchingUp = [] }: DatabaseSnapshot,
  stays: (name: string) => boolean,
  votesToSpare: number,
  after: string,
): Omit<PowerOffForecast, 'members' | 'membersUpAfter'> {
  const left = copies.filter(stays).length;
  const tolerance = primary === undefined ? -1 : Math.min(votesToSpare, mayFail - (copies.length - left));
  const state =
    primary === undefined
      ? 'the database has no primary'
      : `the database has ${left} of ${wantedCopies} copies${describeCatchingUp(catchingUp.filter(stays))}`;
  if (primary === undefined || tolerance < 0) {
    const sentence = `${after}, but ${state}. It may not accept writes until enough nodes are back.`;
    return { remainingTolerance: tolerance, breaksQuorum: true, endangersData: true, sentence };
  }
  const pause = stays(primary) ? '' : ` ${primary} is the database's primary, so queries fail for up to a minute.`;
  const sentence = `${after}, and ${state}; ${describeTolerance(wantedCopies, left, tolerance)}.${pause}`;
  return { remainingTolerance: tolerance, breaksQuorum: false, sentence };
}

const describeQuorum = (members: number, up: number): string =>
  up < quorumSize(members)
    ? `quorum needs ${quorumSize(members)}, so the cluster can't be changed until enough members are back`
    : describeTolerance(members, up);

/** The error for a caller that did not accept the loss of quorum. */
export function refuseToBreakQuorum(status: MemberStatus, nodeName: string, forecast: PowerOffForecast): ClusterError {
  const { membersUpAfter, members, isUnknown } = forecast;
  if (forecast.endangersData === true)
    return new ClusterError(
      `${forecast.endangersRedis === true ? 'Redis' : 'The database'} can't do without ${nodeName} now. ${forecast.sentence} Wait until more nodes have a current copy.`,
      { code: 'breaksQuorum', remedy: 'refresh' },
    );
  if (isUnknown === true) {
    const reason = status.problem === undefined ? '' : ` ${status.problem}`;
    return new ClusterError(
      `No ${status.consensus} member of ${status.clusterName} answers, so the quorum without ${nodeName} is unknown.${reason} ` +
        'Power on the nodes that are off, or wait until one answers.',
      { code: 'breaksQuorum', remedy: 'refresh' },
    );
  }
  const state =
    status.inQuorum.length === 0 && status.mayBeElecting !== true
      ? 'Quorum is already lost'
      : 'This would break the quorum';
  return new ClusterError(
    `${state}: without ${nodeName}, ${membersUpAfter} of ${members} ${status.consensus} members are up, ${quorumSize(members)} needed. ` +
      'Power on or repair another node first.',
    { code: 'breaksQuorum', remedy: 'powerOnNode' },
  );
}

/** Adds what becomes of each Redis without the nodes that are `leaving`. */
export function withRedisForecast(
  forecast: PowerOffForecast,
  leaving: readonly string[],
  all: readonly RedisSnapshot[] = [],
): PowerOffForecast {
  const after = all.map((redis) => ({ ...redis, copies: redis.copies.filter((name) => !leaving.includes(name)) }));
  const [worst] = after.toSorted((a, b) => spareCopies(a) - spareCopies(b));
  if (worst === undefined || forecast.breaksQuorum) return forecast;
  const spare = spareCopies(worst);
  const state = worst.primary === undefined ? 'has no primary' : `is left with ${describeRedisCopies(worst)}`;
  const fact = `The Redis of ${worst.app} ${state}`;
  if (spare < 0) {
    const sentence = `${fact}. It may not accept writes until enough nodes are back.`;
    return {
      ...forecast,
      remainingTolerance: spare,
      breaksQuorum: true,
      endangersData: true,
      endangersRedis: true,
      sentence,
    };
  }
  const moving = all.filter(({ primary = '' }) => leaving.includes(primary));
  const names = joinNames(moving.map(({ app }) => app));
  const loss =
    moving.length === 1
      ? `The Redis of ${names} loses its primary, so its`
      : `The Redis instances of ${names} lose their primaries, so their`;
  const sentences = [
    forecast.sentence,
    spare < forecast.remainingTolerance && `${fact}, and can spare ${spare === 0 ? 'none' : `only ${spare}`} of them.`,
    moving.length > 0 && `${loss} commands fail for up to 45 seconds.`,
    moving.some(({ isCache }) => isCache) && 'A cache may lose its last writes.',
  ];
  const remainingTolerance = Math.min(forecast.remainingTolerance, spare);
  return { ...forecast, remainingTolerance, sentence: sentences.filter(Boolean).join(' ') };
}
