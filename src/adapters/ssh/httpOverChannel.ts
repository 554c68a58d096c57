import http from 'node:http';
import type { Duplex } from 'node:stream';
import type { ClientChannel } from 'ssh2';
import { ClusterError } from '../../core/model/errors';
import type { HttpReply, HttpRequest } from '../../core/ports/nodeConnection';
import { abortReason } from '../net/abort';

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
