import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { describe, it } from 'node:test';
import { lastError } from '../../../../src/providers/practice/launch';

/** The output of Node for an uncaught error. */
const wordsOf = (...program: string[]): string =>
  spawnSync(process.execPath, program, { encoding: 'utf8', env: { ...process.env, NODE_OPTIONS: '' } }).stderr;

describe('The last error of a process', () => {
  it('the last error is the message of the uncaught error, not the version of Node', () => {
    assert.equal(
      lastError(wordsOf('-e', 'throw new TypeError("state.json is no state\\nnor JSON")')),
      'state.json is no state',
    );
    assert.equal(
      lastError(wordsOf('-e', 'Promise.reject(Object.assign(new Error("It is locked."), { code: "E" }))')),
      'It is locked',
    );
    assert.match(lastError(wordsOf('/nowhere/main.mjs')) ?? '', /^Cannot find module .*main\.mjs'/);
    assert.match(lastError(wordsOf('--input-type=module', '-e', 'import "/nowhere.mjs"')) ?? '', /^Cannot find module/);
    assert.match(lastError(wordsOf('--input-type=module', '-e', 'const = 1')) ?? '', /^(Unexpected|Missing)/);
  });

  it('the last error is the last line of a program without an uncaught error', () => {
    assert.equal(lastError('Something else first.\nThe disk is full.\n'), 'The disk is full');
  });

  it('the last error is found before a later notice', () => {
    assert.equal(
      lastError('node:fs:1\n  throw e;\n  ^\n\nError: ENOSPC: no space\n    at x (y.js:1:1)\n\nNode.js v20.1.0\n'),
      'ENOSPC: no space',
    );
    assert.equal(lastError('Killed\nNode.js v20.1.0\n'), 'Killed');
  });

  it('there is no last error without output', () => {
    assert.equal(lastError('\n'), undefined);
  });
});
