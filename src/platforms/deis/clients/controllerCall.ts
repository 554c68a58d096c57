import { setTimeout as sleep } from 'node:timers/promises';
import { ClusterError } from '../../../core/model/errors';
import { parseControllerError } from './controller';
import type { HttpReply, HttpRequest, NodeConnection } from '../../../core/ports/nodeConnection';
import type { EtcdApi } from './etcdApi';

const TIMEOUT_MS = 30_000;
const HOST_KEY = '/deis/controller/host';
/** In real time. */
const WATCH_MS = 5_000;
/** While etcd elects a leader, the controller can't renew its address. */
const MAX_MISSING = 6;

export interface Call {
  readonly method: HttpRequest['method'];
  /** Below `/v1`. */
  readonly path: string;
  readonly body?: unknown;
  readonly token?: string | undefined;
  readonly signal?: AbortSignal | undefined;
  /** The controller waits up to 20 minutes for new processes. */
  readonly timeoutMs?: number;
  /** How often a long request looks whether the controller is still there. */
  readonly watchMs?: number | undefined;
}

/** Sends a request to the controller on whichever node it runs. Rejects for every status of 400 and above. */
export async function call(etcd: EtcdApi, node: NodeConnection, request: Call): Promise<HttpReply> {
  const reply = await send(etcd, node, request);
  if (reply.status >= 400) throw describeRefusal(reply);
  return reply;
}

/** The same for any status. */
export async function send(etcd: EtcdApi, node: NodeConnection, request: Call): Promise<HttpReply> {
  const { method, path, body, token, signal, timeoutMs = TIMEOUT_MS, watchMs = WATCH_MS } = request;
  const target = await locate(etcd, node, signal);
  const watch = timeoutMs > TIMEOUT_MS ? watchController(etcd, node, target.address, watchMs) : undefined;
  const signals = [signal, watch?.lost].filter((one) => one !== undefined);
  try {
    return await node.request({
      target,
      method,
      path: `/v1${path}`,
      headers: { accept: 'application/json', ...(token === undefined ? {} : { authorization: `token ${token}` }) },
      ...(body === undefined ? {} : { body: { contentType: 'application/json', text: JSON.stringify(body) } }),
      timeoutMs,
      ...(signals.length === 0 ? {} : { signal: AbortSignal.any(signals) }),
    });
  } catch (error) {
    signal?.throwIfAborted();
    if (watch?.lost.aborted === true) throw stopped();
    if (ClusterError.is(error, 'sshUnreachable', 'sshAuthFailed', 'sshClosed', 'hostKeyChanged')) throw error;
    throw unavailable('does not answer', error);
  } finally {
    watch?.stop();
  }
}

/**
 * `lost` is aborted when the controller runs on another node, or on none for a while. A forwarded connection to a node that has lost
 * its power would stay open.
 */
function watchController(
  etcd: EtcdApi,
  node: NodeConnection,
  address: string,
  watchMs: number,
): { readonly lost: AbortSignal; stop(): void } {
  const lost = new AbortController();
  const ended = new AbortController();
  const watch = async (): Promise<void> => {
    for (let missing = 0; missing < MAX_MISSING;) {
      await sleep(watchMs, undefined, { signal: ended.signal });
      // If etcd does not answer, nothing is known about the controller.
      const current = await etcd.getKey(node, HOST_KEY, ended.signal).catch(() => address);
      if (current !== undefined && current !== address) break;
      missing = current === undefined ? missing + 1 : 0;
    }
    lost.abort();
  };
  void watch().catch(() => undefined); // The request has ended.
  return { lost: lost.signal, stop: () => ended.abort() };
}

/** The error for a reply with a status of 400 or above. */
export function describeRefusal({ status, body }: HttpReply): ClusterError {
  const reason = parseControllerError(body);
  if (status === 401) {
    return new ClusterError('The Deis controller rejected the login.', { code: 'loginRejected', remedy: 'logIn' });
  }
  // The controller is there, but fleet or the app's health check has failed.
  if (status === 503 && reason !== undefined) {
    return new ClusterError(
      `The Deis controller could not complete the change: ${reason.replace(/\.$/, '')}. Run Show App Logs to see why.`,
      { code: 'controllerRefused' },
    );
  }
  if (status >= 500) return unavailable(`failed (${status})${reason === undefined ? '' : `: ${reason}`}`);
  return new ClusterError(`The Deis controller refused the request: ${reason ?? `status ${status}`}`, {
    code: status === 404 ? 'notFound' : 'controllerRefused',
  });
}

/** The controller registers its address in etcd every few seconds while it runs. */
async function locate(
  etcd: EtcdApi,
  node: NodeConnection,
  signal: AbortSignal | undefined,
): Promise<{ readonly address: string; readonly port: number }> {
  const [address, port] = await Promise.all([
    etcd.getKey(node, HOST_KEY, signal),
    etcd.getKey(node, '/deis/controller/port', signal),
  ]);
  if (address === undefined) throw unavailable('is not running');
  return { address, port: Number(port ?? 8000) };
}

/** What the request has changed until then is unknown. */
const stopped = (): ClusterError =>
  new ClusterError(
    'The Deis controller stopped during the request, because its node failed or it was moved to another node. Wait a minute and check the app before you try again.',
    { code: 'controllerUnavailable', remedy: 'refresh' },
  );

const unavailable = (what: string, cause?: unknown): ClusterError =>
  new ClusterError(`The Deis controller ${what}. It may be starting on another node: try again in a minute.`, {
    code: 'controllerUnavailable',
    remedy: 'refresh',
    cause,
  });
