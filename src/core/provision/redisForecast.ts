import { joinNames } from '../model/format';
import { describeRedisCopies, spareCopies, type RedisSnapshot } from '../model/redis';
import type { PowerOffForecast } from '../model/requests';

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
  const moving = all.flatMap(({ app, primary = '' }) => (leaving.includes(primary) ? app : []));
  const sentences = [
    forecast.sentence,
    spare < forecast.remainingTolerance && `${fact}, and can spare ${spare === 0 ? 'none' : `only ${spare}`} of them.`,
    moving.length > 0 &&
      `The Redis of ${joinNames(moving)} loses its primary, so its commands fail for up to 30 seconds, and its last writes may be lost.`,
  ];
  const remainingTolerance = Math.min(forecast.remainingTolerance, spare);
  return { ...forecast, remainingTolerance, sentence: sentences.filter(Boolean).join(' ') };
}
