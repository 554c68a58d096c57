import http from 'node:http';
import { Readable, type Duplex } from 'node:stream';
import type { ClientChannel } from 'ssh2';
import { ClusterError } from '../../core/model/errors';
import type { ExecResult, HttpReply, HttpRequest } from '../../core/ports/nodeConnection';
import { abortReason } from '../net/abort';
import type { ExecRun } from './exec';

/** fleet's list of 500 units is about 1 MiB. */
const MAX_BODY_BYTES = 16 * 1024 * 1024;

/** Sends one HTTP request over a channel, which is closed afterwards. */
export function requestOverChannel(
  channel: ClientChannel,
  request: HttpRequest,
  signal: AbortSignal,
): Promise<HttpReply> {
  return new Promise((resolve, reject) => {
    const settled = new AbortController();
    // VS Code patches http.request for proxies and drops createConnection, so the request would go to a port of this
    // computer. ClientRequest is not patched.
    const sent = new http.ClientRequest({
      createConnection: () => asSocket(channel),
      method: request.method,
      path: request.path,
      setHost: false,
      headers: {
        host: 'localhost',
        ...request.headers,
        ...(request.body !== undefined && {
          'content-type': request.body.contentType,
          'content-length': Buffer.byteLength(request.body.text),
        }),
      },
    });
    const fail = (error: Error): void => {
      settled.abort();
      sent.destroy();
      reject(error);
    };
    signal.addEventListener('abort', () => fail(abortReason(signal)), { once: true, signal: settled.signal });
    sent.on('error', () => settled.signal.aborted || fail(incompleteReply(request)));
    sent.on('response', (response) => {
      const chunks: Buffer[] = [];
      let length = 0;
      response.on('data', (chunk: Buffer) => {
        chunks.push(chunk);
        length += chunk.length;
        if (length > MAX_BODY_BYTES) {
          fail(
            new ClusterError(`The reply to ${request.method} ${describeTarget(request)} is too large.`, {
              code: 'badReply',
            }),
          );
        }
      });
      response.on('error', () => settled.signal.aborted || fail(incompleteReply(request)));
      response.on('end', () => {
        settled.abort();
        const body = Buffer.concat(chunks).toString('utf8');
        resolve({ status: response.statusCode ?? 0, headers: flatten(response.headers), body });
      });
    });
    sent.end(request.body?.text);
  });
}

/** Does the work of a command that posts its input to `path`, and prints the reply. */
export function relayOverChannel(
  channel: ClientChannel,
  path: string,
  { what, stdin = '', stdinStream = Readable.from([stdin]), onStdout, signal }: ExecRun,
): Promise<ExecResult> {
  return new Promise((resolve, reject) => {
    const settled = new AbortController();
    // With keep-alive, the server can answer while the input is still on the way.
    const headers = { host: 'localhost', connection: 'keep-alive' };
    const sent = new http.ClientRequest({ createConnection: () => asSocket(channel), method: 'POST', path, headers });
    const fail = (error: Error): void => {
      settled.abort();
      sent.destroy();
      reject(error);
    };
    const breakOff = (): void => fail(new ClusterError(`The reply of ${what} is incomplete.`, { code: 'badReply' }));
    signal.addEventListener('abort', () => fail(abortReason(signal)), { once: true, signal: settled.signal });
    stdinStream.on('error', fail);
    sent.on('error', breakOff).on('response', (response) => {
      response.setEncoding('utf8').on('data', (text: string) => onStdout?.(text));
      response.on('error', breakOff).on('end', () => {
        settled.abort();
        resolve({ exitCode: 0, signal: null, stdout: '', stderr: '' });
      });
    });
    stdinStream.pipe(sent);
  });
}

/** The target without the path, which may contain a name or value. */
export function describeTarget({ target }: HttpRequest): string {
  if ('socketPath' in target) return target.socketPath;
  return target.address === undefined ? `port ${target.port}` : `${target.address}:${target.port}`;
}

function incompleteReply(request: HttpRequest): ClusterError {
  return new ClusterError(`The reply to ${request.method} ${describeTarget(request)} is incomplete.`, {
    code: 'badReply',
  });
}

/** node:http calls these methods of a socket. They have no effect on a channel, as in ssh2's own HTTP agents. */
function asSocket(channel: ClientChannel): Duplex {
  const ignore = (): ClientChannel => channel;
  return Object.assign(channel, {
    setKeepAlive: ignore,
    setNoDelay: ignore,
    setTimeout: ignore,
    ref: ignore,
    unref: ignore,
    destroySoon: () => channel.destroy(),
  });
}

function flatten(headers: http.IncomingHttpHeaders): Record<string, string> {
  const flat: Record<string, string> = {};
  for (const [name, value] of Object.entries(headers)) {
    if (value !== undefined) {
      flat[name] = Array.isArray(value) ? value.join(', ') : value;
    }
  }
  return flat;
}
