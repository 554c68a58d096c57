/** The state of each Redis, from the reports of the nodes. */
import { findRedisShortage } from '../../core/model/data/redis';
import type { RedisStatus } from '../../protocol/redis';
import type { Agent } from '../apps/agent';
import type { State } from '../cluster/state';
import { drainedMember } from '../upkeep/placement';
import type { NodeSeen } from './plan';

/** Older agents leave the choice of a primary to Sentinels. */
const TERMS_VERSION = 10;

/** One for each node of the swarm. */
export const readNodes = ({ view, peers }: Agent): (NodeSeen & { hostname: string })[] =>
  view.known.members
    .filter(({ address }) => address !== '')
    .map(({ address, hostname, agentVersion = 0 }) => ({
      address,
      hostname,
      knowsTerms: (peers.lastReport(address)?.agentVersion ?? agentVersion) >= TERMS_VERSION,
      isLeaving: address === drainedMember(view.known.members, view.known.state.turn)?.address,
      report: peers.answers(address) ? peers.lastReport(address)?.redis : undefined,
    }));

export function describeRedis(agent: Agent, state: State = agent.view.known.state): RedisStatus[] {
  const nodes = readNodes(agent);
  return (state.redis?.stores ?? []).map(({ id, app, memoryMb, isCache, members, term = 0 }) => {
    // A report may be from before the election that has just begun.
    const served = [agent.redis, ...nodes.map(({ report }) => report)]
      .map((report) => report?.copies[id]?.served)
      .find((each) => each !== undefined && (each.term ?? 0) >= term);
    const link = state.apps.find(({ name }) => name === app)?.redis;
    return {
      app,
      memoryMb,
      isCache,
      members,
      state: link === undefined ? 'kept' : link.url === undefined ? 'unfinished' : 'attached',
      primary: served?.primary,
      copies: served === undefined ? [] : [served.primary, ...served.replicas],
      usedBytes: served?.usedBytes,
      warnings: nodes.flatMap(({ hostname, report, knowsTerms }) => {
        if (term > 0 && report !== undefined && !knowsTerms)
          return `Apps on ${hostname} can't reach this Redis, because the agent there is too old. Run Repair Cluster.`;
        const problem = report?.problem ?? report?.copies[id]?.problem;
        return problem === undefined ? [] : `Redis has a problem on ${hostname}: ${problem}`;
      }),
    };
  });
}

interface Work {
  readonly shortage?: string | undefined;
  readonly delay?: string;
}

/** Adds what keeps a node that has the turn from going down. `shortage` may last; `delay` ends by itself. */
export function withRedisWork(agent: Agent, address: string, isLeaving: boolean, other: Work): Work {
  const all = describeRedis(agent);
  const primary = all.find((each) => each.primary === address);
  return {
    ...(primary && { delay: `the primary of the Redis of ${primary.app} has not moved yet` }),
    ...other,
    shortage: other.shortage ?? findRedisShortage(all, address, isLeaving),
  };
}
