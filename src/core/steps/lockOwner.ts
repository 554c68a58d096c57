import { stat, utimes, readFile } from 'node:fs/promises';
import os from 'node:os';
import * as v from 'valibot';
import { hasCode } from '../model/errors';

/**
 * The start time of a process in clock ticks since boot: field 22 of /proc/PID/stat on Linux (proc(5)), counted from
 * the last parenthesis because the process name may contain any character. Undefined on other systems.
 */
export async function readProcessStart(pid: number): Promise<string | undefined> {
  try {
    const stat = await readFile(`/proc/${pid}/stat`, 'utf8');
    return stat
      .slice(stat.lastIndexOf(')') + 2)
      .split(' ')
      .at(19);
  } catch {
    return undefined;
  }
}

/** How often an owner renews the modification time of its lock file. */
const RENEW_MS = 5_000;
/** A lock that was renewed this recently is held. */
const MAX_AGE_MS = 60_000;
/** Without hard links, a new lock is empty for a moment. */
const WRITING_MS = 2_000;

const ownerSchema = v.object({
  pid: v.number(),
  host: v.string(),
  /** The start time of the process, to recognize a later process with the same pid. Absent where it can't be read. */
  birth: v.optional(v.string()),
  nonce: v.string(),
  /** What the owner does, for other windows to show. */
  activity: v.picklist(['creating', 'destroying', 'working']),
  /** Absent in locks of version 0.1.0, which never renews them. */
  isRenewed: v.optional(v.boolean()),
});
export type Owner = v.InferOutput<typeof ownerSchema>;

/**
 * Nonces of the locks that this process holds. Its pid alone is no proof: an earlier process may have had the same one.
 */
export const held = new Set<string>();

/** Undefined without a text, or when it is incomplete: it is being written, or its process died. */
export function parseOwner(text: string | undefined): Owner | undefined {
  const result = v.safeParse(v.pipe(v.string(), v.parseJson(), ownerSchema), text);
  return result.success ? result.output : undefined;
}

/** Shows that the owner of the lock file lives, until the function that it returns is called. */
export function keepRenewing(file: string): () => void {
  const renew = (): void => {
    const now = new Date();
    utimes(file, now, now).catch(() => undefined); // Being released, or on a read-only disk.
  };
  const timer = setInterval(renew, RENEW_MS);
  timer.unref();
  return () => clearInterval(timer);
}

/** A quick check that is only good enough for display. After the computer has slept, a lock may look abandoned for some seconds. */
export const seemsAlive = async (owner: Owner, file: string): Promise<boolean> =>
  (await checkProcess(owner)) ?? isYoung(await renewedAt(file));

/** The reliable check before a lock is taken over. A lock that looks abandoned is watched until its owner would have renewed it. */
export async function isAlive(owner: Owner, file: string): Promise<boolean> {
  const known = await checkProcess(owner);
  if (known !== undefined) return known;
  const before = await renewedAt(file);
  if (isYoung(before)) return true;
  await new Promise((resolve) => setTimeout(resolve, 2.5 * RENEW_MS));
  return (await renewedAt(file)) !== before;
}

/**
 * Undefined if only the age of the lock can tell. The host name proves nothing when it differs: many computers get a new one
 * with each network. Without a start time, a later process may have the pid.
 */
async function checkProcess(owner: Owner): Promise<boolean | undefined> {
  const unsure = owner.isRenewed === true ? undefined : true;
  if (owner.host !== os.hostname()) return unsure;
  if (owner.pid === process.pid) return held.has(owner.nonce);
  try {
    process.kill(owner.pid, 0);
  } catch (error) {
    if (!hasCode(error, 'EPERM')) return false;
  }
  const birth = await readProcessStart(owner.pid);
  return birth === undefined || owner.birth === undefined ? unsure : birth === owner.birth;
}

async function renewedAt(file: string): Promise<number | undefined> {
  try {
    return (await stat(file)).mtimeMs;
  } catch {
    return undefined; // Just released.
  }
}

export const isBeingWritten = async (file: string): Promise<boolean> => isYoung(await renewedAt(file), WRITING_MS);

/** A time in the future is that of another clock. */
const isYoung = (renewedMs: number | undefined, limitMs = MAX_AGE_MS): boolean =>
  renewedMs !== undefined && Math.abs(Date.now() - renewedMs) < limitMs;
