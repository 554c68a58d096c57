import { decodeText } from '../../core/parse/text';
import { AgentError } from '../errors';
import { TERMINAL_LIMITS } from '../git/sshd';
import type { Stream } from '../stream';
import { SECOND, sleep } from '../system/timing';

interface Expected {
  readonly bytes: number;
  /** The refusal of more than `bytes`. */
  readonly tooLarge: string;
  /** How the command is written with its input. */
  readonly usage: string;
}

async function readAll({ body }: Stream, { bytes, tooLarge }: Expected): Promise<string> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of body) {
    size += chunk.length;
    if (size > bytes) throw new AgentError('invalidInput', tooLarge);
    chunks.push(chunk);
  }
  return decodeText(Buffer.concat(chunks));
}

async function refuseOpenInput({ signal }: Stream, { usage }: Expected): Promise<never> {
  await sleep(TERMINAL_LIMITS.inputSeconds * SECOND, signal);
  throw new AgentError(
    'invalidInput',
    `The input did not end within ${TERMINAL_LIMITS.inputSeconds} seconds, so nothing was changed. Write: ${usage}`,
  );
}

/** The text on a command's standard input. */
export const readInput = (stream: Stream, expected: Expected): Promise<string> =>
  Promise.race([readAll(stream, expected), refuseOpenInput(stream, expected)]);
