import { hideGivenValues } from '../../core/hiding/hideValues';
import { HidingQueue } from '../apps/hideOutput';
import { runCommand } from '../apps/oneOff';
import type { Stream } from '../stream';
import { keptInLog } from './keepInLog';
import { readKnownValues } from './knownValues';
import type { Operation } from './operation';
import type { RequestOf, TerminalResult } from './request';

export function runInApp(operation: Operation, { line }: RequestOf<'run'>): Promise<TerminalResult> {
  const { stream, app } = operation;
  return keptInLog(operation, `run ${line}`, async () => {
    const values = await readKnownValues(app.name);
    const queue = new HidingQueue(
      (text) => hideGivenValues(text, values),
      ({ text }) => stream.send({ event: 'output', text }),
    );
    const send: Stream['send'] = (event) => (event.event === 'output' ? queue.add(event) : stream.send(event));
    const { exitCode } = await runCommand({ ...stream, send }, app.name, line).finally(() => queue.flush());
    return { lines: [], exitCode };
  });
}
