/** Without a cache, restic downloads the bucket's whole index for each database. It holds no rows, and is encrypted like the bucket. */
import { STATE_FOLDER } from '../system/files';
import { runProgram, mustRun } from '../system/program';

export const CACHE = `${STATE_FOLDER}/backup-cache`;
const LARGEST_MB = 200;

export const removeCache = (): Promise<void> => mustRun(['rm', '-rf', CACHE]);

/** restic itself removes what the bucket no longer has, but not the files of a former bucket. */
export async function limitCache(): Promise<void> {
  let megabytes = 0;
  await runProgram(['du', '-sm', CACHE], { onLine: (line) => void (megabytes = parseInt(line) || megabytes) });
  if (megabytes > LARGEST_MB) await removeCache();
}
