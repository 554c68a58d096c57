/** Reads what Docker has stored of a container's output. */

import { SECOND } from '../system/timing';
import { describeProcess, LABEL, type ListedContainer } from './containers';
import { openDocker } from './api';
import type { AppLogLine } from '../../core/model/traffic';

export const LOG_TIME = /^[\d-]{10}T[\d:]{8}\.\d{9}Z$/;

/** The messages of a log stream, as many at a time as have arrived. Each has an eight-byte header that ends with its length. */
export async function* logMessages(stream: AsyncIterable<Buffer>): AsyncGenerator<string[]> {
  let rest = Buffer.alloc(0);
  for await (const chunk of stream) {
    rest = Buffer.concat([rest, chunk]);
    const messages: string[] = [];
    while (rest.length >= 8 && rest.length >= 8 + rest.readUInt32BE(4)) {
      const end = 8 + rest.readUInt32BE(4);
      messages.push(rest.toString('utf8', 8, end));
      rest = rest.subarray(end);
    }
    yield messages;
  }
}

export function logSourceOf(container: ListedContainer): Pick<AppLogLine, 'process' | 'version'> {
  const { type, number, version } = describeProcess(container);
  return { process: container.Labels[LABEL.jobName] ?? `${type}.${number}`, version };
}

/** With `after`, it follows the lines after that time until the container ends. Else it gives the last `lines`. */
export async function* readContainerLog(
  container: ListedContainer,
  { lines = 'all', after }: { readonly lines?: string | undefined; readonly after?: string | undefined },
  signal?: AbortSignal,
): AsyncGenerator<AppLogLine[]> {
  const { process, version } = logSourceOf(container);
  const range = after === undefined ? { tail: lines } : { follow: true, since: Math.floor(Date.parse(after) / SECOND) };
  const query = { stdout: true, stderr: true, timestamps: true, ...range };
  const stream = await openDocker(`/containers/${container.Id}/logs`, { query, idleMs: 0, ...(signal && { signal }) });
  const toLine = (entry: string): AppLogLine => {
    const space = entry.indexOf(' ');
    return { time: entry.slice(0, space), process, version, text: entry.slice(space + 1).replace(/\r?\n$/, '') };
  };
  for await (const messages of logMessages(stream))
    yield messages.map(toLine).filter(({ time }) => LOG_TIME.test(time) && time > (after ?? ''));
}
