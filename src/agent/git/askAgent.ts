import { Readable } from 'node:stream';
import * as v from 'valibot';
import { AgentError } from '../errors';
import { STREAM_PATH, AgentEvent } from '../../protocol';
import { open } from '../system/http';
import { jsonLines } from '../system/lines';
import { asPlainLine } from '../system/plainLine';
import { readResult, type Operation, type PushRequest, type PushResult } from './requests';
import { GIT_SOCKET } from './sshd';

export function say(text: string): void {
  process.stderr.write(`${asPlainLine(text)}\n`);
}

/** Shows the agent's progress. */
export async function askAgent<Name extends Operation>(
  request: PushRequest & { readonly operation: Name },
  archive: AsyncIterable<Buffer> | [] = [],
): Promise<PushResult<Name>> {
  let failure: unknown;
  async function* chunks(): AsyncGenerator<Buffer> {
    yield Buffer.from(`${JSON.stringify(request)}\n`);
    yield* archive;
  }
  const body = Readable.from(chunks(), { objectMode: false }).on('error', (error) => (failure = error));
  // With keep-alive, the agent can refuse a push while its archive is still on the way.
  const ask = { method: 'POST', headers: { connection: 'keep-alive' }, body, idleMs: 0 } as const;
  let step = '';
  try {
    for await (const line of jsonLines(await open({ socketPath: GIT_SOCKET }, STREAM_PATH, ask))) {
      const event = v.parse(AgentEvent, line);
      if (event.event === 'done') return readResult<Name>(request.operation, event.result);
      if (event.event === 'output') say(event.text);
      if (event.event === 'warning') say(`Warning: ${event.text}`);
      if (event.event === 'step' && event.text !== step) say(`-----> ${(step = event.text)}`);
      if (event.event !== 'error') continue;
      // The lines of a build or a command have been shown.
      if (!['buildFailed', 'releaseCommandFailed'].includes(event.code)) event.lines?.forEach((text) => say(text));
      throw new AgentError(event.code, event.message);
    }
  } catch (error) {
    if (error instanceof AgentError) throw error;
    if (failure instanceof Error) throw failure;
  }
  throw new AgentError(
    'agentDown',
    'The agent on this node does not answer. Check the state of the app, then push again.',
  );
}
