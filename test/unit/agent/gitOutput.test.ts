import assert from 'node:assert/strict';
import { it } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { runCommand } from '../../../src/agent/daemon/commands';

it('A command of git ends only when its last line has been read', async (t) => {
  const unread: (() => void)[] = [];
  const written = new Promise((resolve) =>
    t.mock.method(process.stderr, 'write', (text: string, done: () => void = () => undefined) => {
      unread.push(done);
      resolve(text);
    }),
  );
  const ended = runCommand(['agent', 'git-unknown']);
  assert.match(String(await written), /^Error: /);
  assert.equal(await Promise.race([ended, setImmediate('waiting')]), 'waiting');
  for (const read of unread) read();
  assert.equal(await ended, 1);
});
