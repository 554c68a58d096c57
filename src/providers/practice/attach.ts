import { randomUUID } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { createInterface } from 'node:readline';
import * as v from 'valibot';
import { BEAT_PATH, InfoReply, TimeReply, type PracticeInfo, type PracticeTime } from '../../../practice/src/protocol';
import { nodeCode } from '../../adapters/net/dialer';
import { ClusterError } from '../../core/model/errors';
import { parseJson } from '../../core/parse/reply';
import type { Disposable } from '../../core/ports/host';
import { realTime } from '../../core/watch/pollInterval';
import { call, getJson, open, type PracticeAddress } from './get';

/** The part of the lead after which the next beat is sent. The rest is the time that its exchange may take. */
const PAUSE_SHARE = 0.6;

export interface OpenPractice extends PracticeAddress {
  readonly info: PracticeInfo;
}

export interface Attached extends OpenPractice, Disposable {
  /** False as soon as the process has ended. */
  readonly isOpen: boolean;
  /** Receives the speed and the time, with each beat, each second and at each change of the speed. Older practice clouds send none. */
  follow(listener: TimeListener): void;
}

export interface TimeListener {
  readonly onTime: (time: PracticeTime) => void;
  readonly onEnd: () => void;
  /** For how many real milliseconds after the next beat the practice cloud may keep its speed. */
  readonly leadMs: () => number;
}

/**
 * Opens the stream that keeps the process alive. Undefined if nothing listens there, because it is starting or ending.
 * @throws ClusterError practiceUnavailable if something else answers or the token is refused
 */
export async function attach(address: PracticeAddress, limit: AbortSignal): Promise<Attached | undefined> {
  const detach = new AbortController();
  const onLimit = (): void => detach.abort(limit.reason);
  limit.addEventListener('abort', onLimit, { once: true });
  try {
    const window = randomUUID();
    const stream = await open(address, { path: `/practice/attach?window=${window}` }, detach.signal);
    if (stream.statusCode !== 200) {
      throw refused(stream.statusCode ?? 0);
    }
    const info = v.parse(InfoReply, await getJson(address, '/practice/info', detach.signal));
    return hold(stream, window, { ...address, info, dispose: () => detach.abort() });
  } catch (error) {
    detach.abort();
    if (['ECONNREFUSED', 'ECONNRESET', 'EPIPE'].includes(nodeCode(error))) {
      return undefined;
    }
    throw error;
  } finally {
    limit.removeEventListener('abort', onLimit);
  }
}

function hold(stream: IncomingMessage, window: string, facts: OpenPractice & Disposable): Attached {
  const closed = new AbortController();
  stream.on('close', () => closed.abort());
  stream.resume();
  return {
    ...facts,
    follow(listener) {
      const { onTime, onEnd } = listener;
      if (closed.signal.aborted) {
        onEnd();
        return;
      }
      stream.on('close', onEnd);
      const lines = createInterface({ input: stream });
      // It repeats the errors of the stream, after which `close` follows.
      lines.on('error', () => undefined);
      lines.on('line', (line) => {
        const time = v.safeParse(TimeReply, parseJson(line));
        if (time.success) onTime(time.output);
      });
      void sendBeats(facts, window, listener, closed.signal);
    },
    get isOpen() {
      return !closed.signal.aborted;
    },
  };
}

/** A beat waits in the same queues as the window's calls, so the practice cloud slows down when either side is too busy. */
async function sendBeats(
  address: PracticeAddress,
  window: string,
  { onTime, leadMs }: TimeListener,
  closed: AbortSignal,
): Promise<void> {
  while (!closed.aborted) {
    const path = `${BEAT_PATH}?window=${window}&leadMs=${leadMs()}`;
    const reply = await call(address, { path }, closed).catch(() => undefined);
    if (reply?.status === 404) return; // It was started by an older version.
    const time = v.safeParse(TimeReply, reply?.body);
    if (time.success) onTime(time.output);
    await realTime.sleep(leadMs() * PAUSE_SHARE, closed);
  }
}

function refused(status: number): ClusterError {
  const message =
    status === 401 || status === 403
      ? 'Another VS Code with a different token uses the practice cloud. Close it first.'
      : `The practice cloud rejected this window (status ${status}).`;
  return new ClusterError(message, { code: 'practiceUnavailable' });
}
