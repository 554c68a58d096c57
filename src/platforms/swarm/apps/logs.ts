import type { Input, LogLine } from '../../../agent/protocol';
import type { LogFollower } from '../../../core/ports/platformApps';
import type { Run } from '../../../core/ports/step';
import { onOneAgent, runJob, type Progress } from '../client';

const format = ({ time, process, version, text }: LogLine): string =>
  `${time.slice(0, 19)}Z ${process} v${version}: ${text}`;

const read = (run: Run, input: Input<'logs'>, onEvent: (event: Progress) => void): Promise<unknown> =>
  onOneAgent(run, (node) => runJob(node, 'logs', input, { signal: run.signal, onEvent }), { needsQuorum: false });

export async function readLogs(run: Run, app: string, lines: number): Promise<string> {
  let text = '';
  await read(run, { app, lines, follow: false }, (event) => {
    if (event.event === 'log') text += `${format(event)}\n`;
  });
  return text;
}

/** When its node fails, the next call goes on through another one. */
export function followLogs(app: string, lines: number): LogFollower {
  /** By process, because the clocks of the nodes differ. */
  const newest = new Map<string, string>();
  return async (run, write) => {
    // A followed log does not tell where its old lines end.
    if (newest.size === 0 && (await readLogs(run, app, 1)) === '') write([]);
    const shown = new Map(newest);
    await read(run, { app, lines, follow: true }, (event) => {
      if (event.event === 'warning') write([event.text]);
      if (event.event !== 'log') return;
      const process = `${event.process} ${event.version}`;
      if (event.time <= (shown.get(process) ?? '')) return;
      newest.set(process, event.time);
      write([format(event)]);
    });
  };
}
