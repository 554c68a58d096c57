import { ClusterError, invalidInput } from '../../../core/model/errors';
import type { HttpReply, HttpRequest, NodeConnection } from '../../../core/ports/nodeConnection';
import { parseCopy, parseEtcdError, parseHealth, parseKeyValue, parseMember, parseMembers, parseSelf } from './etcd';
import type { EtcdApi } from './etcdApi';

const isNoQuorum = (reply: HttpReply): boolean =>
  reply.status === 503 || (reply.status === 500 && parseEtcdError(reply.body)?.code === 300);

/** Throws a ClusterError for every status except 200 and 201. */
function expectSuccess(node: NodeConnection, reply: HttpReply): HttpReply {
  if (reply.status === 200 || reply.status === 201) {
    return reply;
  }
  if (isNoQuorum(reply)) {
    throw new ClusterError(`etcd on ${node.endpoint.name} has lost quorum. It can't write until more members are up.`, {
      code: 'quorumLost',
      remedy: 'powerOnNode',
    });
  }
  const reason = parseEtcdError(reply.body)?.message ?? 'no reason given';
  throw new ClusterError(`etcd on ${node.endpoint.name} refused (${reply.status}): ${reason}.`, {
    code: 'etcdUnavailable',
  });
}

/** `/deis/platform/domain` → the path below /v2/keys, each part escaped. */
function keyPath(key: string): string {
  const parts = key.split('/').slice(1);
  if (!key.startsWith('/') || parts.some((part) => part === '' || part === '.' || part === '..')) {
    throw invalidInput(`Invalid etcd key: "${key.slice(0, 80)}".`);
  }
  return `/v2/keys/${parts.map(encodeURIComponent).join('/')}`;
}

/** etcd's v2 API on a node's loopback. */
export function createEtcdApi(): EtcdApi {
  const request = createEtcdRequest();
  /**
   * A call that waits for a leader that has just failed ends like one without quorum, although the others have elected a new
   * leader meanwhile. So it is sent again, once. That does no harm, because it only reads, sets or deletes a key.
   */
  const requestKey: EtcdRequest = async (node, call, signal) => {
    const reply = await request(node, call, signal);
    return isNoQuorum(reply) ? await request(node, call, signal) : reply;
  };
  const read = async (node: NodeConnection, path: string, signal?: AbortSignal): Promise<HttpReply> =>
    expectSuccess(node, await request(node, { method: 'GET', path }, signal));

  return {
    async isHealthy(node, signal) {
      const reply = await request(node, { method: 'GET', path: '/health' }, signal);
      // Without a leader the page has status 503, whatever its text is.
      return reply.status === 503 ? false : parseHealth(expectSuccess(node, reply).body);
    },

    listMembers: async (node, signal) => parseMembers((await read(node, '/v2/members', signal)).body),

    async addMember(node, peerUrl, signal) {
      const body = { contentType: 'application/json', text: JSON.stringify({ peerURLs: [peerUrl] }) };
      return parseMember(
        expectSuccess(node, await request(node, { method: 'POST', path: '/v2/members', body }, signal)).body,
      );
    },

    async removeMember(node, id, signal) {
      const reply = await request(node, { method: 'DELETE', path: `/v2/members/${encodeURIComponent(id)}` }, signal);
      // 410 and 404: the member has already been removed.
      if (![204, 404, 410].includes(reply.status)) expectSuccess(node, reply);
    },

    async getCopy(node, signal) {
      const { headers } = await read(node, '/v2/keys/', signal);
      const path = '/v2/keys/_coreos.com/fleet/machines?recursive=true';
      const machines = await request(node, { method: 'GET', path }, signal);
      return parseCopy(headers['x-raft-index'], machines.status === 404 ? '' : expectSuccess(node, machines).body);
    },

    getSelf: async (node, signal) => parseSelf((await read(node, '/v2/stats/self', signal)).body),

    async getKey(node, key, signal) {
      // Without `quorum=true` the member would answer from its own data, which may be old.
      const reply = await requestKey(node, { method: 'GET', path: `${keyPath(key)}?quorum=true` }, signal);
      return reply.status === 404 ? undefined : parseKeyValue(expectSuccess(node, reply).body);
    },

    async setKey(node, key, value, signal) {
      const body = {
        contentType: 'application/x-www-form-urlencoded',
        text: new URLSearchParams({ value }).toString(),
      };
      expectSuccess(node, await requestKey(node, { method: 'PUT', path: keyPath(key), body }, signal));
    },

    async deleteKey(node, key, signal) {
      const reply = await requestKey(node, { method: 'DELETE', path: keyPath(key) }, signal);
      if (reply.status !== 404) {
        expectSuccess(node, reply);
      }
    },
  };
}

/** etcd's default port, and the older one that some images use. */
const PORTS = [2379, 4001] as const;
const TIMEOUT_MS = 10_000;
/**
 * Without quorum, etcd rejects a write or a quorum read after 5 s and two election timeouts: 7 s on CoreOS, 15 s on Debian
 * nodes.
 */
const QUORUM_MS = 20_000;

type Call = Pick<HttpRequest, 'method' | 'path' | 'body'>;
type EtcdRequest = (node: NodeConnection, call: Call, signal: AbortSignal | undefined) => Promise<HttpReply>;

/** Caches for each connection which port has answered. */
function createEtcdRequest(): EtcdRequest {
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
