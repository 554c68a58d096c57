import { ClusterError } from '../../../core/model/errors';
import type { HttpReply, HttpRequest, NodeConnection } from '../../../core/ports/nodeConnection';

/** etcd's default port, and the older one that some images use. */
const PORTS = [2379, 4001] as const;
const TIMEOUT_MS = 10_000;
/**
 * Without quorum, etcd rejects a write or a quorum read after 5 s and two election timeouts: 7 s on CoreOS, 15 s on Debian
 * nodes.
 */
const QUORUM_MS = 20_000;

type Call = Pick<HttpRequest, 'method' | 'path' | 'body'>;
export type EtcdRequest = (node: NodeConnection, call: Call, signal: AbortSignal | undefined) => Promise<HttpReply>;

/** Caches for each connection which port has answered. */
export function createEtcdRequest(): EtcdRequest {
  const known = new WeakMap<NodeConnection, number>();
  return async (node, call, signal) => {
    const port = known.get(node);
    let failure: unknown;
    for (const candidate of port === undefined ? PORTS : [port]) {
      try {
        const reply = await ask(node, { call, port: candidate }, signal);
        known.set(node, candidate);
        return reply;
      } catch (error) {
        signal?.throwIfAborted();
        failure = error;
        if (ClusterError.is(error, 'timedOut', 'sshUnreachable', 'sshAuthFailed', 'sshClosed', 'hostKeyChanged')) {
          break; // The other port would fail as well.
        }
      }
    }
    if (ClusterError.is(failure, 'sshUnreachable', 'sshAuthFailed', 'sshClosed', 'hostKeyChanged')) {
      throw failure;
    }
    throw new ClusterError(`etcd on ${node.endpoint.name} does not answer.`, {
      code: 'etcdUnavailable',
      remedy: 'refresh',
      cause: failure,
    });
  };
}

const ask = (
  node: NodeConnection,
  { call, port }: { call: Call; port: number },
  signal: AbortSignal | undefined,
): Promise<HttpReply> =>
  node.request({
    ...call,
    target: { port },
    timeoutMs: call.method === 'GET' && !call.path.includes('quorum=true') ? TIMEOUT_MS : QUORUM_MS,
    ...(signal === undefined ? {} : { signal }),
  });
