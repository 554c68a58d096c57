import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { createHash, getCiphers } from 'node:crypto';
import { it } from 'node:test';
import { promisify } from 'node:util';

it('Tests, and the programs that they start, have only the algorithms of Electron', async () => {
  assert.ok(!getCiphers().includes('chacha20'));
  assert.throws(() => createHash('sha3-256'), /Electron has no sha3-256/);

  const { stdout } = await promisify(execFile)(process.execPath, ['--print', 'require("crypto").getCiphers().join()']);
  assert.equal(stdout.trim(), getCiphers().join());
});
