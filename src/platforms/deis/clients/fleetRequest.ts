import { ClusterError } from '../../../core/model/errors';
import { parseFleetError } from './fleet';
import type { HttpReply, HttpRequest, NodeConnection } from '../../../core/ports/nodeConnection';

const SOCKET_PATH = '/var/run/fleet.sock';
/** A fleetd that has just lost etcd resets a call after about 10 s. */
const TIMEOUT_MS = 12_000;

/** Sends a request to fleet's socket. SSH errors keep their code; all other failures become fleetUnavailable. */
export async function request(
  node: NodeConnection,
  call: Pick<HttpRequest, 'method' | 'path' | 'body'>,
  signal: AbortSignal | undefined,
): Promise<HttpReply> {
  try {
    return await node.request({
      ...call,
      target: { socketPath: SOCKET_PATH },
      timeoutMs: TIMEOUT_MS,
      ...(signal === undefined ? {} : { signal }),
    });
  } catch (error) {
    signal?.throwIfAborted();
    if (ClusterError.is(error, 'sshUnreachable', 'sshAuthFailed', 'sshClosed', 'hostKeyChanged')) {
      throw error;
    }
    throw new ClusterError(`fleet on ${node.endpoint.name} does not answer.`, {
      code: 'fleetUnavailable',
      remedy: 'refresh',
      cause: error,
    });
  }
}

/** Throws a ClusterError for every other status. `subject` is the unit in the request. */
export function expectStatus(
  node: NodeConnection,
  reply: HttpReply,
  expected: readonly number[],
  subject?: string,
): HttpReply {
  if (expected.includes(reply.status)) {
    return reply;
  }
  const reason = parseFleetError(reply.body);
  const where = `fleet on ${node.endpoint.name}`;
  if (reply.status === 503) {
    throw new ClusterError(`${where} has no connection to etcd. It recovers by itself when etcd has quorum.`, {
      code: 'fleetUnavailable',
      remedy: 'refresh',
    });
  }
  if (reply.status >= 500) {
    const hint = subject === undefined ? '' : `, or fleet's data of ${subject} is damaged`;
    throw new ClusterError(`${where} failed (${reply.status}): etcd does not answer${hint}.`, {
      code: 'fleetUnavailable',
      remedy: 'refresh',
    });
  }
  const about = subject ?? 'the request';
  throw new ClusterError(`${where} refused ${about} (${reply.status}): ${reason ?? 'no reason given'}.`, {
    code: reply.status === 409 ? 'notFound' : 'invalidInput',
  });
}
