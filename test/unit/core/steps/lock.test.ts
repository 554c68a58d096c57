import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readdir, readFile, rm, utimes, writeFile } from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, it, type TestContext } from 'node:test';
import { acquireLock } from '../../../../src/core/steps/lock';
import { code } from '../../fakes/harness';

describe('Lock of a cluster', () => {
  let folder: string;
  let file: string;
  beforeEach(async () => {
    folder = await mkdtemp(path.join(os.tmpdir(), 'deis-lock-'));
    file = path.join(folder, 'deis-abcde.json.lock');
  });
  afterEach(() => rm(folder, { recursive: true, force: true }));

  const owner = async (): Promise<Record<string, unknown>> =>
    JSON.parse(await readFile(file, 'utf8')) as Record<string, unknown>;

  it('A second operation is refused with the activity and the window of the first one', async () => {
    const lock = await acquireLock(file, 'deis-abcde', 'creating');

    await assert.rejects(acquireLock(file, 'deis-abcde', 'destroying'), (error: unknown) => {
      assert.ok(code('locked')(error) && error instanceof Error);
      assert.match(error.message, /being set up in this window\. Wait/);
      return true;
    });

    await lock.release();
    await (await acquireLock(file, 'deis-abcde', 'destroying')).release();
    assert.deepEqual(await readdir(folder), []);
  });

  it('The lock of a live process is respected, that of a dead one is taken over', async () => {
    const lock = await acquireLock(file, 'deis-abcde', 'working');
    const mine = await owner();
    await lock.release();
    const other = spawn(process.execPath, ['-e', 'setInterval(() => {}, 1e6)']);
    await once(other, 'spawn');
    await writeFile(file, JSON.stringify({ ...mine, birth: undefined, pid: other.pid, nonce: 'other' }));

    await assert.rejects(acquireLock(file, 'deis-abcde', 'working'), {
      code: 'locked',
      message: /running in another window/,
    });

    other.kill('SIGKILL');
    await once(other, 'exit');
    await (await acquireLock(file, 'deis-abcde', 'working')).release();
  });

  it('The lock of a dead process is taken over even when another process has its pid', async (t) => {
    const lock = await acquireLock(file, 'deis-abcde', 'working');
    const mine = await owner();
    await lock.release();
    if (mine['birth'] === undefined) {
      t.skip('this system does not provide the start time of a process');
      return;
    }
    await writeFile(file, JSON.stringify({ ...mine, pid: process.ppid, birth: '1', nonce: 'dead' }));

    await (await acquireLock(file, 'deis-abcde', 'working')).release();
  });

  it('A lock that an earlier process with the same pid left behind is taken over', async () => {
    const lock = await acquireLock(file, 'deis-abcde', 'working');
    const mine = await owner();
    await lock.release();
    await writeFile(file, JSON.stringify({ ...mine, nonce: 'earlier' }));

    await (await acquireLock(file, 'deis-abcde', 'working')).release();
  });

  it('The lock of another computer on a shared folder is respected', async () => {
    await writeFile(file, JSON.stringify({ pid: 1, host: 'elsewhere', nonce: 'n', activity: 'creating' }));

    await assert.rejects(acquireLock(file, 'deis-abcde', 'working'), code('locked'));
  });

  /** Lets the timers of `work` run out until it has settled. */
  async function withoutWaiting<T>(t: TestContext, work: () => Promise<T>): Promise<T> {
    t.mock.timers.enable({ apis: ['setTimeout'] });
    const settled = new AbortController();
    const result = work().finally(() => settled.abort());
    result.catch(() => undefined);
    while (!settled.signal.aborted) {
      t.mock.timers.tick(1_000);
      await new Promise((resolve) => setImmediate(resolve));
    }
    return await result;
  }

  it('A lock that its owner no longer renews is taken over, even if this computer had another name then', async (t) => {
    const owner = { pid: 1, host: 'cafe-wifi', nonce: 'n', activity: 'creating', isRenewed: true };
    await writeFile(file, JSON.stringify(owner));

    await assert.rejects(acquireLock(file, 'deis-abcde', 'working'), code('locked'));

    const longAgo = new Date(Date.now() - 3_600_000);
    await utimes(file, longAgo, longAgo);
    const lock = await withoutWaiting(t, () => acquireLock(file, 'deis-abcde', 'working'));
    await lock.release();
  });

  it('A lock that looks abandoned after the computer has slept is respected when its owner renews it', async (t) => {
    const owner = { pid: 1, host: 'cafe-wifi', nonce: 'n', activity: 'creating', isRenewed: true };
    await writeFile(file, JSON.stringify(owner));
    const longAgo = new Date(Date.now() - 3_600_000);
    await utimes(file, longAgo, longAgo);

    const waits = t.mock.method(globalThis, 'setTimeout', (resume: () => void) => {
      void utimes(file, new Date(), new Date()).then(resume);
    });

    await assert.rejects(acquireLock(file, 'deis-abcde', 'working'), code('locked'));
    assert.equal(waits.mock.callCount(), 1);
  });

  it('Exactly one of many processes takes over a stale lock', async () => {
    for (let round = 0; round < 20; round++) {
      await writeFile(file, JSON.stringify({ pid: 2 ** 30, host: os.hostname(), nonce: 'dead', activity: 'working' }));

      const tries = await Promise.allSettled(
        Array.from({ length: 12 }, () => acquireLock(file, 'deis-abcde', 'working')),
      );

      const locks = tries.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
      assert.equal(locks.length, 1);
      await locks[0]?.release();
      assert.deepEqual(await readdir(folder), []);
    }
  });

  it('A lock is taken over from a process that died while taking it over', async () => {
    const dead = JSON.stringify({ pid: 2 ** 30, host: os.hostname(), nonce: 'dead', activity: 'working' });
    await writeFile(file, dead);
    await writeFile(`${file}.stale`, dead);

    await (await acquireLock(file, 'deis-abcde', 'working')).release();
    assert.deepEqual(await readdir(folder), []);
  });
});
