/** Reads what Docker has stored of a container's output. */

import { StringDecoder } from 'node:string_decoder';
import { SECOND } from '../system/timing';
import { describeProcess, LABEL, type ListedContainer } from './containers';
import { openDocker } from './api';
import { GAP_CAUSES, type AppLogLine } from '../../core/model/apps/traffic';
import { justAfter } from '../../core/parse/appLog';
import { LIMITS } from '../../protocol/rules';

export const LOG_TIME = /^[\d-]{10}T[\d:]{8}\.\d{9}Z$/;
/** A frame begins with its source, and then has its length in the last four of these bytes. */
const HEADER = 8;
/** The source of Docker's own errors. The others are stdout and stderr. */
const DOCKER_ERROR = 3;

/** Docker leaves half an entry in its file when the disk runs full, and then reads no further. */
export class UnreadableLogError extends Error {
  constructor() {
    super(`Lines are missing, because ${GAP_CAUSES.unreadable}.`);
  }
}

type Printed = Pick<AppLogLine, 'time' | 'text' | 'isStderr'>;

/** Docker cuts a line every 16 KB, also within a letter. Each part has the line's time, and only the last has its end. */
class LineJoiner {
  readonly #decoder = new StringDecoder('utf8');
  #open: Printed | undefined;

  add(frame: Buffer): Printed[] {
    const space = frame.indexOf(' ');
    const time = this.#open?.time ?? frame.toString('latin1', 0, space);
    const part = this.#decoder.write(frame.subarray(space + 1));
    const text = (this.#open?.text ?? '') + part;
    this.#open = undefined;
    if (!LOG_TIME.test(time)) return [];
    if (part.endsWith('\n')) return [{ time, text: text.slice(0, text.endsWith('\r\n') ? -2 : -1) }];
    const isTooLong = text.length > LIMITS.logLineLength;
    this.#open = isTooLong ? { time: justAfter(time), text: '' } : { time, text };
    return isTooLong ? [{ time, text }] : [];
  }

  end(): Printed[] {
    return this.#open === undefined || this.#open.text === '' ? [] : [this.#open];
  }
}

const onStderr = (line: Printed): Printed => ({ ...line, isStderr: true });

/** The lines of a log stream, as many at a time as have arrived. */
async function* printedLines(stream: AsyncIterable<Buffer>): AsyncGenerator<Printed[]> {
  const stdout = new LineJoiner();
  const stderr = new LineJoiner();
  let isUnreadable = false;
  let rest = Buffer.alloc(0);
  for await (const chunk of stream) {
    rest = Buffer.concat([rest, chunk]);
    const lines: Printed[] = [];
    while (rest.length >= HEADER && rest.length >= HEADER + rest.readUInt32BE(4)) {
      const end = HEADER + rest.readUInt32BE(4);
      if (rest[0] === DOCKER_ERROR) isUnreadable = true;
      else if (rest[0] === 1) lines.push(...stdout.add(rest.subarray(HEADER, end)));
      else lines.push(...stderr.add(rest.subarray(HEADER, end)).map(onStderr));
      rest = rest.subarray(end);
    }
    yield lines;
  }
  yield [...stdout.end(), ...stderr.end().map(onStderr)];
  if (isUnreadable) throw new UnreadableLogError();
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
  for await (const printed of printedLines(stream))
    yield printed.filter(({ time }) => time > (after ?? '')).map((line) => ({ ...line, process, version }));
}
