/** The restore test of Redis. It loads the keys of each Redis in the newest backup of the apps into a scratch server, and counts them. */
import type { RestoreTest } from '../../core/model/data/backups';
import { hasCode, messageOf } from '../errors';
import type { Author } from './author';
import { keysFile, readContents } from './contents';
import { withSavedKeys, withScratchServer } from './redisKeys';
import type { Repository } from './repository';

/** The result is in a record that every node reads all the time. */
const MAX_DETAIL = 600;

export async function testRedis(repository: Repository, author: Author, signal: AbortSignal): Promise<RestoreTest> {
  await repository.open();
  const backup = (await repository.listApps(author))[0]?.id;
  if (backup === undefined) {
    const detail = 'The bucket has no backup of the apps. Check what deletes its objects.';
    return { outcome: 'failed', testedAt: Date.now(), detail };
  }
  let keys = 0;
  let subject = '';
  try {
    for (const { name, redis } of (await readContents(repository, backup)).apps) {
      if (redis?.hasSnapshot === false && !redis.isCache) {
        const detail = `It lacks the keys of the Redis of ${name}, which could not be saved. Run Back Up Now, and test again.`;
        return { outcome: 'failed', testedAt: Date.now(), backup, detail };
      }
      if (redis?.hasSnapshot !== true) continue;
      subject = `It is the Redis of ${name}. `;
      const saved = { memoryMb: redis.memoryMb, read: () => repository.readFile(backup, keysFile(name)), signal };
      keys += await withSavedKeys(saved, (load) => withScratchServer(signal, load));
    }
    return { outcome: 'passed', testedAt: Date.now(), backup, keys };
  } catch (error) {
    signal.throwIfAborted();
    const detail = `${subject}${messageOf(error)}`.slice(0, MAX_DETAIL);
    return { outcome: hasCode(error, 'diskFull') ? 'skipped' : 'failed', testedAt: Date.now(), backup, detail };
  }
}
