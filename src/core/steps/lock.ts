import { randomBytes } from 'node:crypto';
import { constants } from 'node:fs';
import { copyFile, link, mkdir, readFile, writeFile } from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';
import { ClusterError, hasCode } from '../model/errors';
import {
  held,
  isAlive,
  isBeingWritten,
  keepRenewing,
  parseOwner,
  seemsAlive,
  readProcessStart,
  type Owner,
} from './lockOwner';
import { removeFile } from './atomicFile';

export type Activity = Owner['activity'];

const DESCRIPTIONS: Record<Activity, string> = {
  creating: 'it is being set up',
  destroying: 'it is being destroyed',
  working: 'a command is running',
};

export interface Lock {
  release(): Promise<void>;
}

/**
 * Allows one operation at a time on a cluster, across windows and processes, by the file `<id>.lock` beside the
 * journal. The lock of a dead process is taken over. @throws ClusterError locked
 */
export async function acquireLock(file: string, name: string, activity: Activity): Promise<Lock> {
  await mkdir(path.dirname(file), { recursive: true, mode: 0o700 });
  const birth = await readProcessStart(process.pid);
  const nonce = randomBytes(8).toString('hex');
  const owner: Owner = {
    pid: process.pid,
    host: os.hostname(),
    nonce,
    activity,
    isRenewed: true,
    ...(birth === undefined ? {} : { birth }),
  };
  const ownFile = `${file}.${nonce}`;
  await writeFile(ownFile, JSON.stringify(owner), { mode: 0o600 });
  held.add(nonce);
  try {
    await createLockFile(ownFile, file, name);
  } catch (error) {
    held.delete(nonce);
    throw error;
  } finally {
    await removeFile(ownFile);
  }
  const stopRenewing = keepRenewing(file);
  return {
    release: async () => {
      stopRenewing();
      // The nonce stays in `held` until the file is removed, so that the lock does not look stale in between.
      if (held.has(nonce) && (await readOwner(file))?.nonce === nonce) {
        await removeFile(file);
      }
      held.delete(nonce);
    },
  };
}

/** The activity of the current owner in any window. Undefined when the cluster is not locked. */
export async function lockedFor(file: string): Promise<Activity | undefined> {
  const owner = await readOwner(file);
  return owner !== undefined && (await seemsAlive(owner, file)) ? owner.activity : undefined;
}

async function createLockFile(ownFile: string, file: string, name: string): Promise<void> {
  for (let tries = 0; tries < 5; tries++) {
    try {
      await createFrom(ownFile, file);
      return;
    } catch (error) {
      if (!hasCode(error, 'EEXIST')) {
        throw error;
      }
    }
    const text = await readText(file);
    const owner = parseOwner(text);
    if (owner !== undefined && (await isAlive(owner, file))) {
      throw busy(name, owner.activity, held.has(owner.nonce));
    }
    if (owner === undefined && (await isBeingWritten(file))) {
      await new Promise((resolve) => setTimeout(resolve, 100));
    } else if (text !== undefined) {
      await removeStale(ownFile, { file, text }, name);
    }
  }
  throw busy(name, 'working', false);
}

/** Fails with EEXIST when the lock exists. Some file systems, such as that of a USB stick, have no hard links. */
async function createFrom(ownFile: string, file: string): Promise<void> {
  try {
    await link(ownFile, file);
  } catch (error) {
    if (hasCode(error, 'EEXIST')) throw error;
    await copyFile(ownFile, file, constants.COPYFILE_EXCL);
  }
}

/**
 * Removes a stale lock under a second lock, and only if its text has not changed: another process may have replaced it
 * with a valid one.
 */
async function removeStale(ownFile: string, dead: { file: string; text: string }, name: string): Promise<void> {
  const guard = `${dead.file}.stale`;
  await createLockFile(ownFile, guard, name);
  try {
    if ((await readText(dead.file)) === dead.text) {
      await removeFile(dead.file);
    }
  } finally {
    await removeFile(guard);
  }
}

/** `name` is the cluster's name in the tree. */
export function busy(name: string, activity: Activity, isInThisWindow: boolean): ClusterError {
  const where = isInThisWindow ? 'this window' : 'another window';
  return new ClusterError(
    `Cluster ${name} is busy: ${DESCRIPTIONS[activity]} in ${where}. Wait for that to finish or cancel it, then try again.`,
    {
      code: 'locked',
      remedy: 'refresh',
    },
  );
}

const readOwner = async (file: string): Promise<Owner | undefined> => parseOwner(await readText(file));

/** Undefined: the file does not exist. */
async function readText(file: string): Promise<string | undefined> {
  try {
    return await readFile(file, 'utf8');
  } catch (error) {
    return hasCode(error, 'ENOENT') ? undefined : '';
  }
}
