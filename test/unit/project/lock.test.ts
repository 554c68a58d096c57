import assert from 'node:assert/strict';
import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import fs, { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';
import path from 'node:path';
import { after, before, describe, it } from 'node:test';
import { pathToFileURL } from 'node:url';

const LOCK = pathToFileURL(path.resolve('scripts/shared/lock.mjs')).href;

/** Comes in, does a little, goes out: two that overlap write "in in out out". */
const SCRIPT = `
  import { appendFileSync } from 'node:fs';
  import { alone } from '${LOCK}';
  const [file, log] = process.argv.slice(-2);
  alone(file, () => {
    appendFileSync(log, 'in\\n');
    for (const end = performance.now() + 60; performance.now() < end; );
    appendFileSync(log, 'out\\n');
  });`;

async function exitCode(child: ChildProcess): Promise<unknown> {
  const [code] = (await once(child, 'exit')) as [unknown];
  return code;
}

describe('what one process does at a time', () => {
  let folder: string;
  let lock: string;
  let log: string;
  before(() => {
    folder = mkdtempSync(path.join(os.tmpdir(), 'deis-lock-'));
    lock = path.join(folder, '.installing');
    log = path.join(folder, 'log');
  });
  after(() => {
    rmSync(folder, { recursive: true });
  });
  const start = (): ChildProcess =>
    spawn(process.execPath, ['--input-type=module', '-e', SCRIPT, lock, log], { stdio: 'inherit' });

  it('Work under a lock is done by one process after another', async () => {
    assert.deepEqual(await Promise.all([start(), start(), start()].map(exitCode)), [0, 0, 0]);
    assert.equal(readFileSync(log, 'utf8'), 'in\nout\n'.repeat(3));
    assert.equal(existsSync(lock), false);
  });

  it('A lock whose holder died is taken over', async () => {
    const { pid } = spawnSync(process.execPath, ['-e', '']);
    writeFileSync(lock, String(pid));

    assert.equal(await exitCode(start()), 0);
    assert.equal(existsSync(lock), false);
  });

  it('A lock stays with the process that takes it at the moment when it is released', async (t) => {
    const { alone } = (await import(LOCK)) as { alone: (file: string, work: () => void) => void };
    const events: string[] = [];
    const take = (): void => writeFileSync(lock, String(process.ppid));
    take();
    t.mock.method(fs, 'readFileSync', () => {
      rmSync(lock);
      events.push('released');
      if (events.length === 1) take();
      throw Object.assign(new Error('released'), { code: 'ENOENT' });
    });
    syncBuiltinESMExports();
    try {
      alone(lock, () => events.push('work'));
    } finally {
      t.mock.restoreAll();
      syncBuiltinESMExports();
    }

    assert.deepEqual(events, ['released', 'released', 'work']);
  });
});
