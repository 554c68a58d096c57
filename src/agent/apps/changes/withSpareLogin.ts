/**
 * Processes that leak, or whose pools are too large, take every connection that becomes free. So stopping one makes no room, and it could
 * not return. But they can't take the connections of the spare login, with which new processes can start while all old ones serve.
 */
import type { AppRecord } from '../../cluster/appRecord';
import { readRelease } from '../../cluster/releaseRecord';
import { patiently } from '../../docker/api';
import type { Stream } from '../../stream';
import { messageOf } from '../../errors';
import { log, sleep } from '../../system/timing';
import type { Agent } from '../agent';
import { withLogins } from '../containers/oneOff';
import { applyServices, serviceTargets } from '../containers/services';
import { withRestart } from '../releases/releases';
import { countReady, rollOut, tasksOf, type RollOut } from './rollOut';
import { RECOUNT_MS, waitForStopped } from './shortage';

/**
 * Replaces all processes twice: by some with the spare login, and when the old ones have ended, by those that `wanted` asks for.
 * Undefined if the app has no spare login, or needs none.
 */
export async function rollOutWithSpareLogin(
  agent: Agent,
  stream: Stream,
  wanted: RollOut,
  notice = `${wanted.app.name} has taken all its database connections. So its processes are replaced twice, first by some that share a few spare ones. Look for a leak, or make the pools smaller.`,
): Promise<AppRecord | undefined> {
  const { old, app } = wanted;
  const logins = await withLogins(app);
  if (logins === app) return undefined;
  stream.send({ event: 'warning', text: notice });
  // Swarm would restart the processes of the first try with the spare login too, and they would use it up.
  await patiently(async () => {
    await wanted.checkLock();
    await applyServices(old, await readRelease(old.releases[0]));
  }, stream.signal);
  await sleep(RECOUNT_MS / 2, stream.signal);
  const spare = withRestart({ ...app, ...logins }, Object.keys(app.scale));
  // The web processes go last, because they could not return after a failure while an old worker has the connections.
  for (const { type, count } of serviceTargets(app).sort((a, b) => Number(a.type === 'web') - Number(b.type === 'web')))
    await rollOut(agent, stream, { ...wanted, app: { ...spare, scale: { [type]: count } } });
  // The nodes have yet to report that the last old process is stopping.
  await sleep(RECOUNT_MS, stream.signal);
  await waitForStopped(agent, stream, old);
  return await rollOut(agent, stream, { ...wanted, running: spare });
}

/** After a failure. The workers were replaced first, and can't start again while an old web process has the connections. */
export async function returnWorkers(agent: Agent, stream: Stream, wanted: RollOut): Promise<void> {
  const { old } = wanted;
  try {
    const workers = serviceTargets(old).filter(({ type }) => type !== 'web');
    if (workers.length === 0) return;
    const { ready, total } = countReady(workers, await patiently(() => tasksOf(old), stream.signal));
    if (ready === total) return;
    const back = { ...wanted, app: old, data: await readRelease(old.releases[0]) };
    const notice =
      'The change has failed. All processes of the last release start anew, so that its workers get their connections back.';
    await rollOutWithSpareLogin(agent, stream, back, notice);
  } catch (error) {
    // The error of the change says which processes have not returned.
    log(`${old.name} could not return through its spare login: ${messageOf(error)}`);
  }
}
