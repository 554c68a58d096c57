import { HIDDEN } from '../../core/hiding/mask';
import { stripColours } from '../../core/parse/lines';
import { secretHider } from '../../core/hiding/hideSecrets';
import { LIMITS } from '../../protocol/rules';
import { readEnvironments } from '../apps/variables/environments';
import { HidingQueue } from '../apps/variables/hideOutput';
import { runInContainer } from '../apps/containers/oneOff';
import { sendBytes, type Stream } from '../stream';
import { lines } from '../system/lines';
import { keptInLog } from './keepInLog';
import type { Operation } from './operation';
import type { RequestOf, TerminalResult } from './request';
import { unlessStalled } from './stalledReader';

/** What plain `run` may do to the data of a command. */
const CHANGES = {
  hidden: 'hidden secrets in the output',
  split: `split lines of more than ${LIMITS.lineLength} characters`,
  characters: 'removed or replaced characters that are not plain text',
} as const;
type Change = keyof typeof CHANGES;

/** The second one stands for bytes that are not UTF-8. */
const NOT_PLAIN = /[^\P{C}\t]|\uFFFD/u;

const countHidden = (text: string): number => text.split(HIDDEN).length;

async function runPlain(stream: Stream, app: string, command: string): Promise<number> {
  const changes = new Set<Change>();
  const hideSecrets = secretHider((await readEnvironments(app)).hiding.values);
  const hide = (text: string): string => {
    const hidden = hideSecrets(text);
    if (countHidden(hidden) > countHidden(text)) changes.add('hidden');
    return hidden;
  };
  const queue = new HidingQueue(hide, ({ text }) => stream.send({ event: 'output', text }));
  async function* notingReturns(output: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
    for await (const chunk of output) {
      if (chunk.includes('\r')) changes.add('characters');
      yield chunk;
    }
  }
  const read = async (output: AsyncIterable<Buffer>): Promise<void> => {
    for await (const text of lines(notingReturns(output), LIMITS.lineLength, () => changes.add('split'))) {
      if (NOT_PLAIN.test(stripColours(text))) changes.add('characters');
      queue.add({ text });
      await stream.drained();
    }
  };
  const exitCode = await runInContainer(app, command, { signal: stream.signal, stdin: stream.body, read }).finally(() =>
    queue.flush(),
  );
  const done = Object.entries(CHANGES).flatMap(([change, text]) => (changes.has(change as Change) ? text : []));
  if (done.length > 0)
    stream.send({
      event: 'warning',
      text: `"run" has ${done.join(', and ')}. To pass data through unchanged, use "run --raw".`,
    });
  return exitCode;
}

const runRaw = (stream: Stream, app: string, command: string): Promise<number> =>
  runInContainer(app, command, {
    signal: stream.signal,
    stdin: stream.body,
    async read(output, to) {
      for await (const bytes of output) await sendBytes(stream, to, bytes);
    },
  });

export function runInApp(operation: Operation, { line, raw }: RequestOf<'run'>): Promise<TerminalResult> {
  const run = raw ? runRaw : runPlain;
  return keptInLog(operation, `run ${raw ? '--raw ' : ''}${line}`, async () => ({
    lines: [],
    exitCode: await unlessStalled(operation, (stream) => run(stream, operation.app.name, line)),
  }));
}
