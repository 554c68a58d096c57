/** One process at a time: a lock file that holds its holder's id. Plain Node: used before any package is there. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

const LOOK_MS = 200;

/** Runs `work` alone among all processes that name the same file; `waiting` is called once when another one is at it. */
export function alone(file, work, waiting = () => {}) {
  for (let hasTold = false; !take(file); hasTold = true) {
    if (!hasTold) waiting();
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, LOOK_MS);
  }
  try {
    return work();
  } finally {
    rmSync(file, { force: true });
  }
}

/** The same for asynchronous work. */
export async function aloneAsync(file, work) {
  while (!take(file)) await sleep(LOOK_MS);
  try {
    return await work();
  } finally {
    rmSync(file, { force: true });
  }
}

function take(file) {
  try {
    writeFileSync(file, String(process.pid), { flag: 'wx' });
    return true;
  } catch (error) {
    if (error.code !== 'EEXIST') throw error;
    const holder = readHolder(file);
    // Read again, because another process may have removed the lock of the dead holder and taken it.
    if (holder !== undefined && !isAlive(holder) && readHolder(file) === holder) rmSync(file, { force: true });
    return false; // The next look takes it if it is free.
  }
}

/** Undefined while the lock is being written, and when it was just released. */
function readHolder(file) {
  try {
    return Number(readFileSync(file, 'utf8')) || undefined;
  } catch (error) {
    if (error.code === 'ENOENT') return undefined;
    throw error;
  }
}

function isAlive(pid) {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return error.code === 'EPERM';
  }
}
