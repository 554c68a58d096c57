/** Loads the keys of a backup into the Redis of an app that is being restored, and has no process yet. */
import type { Input, Result } from '../../../protocol';
import type { Agent } from '../../apps/agent';
import { withLock } from '../../apps/changes/change';
import { openRepository } from '../../backups/backupStreams';
import { keysFile, readContents } from '../../backups/contents';
import { countKeys, EMPTY, sendCommands, withSavedKeys, type Server } from '../../backups/redisKeys';
import { updateApp } from '../../cluster/appRecord';
import type { Store } from '../../cluster/redisRecord';
import { readState } from '../../cluster/state';
import { AgentError, messageOf } from '../../errors';
import { mustSend } from '../../redis/client';
import { liveSettings, loginOf } from '../../redis/settings';
import type { Stream } from '../../stream';
import { reportIfUnexpected } from '../../system/unexpected';
import { appExists, savedAppOf } from './beginApp';
import { isUnfinished } from './findApps';

/** A Redis that was full would refuse its last keys. Each node reserves twice the limit. */
async function withMoreMemory(store: Store, work: () => Promise<unknown>): Promise<void> {
  const setLimit = (limit: string) => mustSend(loginOf(store), ['CONFIG', 'SET', 'maxmemory', limit]);
  try {
    if (!store.isCache) await setLimit(`${2 * store.memoryMb}mb`);
    await work();
  } finally {
    await setLimit(liveSettings(store).maxmemory).catch(reportIfUnexpected);
  }
}

/** The commands of a restore come from a bucket, so they get only the rights of the app. */
const serverOf = (store: Store, signal: AbortSignal): Server => ({
  login: { ...loginOf(store), user: 'default', password: store.password },
  signal,
});

/** For the end of a pause, so that the jobs of the backup don't run again. */
export async function emptyRedis(app: string, signal: AbortSignal): Promise<void> {
  const store = (await readState()).redis?.stores.find((each) => each.app === app);
  if (store === undefined) return;
  await sendCommands(serverOf(store, signal), EMPTY).catch((error: unknown) => {
    signal.throwIfAborted();
    const cause = `The Redis of ${app} was not emptied, so the app stays paused. ${messageOf(error)}`;
    throw new AgentError('failed', `${cause} Check its Redis row, then end the pause again.`);
  });
}

export async function restoreRedis(
  agent: Agent,
  { signal }: Stream,
  { bucket, id, app }: Input<'restoreRedis'>,
): Promise<Result<'restoreRedis'>> {
  const repository = await openRepository(bucket, signal);
  const { redis } = savedAppOf(await readContents(repository, id), app);
  return await withLock(agent, { app, what: 'restore', signal }, async (_, old) => {
    const state = await readState();
    const { restore } = old;
    if (restore?.stage !== 'data' || restore.backup?.startsWith(id) !== true || !isUnfinished(old))
      throw appExists(state, app);
    const store = state.redis?.stores.find((each) => each.app === app);
    if (store === undefined)
      throw new AgentError('notFound', `The Redis of ${app} is missing. Run Restore Cluster again.`);
    const server = serverOf(store, signal);
    try {
      // Only the keys of an earlier attempt of this restore are replaced.
      if (restore.filledRedis === store.id) await sendCommands(server, EMPTY);
      if (redis?.hasSnapshot !== true) return { notes: [] };
      if ((await countKeys(server)).all > 0)
        return { notes: [`The Redis of ${app} has keys, so those of the backup were not loaded.`] };
      await updateApp(app, (record) => ({ ...record, restore: { ...restore, filledRedis: store.id } }));
      const saved = { memoryMb: redis.memoryMb, read: () => repository.readFile(id, keysFile(app)), signal };
      await withSavedKeys(saved, (load) =>
        withMoreMemory(store, () => sendCommands(server, EMPTY).then(() => load(server))),
      );
      return { notes: [] };
    } catch (error) {
      signal.throwIfAborted();
      throw new AgentError('failed', `The keys of the Redis of ${app} were not loaded. ${messageOf(error)}`);
    }
  });
}
