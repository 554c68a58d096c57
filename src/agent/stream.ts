import { LastLines } from '../core/deploy/diagnosis/lastLines';
import type { AgentEvent, OutputName } from '../protocol';
import type { Consent } from '../core/model/gate';

/** A request as its handler sees it: the client's connection, over which the handler sends progress. */
export interface Stream {
  /** Aborted when the client is gone. */
  readonly signal: AbortSignal;
  /** The bytes that follow the request's line, such as an archive. */
  readonly body: AsyncIterable<Buffer>;
  /** Who has sent the request, in the sender's own words. */
  readonly by?: string | undefined;
  /** What the sender has agreed to. Absent: nothing. */
  readonly consent?: Consent | undefined;
  readonly send: (event: AgentEvent) => void;
  /** Resolves when the client has caught up. Work with endless output waits for it. */
  readonly drained: () => Promise<void>;
}

export function sendBytes(stream: Omit<Stream, 'body'>, to: OutputName, bytes: Uint8Array): Promise<void> {
  stream.send({ event: 'bytes', to, bytes });
  return stream.drained();
}

/** Sends lines to the client, and keeps the last ones for an error. */
export function outputTo(stream: Stream): { readonly last: string[]; readonly onLine: (text: string) => void } {
  const last = new LastLines();
  return {
    last: last.lines,
    onLine(text) {
      stream.send({ event: 'output', text });
      last.add(text);
    },
  };
}
