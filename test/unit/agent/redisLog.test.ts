import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { it } from 'node:test';
import { trimUnwrittenLog } from '../../../src/agent/redis/units';

it('After a loss of power, a Redis loses only the zeros at the end of its log of writes', async (t) => {
  const folder = mkdtempSync(path.join(os.tmpdir(), 'deis-redis-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const command = '*3\r\n$3\r\nSET\r\n$1\r\na\r\n$2\r\n\0\0\r\n';
  const cases = [
    ['a.1.incr.aof', command, 0],
    ['a.2.incr.aof', command, 199],
    ['a.3.incr.aof', `${command}*3\r\n$3\r\nS`, 200_000],
    ['a.4.incr.aof', '', 2 ** 16],
    ['a.1.base.rdb', 'REDIS\0\0', 0],
  ] as const;
  for (const [name, written, zeros] of cases) writeFileSync(path.join(folder, name), written + '\0'.repeat(zeros));

  await trimUnwrittenLog(folder);
  await trimUnwrittenLog(path.join(folder, 'absent'));

  for (const [name, written] of cases) assert.equal(readFileSync(path.join(folder, name), 'latin1'), written, name);
});
