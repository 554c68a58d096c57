import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { newLines } from '../../../../src/platforms/deis/apps/logs';
import { printable } from '../../../../src/core/parse/printable';

describe('Following the log of an app', () => {
  it('only lines that were added are shown', () => {
    assert.deepEqual(newLines([], ['a', 'b']), ['a', 'b']);
    assert.deepEqual(newLines(['a', 'b'], ['a', 'b']), []);
    assert.deepEqual(newLines(['a', 'b'], ['a', 'b', 'c']), ['c']);
    assert.deepEqual(newLines(['a', 'b', 'a'], ['b', 'a', 'a']), ['a'], 'the oldest line has left the window');
    assert.deepEqual(newLines(['a', 'b'], ['x', 'y']), ['x', 'y'], 'more lines than the window has');
  });

  it('a line keeps its colours but can not control the terminal', () => {
    assert.equal(printable('\x1b[31mred\x1b[0m'), '\x1b[31mred\x1b[0m');
    assert.equal(printable('a\x1b]0;title\x07b\x1b[2Jc\x1b]52;c;Zm9v\x1b\\d\re\x1bcf\x9b5n\t'), 'abcdecf5n\t');
  });
});
