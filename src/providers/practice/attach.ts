import type { IncomingMessage } from 'node:http';
import { createInterface } from 'node:readline';
import * as v from 'valibot';
import { InfoReply, TimeReply, type PracticeInfo, type PracticeTime } from '../../../practice/src/protocol';
import { nodeCode } from '../../adapters/net/dialer';
import { ClusterError } from '../../core/model/errors';
import { parseJson } from '../../core/parse/reply';
import type { Disposable } from '../../core/ports/host';
import { getJson, open, type PracticeAddress } from './get';

export interface OpenPractice extends PracticeAddress {
  readonly info: PracticeInfo;
}

export interface Attached extends OpenPractice, Disposable {
  /** False as soon as the process has ended. */
  readonly isOpen: boolean;
  /** Receives the speed and the time, each second and at each change of the speed. Older practice clouds send none. */
  follow(listener: TimeListener): void;
}

export interface TimeListener {
  readonly onTime: (time: PracticeTime) => void;
  readonly onEnd: () => void;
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
    const stream = await open(address, { path: '/practice/attach' }, detach.signal);
    if (stream.statusCode !== 200) {
      throw refused(stream.statusCode ?? 0);
    }
    const info = v.parse(InfoReply, await getJson(address, '/practice/info', detach.signal));
    return hold(stream, { ...address, info, dispose: () => detach.abort() });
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

function hold(stream: IncomingMessage, facts: OpenPractice & Disposable): Attached {
  let isOpen = true;
  stream.on('close', () => (isOpen = false));
  stream.resume();
  return {
    ...facts,
    follow({ onTime, onEnd }) {
      if (!isOpen) {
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
    },
    get isOpen() {
      return isOpen;
    },
  };
}

function refused(status: number): ClusterError {
  const message =
    status === 401 || status === 403
      ? 'Another VS Code with a different token uses the practice cloud. Close it first.'
      : `The practice cloud rejected this window (status ${status}).`;
  return new ClusterError(message, { code: 'practiceUnavailable' });
}
