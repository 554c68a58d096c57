import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { it } from 'node:test';

const HANGS = {
  'blocks the event loop': 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 60_000)',
  waits: 'new Promise((resolve) => setTimeout(resolve, 60_000))',
};

for (const [how, code] of Object.entries(HANGS)) {
  it(`A unit test that ${how} for too long fails with its name`, () => {
    const input = `import { describe, it } from 'node:test';
import { startWatchdog } from './test/unit/watchdog.mjs';
startWatchdog(3);
describe('A server', () => void it('answers', () => ${code}));`;

    const { status, stderr } = spawnSync(process.execPath, ['--input-type=module'], { input, encoding: 'utf8' });

    assert.notEqual(status, 0);
    assert.match(stderr, /The test ".*answers" did not end within 3 seconds/);
  });
}
