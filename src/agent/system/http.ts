import { Agent, request, type IncomingMessage, type OutgoingHttpHeaders, type ServerResponse } from 'node:http';
import type { Readable } from 'node:stream';
import { SECOND } from './timing';
import { fallBackTo } from './unexpected';

export type Target = { readonly socketPath: string } | { readonly host: string; readonly port: number };

export interface RequestOptions {
  readonly method?: 'GET' | 'HEAD' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  readonly headers?: OutgoingHttpHeaders;
  readonly body?: string | Buffer | Readable;
  /** The idle timeout; 0 for no limit. */
  readonly idleMs?: number;
  /** For a reply that is passed on to a reader who may pause. It does not count as idle while it has unread data. */
  readonly waitsForReader?: boolean;
  readonly signal?: AbortSignal;
  /** For frequent requests that change nothing. The kernel tracks each closed connection for a while. */
  readonly reusesConnection?: boolean;
}

export class IdleTimeoutError extends Error {
  readonly code = 'ETIMEDOUT';
}

/** The pool closes an idle connection before an agent (5 s) or a router (8 s) does. */
const pool = new Agent({ keepAlive: true, timeout: 4 * SECOND, maxFreeSockets: 4 });

/** Every request to Docker's API, a registry or another agent goes through `send`. Unit tests replace it, and answer from memory. */
export const transport = { send };

/** Resolves when the head of the reply has come. The caller reads or resumes the reply. */
export const open = (target: Target, path: string, options: RequestOptions = {}): Promise<IncomingMessage> =>
  transport.send(target, path, options);

function send(target: Target, path: string, options: RequestOptions): Promise<IncomingMessage> {
  const { body, idleMs = 10 * SECOND, reusesConnection = false, waitsForReader = false, ...rest } = options;
  return new Promise((resolve, reject) => {
    const sent = request({ ...target, ...rest, path, timeout: idleMs, agent: reusesConnection && pool }, resolve);
    let isAnswered = false;
    sent.on('response', () => (isAnswered = true));
    sent.on('error', (error: NodeJS.ErrnoException) => {
      const wasStale = sent.reusedSocket && !isAnswered && ['ECONNRESET', 'EPIPE'].includes(error.code ?? '');
      if (wasStale) resolve(send(target, path, { ...options, reusesConnection: false }));
      else reject(error);
    });
    const giveUp = (): void => void sent.destroy(new IdleTimeoutError(`No answer within ${idleMs / SECOND} s.`));
    sent.on('timeout', giveUp);
    if (waitsForReader)
      sent.on('response', (reply) => {
        sent.off('timeout', giveUp);
        reply.on('timeout', () => (reply.readableLength > 0 ? reply.setTimeout(idleMs) : giveUp()));
      });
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

export const answersOk = (target: Target, path: string, options: RequestOptions = {}): Promise<boolean> =>
  open(target, path, { idleMs: 2 * SECOND, reusesConnection: true, ...options }).then(
    (reply) => reply.resume().statusCode === 200,
    fallBackTo(false),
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
