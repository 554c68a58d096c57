import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { describe, it } from 'node:test';
import { ClusterError } from '../../../../src/core/model/errors';
import { isTransient } from '../../../../src/core/steps/retry';
import type { ExecOptions, NodeConnection } from '../../../../src/core/ports/nodeConnection';
import { callAgent, failedWith, runStream, type Progress } from '../../../../src/platforms/swarm/client';

const { signal } = new AbortController();
const line = (event: object): string => `${JSON.stringify(event)}\n`;
const nodeWith = (parts: Partial<NodeConnection>): NodeConnection =>
  ({ endpoint: { name: 'web-1' }, ...parts }) as NodeConnection;
const replying = (event: object): NodeConnection =>
  nodeWith({ request: () => Promise.resolve({ status: 200, headers: {}, body: line(event) }) });

/** Prints the chunks, and stops when it is cancelled. */
const printing = (chunks: readonly string[], onInput?: (input: Buffer) => void): NodeConnection =>
  nodeWith({
    async exec(_, { stdinStream, onStdout, signal: cancel }: ExecOptions = {}) {
      if (stdinStream !== undefined) onInput?.(await buffer(stdinStream));
      for (const chunk of chunks) {
        onStdout?.(chunk);
        cancel?.throwIfAborted();
      }
      return { exitCode: 1, signal: null, stdout: '', stderr: 'Cannot find module' };
    },
  });

describe('The client of the agent', () => {
  it('tries again after an agent that is down or has no quorum, but not after a refusal', async () => {
    const down = nodeWith({
      request: () => Promise.reject(new ClusterError('nothing answers', { code: 'commandFailed' })),
    });
    await assert.rejects(callAgent(down, 'apps', {}), (error) => isTransient(error) && String(error).includes('web-1'));
    await assert.rejects(
      callAgent(replying({ event: 'error', code: 'noQuorum', message: 'No leader.' }), 'apps', {}),
      isTransient,
    );
    await assert.rejects(
      callAgent(replying({ event: 'error', code: 'taken', message: 'In use.' }), 'createApp', { app: 'shop' }),
      (error) => failedWith(error, 'taken') && !isTransient(error),
    );
  });

  it('refuses a result of the wrong shape without showing its values', async () => {
    const node = replying({ event: 'done', result: { swarmId: 'a', token: 'secret', address: 'secret' } });
    await assert.rejects(callAgent(node, 'invite', {}), {
      code: 'badReply',
      message: "Can't read the reply of the agent on web-1: address is not valid.",
    });
  });

  it('sends the archive after the request, and reads events that arrive in pieces', async () => {
    const output = { event: 'output', text: 'Step 1' };
    const text = [{ event: 'alive' }, output, { event: 'done', result: { id: 'a1' } }].map(line).join('');
    const changes = { values: {}, replaces: {}, settings: {} };
    const archive = Buffer.from([0, 255, 10, 128]);
    const events: Progress[] = [];
    let input: Buffer = Buffer.alloc(0);
    const node = printing(text.match(/[^]{1,7}/g) ?? [], (bytes) => (input = bytes));
    const options = { signal, archive: Readable.from([archive]), onEvent: (event: Progress) => events.push(event) };
    assert.deepEqual(await runStream(node, 'prepareArchive', { app: 'shop', changes }, options), { id: 'a1' });
    assert.deepEqual(events, [output]);
    assert.deepEqual(input.subarray(input.indexOf('\n') + 1), archive);
  });

  it('gives the last lines of a job that failed', async () => {
    const node = printing([
      line({ event: 'error', code: 'buildFailed', message: 'It failed.', lines: ['tsc: error'] }),
    ]);
    await assert.rejects(runStream(node, 'restart', { app: 'shop' }, { signal }), {
      code: 'buildFailed',
      lines: ['tsc: error'],
    });
  });

  it('skips the greeting of a login, and fails a job that prints something else than events, or ends without a result', async () => {
    const done = line({ event: 'done', result: {} });
    assert.deepEqual(await runStream(printing(['Welcome\n', done]), 'restart', { app: 'shop' }, { signal }), {});
    await assert.rejects(
      runStream(printing([line({ event: 'alive' }), 'Welcome\n', done]), 'restart', { app: 'shop' }, { signal }),
      {
        code: 'badReply',
      },
    );
    await assert.rejects(runStream(printing([]), 'restart', { app: 'shop' }, { signal }), /Cannot find module/);
  });
});
