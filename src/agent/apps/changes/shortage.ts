/** What the nodes report about an app's database connections, and about the processes that may still hold some. */
import { readReported, readTroubles } from '../../cluster/peers';
import { SECOND } from '../../system/timing';
import type { Agent } from '../agent';

/** The primary needs this long to count the connections again, and to share them among the app's databases. */
export const RECOUNT_MS = 6 * SECOND;

/** Present if the app has nearly all the connections that it may have. The empty name stands for all apps together. */
export const findShortage = ({ peers }: Agent, app: string) =>
  readTroubles(peers, app).find(({ kind }) => kind === 'connections');

export function hasTakenAll(agent: Agent, app: string): boolean {
  const shortage = findShortage(agent, app);
  return shortage !== undefined && shortage.count === shortage.most;
}

export const isAnyStopping = ({ peers }: Agent, app: string): boolean =>
  readReported(peers).containers.some((each) => each.app === app && each.state === 'stopping');
