import http from 'node:http';
import { abortReason } from '../../adapters/net/abort';
import { ClusterError } from '../../core/model/errors';
import { parseJson } from '../../core/parse/reply';

/** 500 droplets with a dozen ports each have about 200 KiB. */
const MAX_REPLY_BYTES = 8 * 1024 * 1024;

export interface PracticeAddress {
  /** Origin, such as `http://127.0.0.1:8400`. */
  readonly api: string;
  readonly token: string;
}

/** A call to the practice process itself, outside DigitalOcean's API. The default method is GET. */
export interface PracticeCall {
  readonly method?: 'GET' | 'POST' | 'PUT' | 'DELETE';
  readonly path: string;
  readonly body?: object;
}

export interface PracticeReply {
  readonly status: number;
  /** Undefined if it is not JSON. */
  readonly body: unknown;
}

/** Sends a request to the practice process. Resolves when the headers of the reply have arrived. */
export function open(
  { api, token }: PracticeAddress,
  { method = 'GET', path, body }: PracticeCall,
  signal: AbortSignal,
): Promise<http.IncomingMessage> {
  return new Promise((resolve, reject) => {
    const settled = new AbortController();
    const headers = { authorization: `Bearer ${token}`, ...(body && { 'content-type': 'application/json' }) };
    const request = http.request(`${api}${path}`, { method, headers, agent: false });
    const onAbort = (): void => void request.destroy(abortReason(signal));
    signal.addEventListener('abort', onAbort, { once: true, signal: settled.signal });
    request.on('error', (error) => {
      settled.abort();
      reject(signal.aborted ? abortReason(signal) : error);
    });
    request.on('response', (response) => {
      response.on('error', () => undefined);
      response.on('close', () => settled.abort());
      resolve(response);
    });
    request.end(body && JSON.stringify(body));
  });
}

/** Reads a complete reply. @throws Node's error if there is no answer */
export async function call(address: PracticeAddress, what: PracticeCall, signal: AbortSignal): Promise<PracticeReply> {
  const response = await open(address, what, signal);
  const chunks: Buffer[] = [];
  let length = 0;
  for await (const chunk of response) {
    if (Buffer.isBuffer(chunk)) {
      chunks.push(chunk);
      length += chunk.length;
    }
    if (length > MAX_REPLY_BYTES) {
      break;
    }
  }
  return { status: response.statusCode ?? 0, body: parseJson(Buffer.concat(chunks).toString('utf8')) };
}

/** @throws ClusterError practiceUnavailable if the reply is not valid JSON; Node's error if there is no answer */
export async function getJson(address: PracticeAddress, path: string, signal: AbortSignal): Promise<unknown> {
  const { status, body } = await call(address, { path }, signal);
  if (status === 200 && body !== undefined) {
    return body;
  }
  throw unexpected(path, status);
}

export function unexpected(path: string, status: number): ClusterError {
  const message = `Unexpected reply from the practice cloud (${path}, status ${status}).`;
  return new ClusterError(message, { code: 'practiceUnavailable' });
}
