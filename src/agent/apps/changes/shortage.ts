/** What the nodes report about an app's database connections, and about the processes that may still hold some. */
import { STOP_SECONDS } from '../../../core/defaults/apps';
import type { AppRecord } from '../../cluster/appRecord';
import { readReported, readTroubles } from '../../cluster/peers';
import type { Stream } from '../../stream';
import { every, MINUTE, SECOND } from '../../system/timing';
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

/** Processes that were replaced or scaled down a moment ago may still hold the connections. */
export async function waitForStopped(agent: Agent, stream: Stream, old: AppRecord): Promise<void> {
  const isShort = () => findShortage(agent, old.name) !== undefined;
  const isLeft = () =>
    readReported(agent.peers).containers.some(
      ({ app, type, state }) => app === old.name && (state === 'stopping' || (old.scale[type] ?? 0) === 0),
    );
  if (!isShort() || !isLeft()) return;
  stream.send({ event: 'step', step: 'start', text: 'Waiting for the old processes to close their connections' });
  for await (const waited of every(250, stream.signal))
    if (!isShort() || !isLeft() || waited > STOP_SECONDS.max * SECOND + MINUTE) break;
  for await (const waited of every(250, stream.signal)) if (!isShort() || waited > RECOUNT_MS) break;
}
