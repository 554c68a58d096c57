import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { describe, it, type TestContext } from 'node:test';
import { inFrames, withWholeInput } from '../../../src/agent/apps/containers/wholeInput';

/** Bash and env stand in for BusyBox. The command prints its input, and then a mark that it has seen the end. */
async function run(t: TestContext, frames: Buffer) {
  const [, , , script = '', , ...command] = withWholeInput([
    process.execPath,
    '--eval',
    "process.stdin.on('data', (data) => process.stdout.write(data)).on('end', () => process.stdout.write('END'))",
  ]);
  const child = spawn('bash', ['-c', script, 'env', ...command], { detached: true });
  child.stdin.end(frames);
  const [output] = await Promise.all([buffer(child.stdout), once(child, 'exit')]);
  if (child.signalCode !== null) t.after(() => process.kill(-(child.pid ?? NaN)));
  return { output, signal: child.signalCode };
}

describe('The input of a command', { skip: process.platform !== 'linux' && 'It needs the dd of Linux.' }, () => {
  const chunks = [Buffer.from('0\n'), Buffer.alloc(0), randomBytes(200_000), Buffer.from('last')];
  const frames = () => buffer(inFrames(Readable.from(chunks)));

  it('arrives unchanged, and then ends', async (t) => {
    const { output } = await run(t, await frames());
    assert.ok(output.equals(Buffer.concat([...chunks, Buffer.from('END')])));
  });

  it('travels in few frames of a limited size', async () => {
    const sizes = [];
    const small = Array.from({ length: 256 }, () => Buffer.alloc(2 ** 15));
    for await (const part of inFrames(Readable.from(small))) if (part[0] === 0) sizes.push(part.length);
    assert.ok(sizes.length < 32 && Math.max(...sizes) < 2 ** 21, sizes.join());
  });

  it('gets no last frame if it fails', async () => {
    async function* failing() {
      yield Buffer.from('half');
      throw new Error('The client has left.');
    }
    await assert.rejects(buffer(inFrames(failing())), /has left/);
  });

  it('never seems to end if it was cut off, as when the agent stops', async (t) => {
    for (const length of [0, 4, 100_000, -2, -1]) {
      const { output, signal } = await run(t, (await frames()).subarray(0, length));
      assert.deepEqual([signal, output.toString('latin1').endsWith('END')], ['SIGKILL', false], `${length} bytes`);
    }
  });
});
