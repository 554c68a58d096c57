import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { closeSync, mkdtempSync, openSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { it, type TestContext } from 'node:test';
import { readAll } from '../../../src/agent/system/http';
import { wholeInput } from '../../../src/agent/terminal/session';

const onLinux = { skip: process.platform !== 'linux' && 'needs GNU tail' };

/** Like sshd, this gives the session a pipe for its output, and closes the other end if the client has left. */
function readInput(t: TestContext, hasLeft: boolean): Promise<Buffer> {
  const folder = mkdtempSync(join(tmpdir(), 'deis-input-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const pipe = join(folder, 'stdout');
  execFileSync('mkfifo', [pipe]);
  const reader = openSync(pipe, 'r+');
  const stdout = openSync(pipe, 'w');
  t.after(() => closeSync(stdout));
  if (hasLeft) closeSync(reader);
  else t.after(() => closeSync(reader));
  return readAll(wholeInput(Readable.from([Buffer.from('rows')]), stdout));
}

it('The input of a terminal ends normally while its client is there', onLinux, async (t) =>
  assert.equal((await readInput(t, false)).toString(), 'rows'),
);

it('The input of a terminal fails if it ends because its client has left', onLinux, (t) =>
  assert.rejects(readInput(t, true), /client has left/),
);
