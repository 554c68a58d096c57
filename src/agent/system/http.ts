import { request, type IncomingMessage, type OutgoingHttpHeaders, type ServerResponse } from 'node:http';
import type { Readable } from 'node:stream';
import { SECOND } from './timing';

export type Target = { readonly socketPath: string } | { readonly host: string; readonly port: number };

export interface Ask {
  readonly method?: 'GET' | 'HEAD' | 'POST' | 'PUT' | 'DELETE';
  readonly headers?: OutgoingHttpHeaders;
  readonly body?: string | Buffer | Readable;
  /** The longest silence; 0 for no limit. */
  readonly idleMs?: number;
  readonly signal?: AbortSignal;
}

export class Silence extends Error {}

/** Resolves when the head of the reply has come. The caller reads or resumes the reply. */
export function open(target: Target, path: string, ask: Ask = {}): Promise<IncomingMessage> {
  const { body, idleMs = 10 * SECOND, ...options } = ask;
  return new Promise((resolve, reject) => {
    // Without a pool no request goes to a connection whose node has died.
    const sent = request({ ...target, ...options, path, timeout: idleMs, agent: false }, resolve);
    sent.on('error', reject);
    sent.on('timeout', () => sent.destroy(new Silence(`No answer within ${idleMs / SECOND} s.`)));
    if (typeof body === 'object' && 'pipe' in body) body.on('error', (error) => sent.destroy(error)).pipe(sent);
    else sent.end(body);
  });
}

export async function readAll(stream: AsyncIterable<Buffer>): Promise<Buffer> {
  const chunks: Buffer[] = [];
  for await (const chunk of stream) chunks.push(chunk);
  return Buffer.concat(chunks);
}

export const readJson = async (stream: AsyncIterable<Buffer>): Promise<unknown> =>
  JSON.parse((await readAll(stream)).toString() || 'null') as unknown;

export const answersOk = (target: Target, path: string, ask: Ask = {}): Promise<boolean> =>
  open(target, path, { idleMs: 2 * SECOND, ...ask }).then(
    (reply) => reply.resume().statusCode === 200,
    () => false,
  );

/** Aborts when the reply has ended or its client is gone. */
export function signalOf(reply: ServerResponse): AbortSignal {
  const closed = new AbortController();
  reply.on('close', () => closed.abort());
  return closed.signal;
}

/** Resolves when the client has read what was written, or is gone. */
export async function drained(reply: ServerResponse): Promise<void> {
  if (!reply.writableNeedDrain) return;
  await new Promise<void>((resolve) => {
    const done = (): void => {
      reply.off('drain', done).off('close', done);
      resolve();
    };
    reply.on('drain', done).on('close', done);
  });
}
