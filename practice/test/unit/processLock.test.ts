import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import fs, { mkdtempSync, readdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { FolderInUse, ProcessLock } from '../../src/state/processLock';

describe('the lock of a state folder', () => {
  let folder: string;
  let file: string;
  beforeEach(() => {
    folder = mkdtempSync(path.join(os.tmpdir(), 'deis-lock-'));
    file = path.join(folder, 'process.lock');
  });
  afterEach(() => rmSync(folder, { recursive: true, force: true }));

  const dead = (): string => String(spawnSync(process.execPath, ['--version']).pid);
  const living = String(process.ppid);

  it('The lock of a dead process is taken over, and what it published is removed', async () => {
    writeFileSync(file, dead());
    writeFileSync(path.join(folder, 'process.json'), '{"pid":1,"api":"http://127.0.0.1:1"}');
    const lock = await ProcessLock.acquire(folder, 0);

    assert.equal(readFileSync(file, 'utf8'), String(process.pid));
    assert.deepEqual(readdirSync(folder), ['process.lock']);
    lock.release();
    assert.deepEqual(readdirSync(folder), []);
  });

  it('Of two processes that find the lock of a dead one, the slower one does not take the new lock away', async () => {
    writeFileSync(file, dead());
    const slower = ProcessLock.acquire(folder, 0); // It has read the old lock and goes on in a later turn.
    writeFileSync(file, living);

    await assert.rejects(slower, FolderInUse);
    assert.equal(readFileSync(file, 'utf8'), living);
    assert.deepEqual(readdirSync(folder), ['process.lock']);
  });

  it('A process that needs minutes to start keeps its lock', async (t) => {
    t.mock.method(os, 'uptime', () => 3_600); // A lock from before the computer started would count as dead.
    writeFileSync(file, living);
    const started = new Date(Date.now() - 5 * 60_000);
    utimesSync(file, started, started);

    await assert.rejects(ProcessLock.acquire(folder, 0), { message: new RegExp(`already runs .*process ${living}`) });
    assert.equal(readFileSync(file, 'utf8'), living);
  });

  it('A start waits until another process has saved its state, which then leaves the new lock alone', async () => {
    const ending = await ProcessLock.acquire(folder);
    await ending.publish('http://127.0.0.1:1');
    writeFileSync(file, living); // A process can't wait for itself.
    utimesSync(file, new Date(0), new Date(0));
    ending.withdraw();
    await assert.rejects(ProcessLock.acquire(folder, 0), FolderInUse);
    const next = ProcessLock.acquire(folder);
    rmSync(file);
    await next;
    writeFileSync(file, living);
    ending.release();

    assert.equal(readFileSync(file, 'utf8'), living);
  });

  it('A start on a full disk leaves no lock behind', async (t) => {
    t.mock.method(fs, 'writeSync', () => {
      throw Object.assign(new Error('ENOSPC: no space left on device, write'), { code: 'ENOSPC' });
    });
    syncBuiltinESMExports();
    try {
      await assert.rejects(ProcessLock.acquire(folder, 0), { code: 'ENOSPC' });
    } finally {
      t.mock.restoreAll();
      syncBuiltinESMExports();
    }

    assert.deepEqual(readdirSync(folder), []);
  });
});
