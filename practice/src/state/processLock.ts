import {
  closeSync,
  linkSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
  writeSync,
} from 'node:fs';
import { connect } from 'node:net';
import os from 'node:os';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import * as v from 'valibot';
import { PROCESS_FILE, ProcessSchema, type ProcessFacts } from '../protocol';
import { removeUnlessHeld, replaceFile } from './replaceFile';

const LOCK = 'process.lock';
/** A lock this old whose process has no address in the folder is of a dead process: its id has been used again. */
const MAX_STARTING_MS = 10 * 60_000;
/** A lock without an id is being written, or its process died while writing. */
const MAX_WRITING_MS = 2_000;
/** How long a start waits for another process that is starting or ending. */
const PATIENCE_MS = 10_000;
const RETRY_MS = 50;

/** Another practice cloud is using the folder. */
export class FolderInUse extends Error {
  override readonly name = 'FolderInUse';
}

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return error instanceof Error && 'code' in error && error.code === 'EPERM';
  }
}

function readFacts(folder: string): ProcessFacts | undefined {
  try {
    return v.parse(ProcessSchema, JSON.parse(readFileSync(path.join(folder, PROCESS_FILE), 'utf8')));
  } catch {
    return undefined;
  }
}

/** Only a refused connection proves that the process is gone: process ids are reused after a restart of the machine. */
function isListening(api: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(Number(new URL(api).port), '127.0.0.1');
    socket.once('connect', () => {
      socket.destroy();
      resolve(true);
    });
    socket.once('error', () => resolve(false));
  });
}

/** `changing`: it is starting or ending. */
async function stateOf(folder: string, pid: number): Promise<'running' | 'changing' | 'gone'> {
  if (!Number.isInteger(pid) || pid <= 0) return isYoung(folder, MAX_WRITING_MS) ? 'changing' : 'gone';
  // In a container each start may get the same id.
  if (pid === process.pid || !isAlive(pid)) return 'gone';
  const facts = readFacts(folder);
  if (facts?.pid === pid) return (await isListening(facts.api)) ? 'running' : 'gone';
  // After a restart of the computer, another program may have the id.
  return isYoung(folder, Math.min(MAX_STARTING_MS, os.uptime() * 1000)) ? 'changing' : 'gone';
}

function isYoung(folder: string, ms: number): boolean {
  try {
    return Date.now() - statSync(path.join(folder, LOCK)).mtimeMs < ms;
  } catch {
    return false;
  }
}

function tryLock(file: string): boolean {
  let descriptor: number;
  try {
    descriptor = openSync(file, 'wx', 0o600);
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'EEXIST') return false;
    throw error;
  }
  let isWritten = false;
  try {
    isWritten = writeSync(descriptor, String(process.pid)) > 0;
  } finally {
    closeSync(descriptor);
    if (!isWritten) rmSync(file, { force: true }); // The disk is full.
  }
  return true;
}

/** False when the lock is another process's by now, which gets it back. */
function removeDead(file: string, dead: string): boolean {
  const aside = `${file}.${process.pid}`;
  try {
    renameSync(file, aside); // Succeeds for one of several that find it at once.
  } catch {
    return false;
  }
  const isDead = readText(aside) === dead;
  try {
    if (!isDead) linkSync(aside, file); // Unlike a rename, it replaces no lock that is newer still.
  } catch {
    return false;
  } finally {
    rmSync(aside, { force: true });
  }
  return isDead;
}

/** One process per state folder. What a process that was killed left behind is moved away. */
export class ProcessLock {
  private constructor(private readonly folder: string) {}

  /** Waits for a process that is starting or ending. @throws FolderInUse */
  static async acquire(folder: string, patienceMs = PATIENCE_MS): Promise<ProcessLock> {
    const file = path.join(folder, LOCK);
    const end = performance.now() + patienceMs;
    while (!tryLock(file)) {
      const holder = readText(file);
      const state = holder === undefined ? 'changing' : await stateOf(folder, Number(holder));
      if (holder !== undefined && state === 'gone' && removeDead(file, holder)) continue;
      if (state === 'running' || performance.now() >= end) throw inUse(folder);
      await sleep(RETRY_MS);
    }
    // Of a dead process, which may have had the id of this one.
    rmSync(path.join(folder, PROCESS_FILE), { force: true });
    return new ProcessLock(folder);
  }

  /** Writes the address of this process to the folder, where the extension looks for it. */
  async publish(api: string): Promise<void> {
    const facts: ProcessFacts = { pid: process.pid, api, main: process.argv[1] };
    await replaceFile(path.join(this.folder, PROCESS_FILE), JSON.stringify(facts));
  }

  /** Takes the address back. Until `release` the folder is in use: the state has still to be saved. */
  withdraw(): void {
    removeUnlessHeld(path.join(this.folder, PROCESS_FILE));
    try {
      utimesSync(path.join(this.folder, LOCK), new Date(), new Date());
    } catch {
      // The folder has been deleted.
    }
  }

  release(): void {
    if (readText(path.join(this.folder, LOCK)) !== String(process.pid)) return;
    removeUnlessHeld(path.join(this.folder, PROCESS_FILE));
    removeUnlessHeld(path.join(this.folder, LOCK));
  }
}

function inUse(folder: string): FolderInUse {
  const pid = readText(path.join(folder, LOCK)) ?? '';
  const facts = [...(pid === '' ? [] : [`process ${pid}`]), readFacts(folder)?.api ?? []].flat();
  const which = facts.length === 0 ? '' : ` (${facts.join(', ')})`;
  return new FolderInUse(
    `A practice cloud already runs on ${folder}${which}: use that one, end it, or choose another folder with --state.`,
  );
}

function readText(file: string): string | undefined {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return undefined; // It has just been released.
  }
}
