/** A user's terminal, from the line that ssh sends to what is printed. Its key may operate apps. */
import assert from 'node:assert/strict';
import { PassThrough, Readable } from 'node:stream';
import { createGitHandler } from '../../../src/agent/daemon/gitSocket';
import { splitRequest } from '../../../src/agent/daemon/socketServer';
import { errorEvent } from '../../../src/agent/errors';
import { GIT_HANDLERS } from '../../../src/agent/git/keys';
import { runLine } from '../../../src/agent/terminal/session';
import type { AgentEvent } from '../../../src/protocol';
import { UNREAD_STREAM } from '../../unit/agent/fakes/fakeCluster';
import { GIT_KEY, type MemoryCluster } from './memoryCluster';

export async function openTerminal(cluster: MemoryCluster) {
  const { nodes } = cluster;
  const [node] = nodes.nodes;
  const handle = createGitHandler(node.agent);
  const setRight = (mayOperate: boolean) =>
    cluster.onAgent((agent) => GIT_HANDLERS.setGitKeyRight(agent, UNREAD_STREAM, { fingerprint: GIT_KEY, mayOperate }));
  await setRight(true);

  /** Time stands still until the test lets it pass. */
  function start(line: string, input: Iterable<Buffer> | AsyncIterable<Buffer> = [], drained = UNREAD_STREAM.drained) {
    const printed = { stdout: '', stderr: '', code: undefined as number | undefined };
    const left = new AbortController();
    function ask(request: AsyncIterable<Buffer>): AsyncIterable<AgentEvent> {
      const events = new PassThrough({ objectMode: true });
      const send = (event: AgentEvent): void => void (events.writableEnded || events.write(event));
      void nodes
        .on(node, async () => {
          const { line: first, body } = await splitRequest(request);
          send({
            event: 'done',
            result: await handle({ ...UNREAD_STREAM, signal: left.signal, body, send, drained }, first),
          });
        })
        .catch((error: unknown) => send(errorEvent(error)))
        .finally(() => events.end());
      return events;
    }
    void runLine(line, GIT_KEY, {
      stdin: () => Readable.from(input),
      write: async (to, data) => void (printed[to] += Buffer.from(data).toString()),
      ask,
    }).then((code) => (printed.code = code));
    return { printed, leave: () => left.abort() };
  }

  async function deis(line: string, input = '') {
    const { printed } = start(line, [Buffer.from(input)]);
    await nodes.until(() => printed.code !== undefined);
    return printed;
  }
  async function stdoutOf(line: string, input = ''): Promise<string> {
    const { stdout, stderr, code } = await deis(line, input);
    assert.equal(code, 0, stderr);
    return stdout;
  }
  async function refusalOf(line: string, input = ''): Promise<string> {
    const { stdout, stderr, code } = await deis(line, input);
    assert.deepEqual([stdout, code], ['', 1]);
    return stderr;
  }
  return { nodes, node, setRight, start, deis, stdoutOf, refusalOf };
}
