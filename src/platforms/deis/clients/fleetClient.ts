import { ClusterError } from '../../../core/model/errors';
import { badReply } from '../../../core/parse/reply';
import type { HttpReply, HttpRequest, NodeConnection } from '../../../core/ports/nodeConnection';
import { checkDesiredState, checkOptions, checkUnitName, haveSameContents } from './checkUnits';
import { parseFleetError, parseInstances, parseMachines, parseUnit, parseUnits, type Page } from './fleet';
import type { FleetApi } from './fleetApi';

/** With 100 items a page, more than fleet can handle. */
const MAX_PAGES = 100;

/** Reads all pages of a list. fleet's token is sent back as a query parameter. */
async function readAll<T>(
  node: NodeConnection,
  list: { path: string; parse: (body: string) => Page<T> },
  signal: AbortSignal | undefined,
): Promise<T[]> {
  const items: T[] = [];
  let token: string | undefined;
  for (let count = 0; count < MAX_PAGES; count++) {
    const query = token === undefined ? '' : `?nextPageToken=${encodeURIComponent(token)}`;
    const reply = await request(node, { method: 'GET', path: `${list.path}${query}` }, signal);
    const page = list.parse(expectStatus(node, reply, [200]).body);
    items.push(...page.items);
    if (page.nextPageToken === undefined) {
      return items;
    }
    if (page.nextPageToken === token) {
      throw badReply("fleet's list", 'a page links to itself');
    }
    token = page.nextPageToken;
  }
  throw badReply("fleet's list", `it has more than ${MAX_PAGES} pages`);
}

/** `@` and `:` are not escaped, as in fleetctl. */
const unitPath = (name: string): string =>
  `/fleet/v1/units/${encodeURIComponent(name).replaceAll('%40', '@').replaceAll('%3A', ':')}`;

async function onUnit(
  node: NodeConnection,
  name: string,
  call: Pick<HttpRequest, 'method' | 'body'>,
  signal: AbortSignal | undefined,
): Promise<HttpReply> {
  checkUnitName(name);
  return await request(node, { ...call, path: unitPath(name) }, signal);
}

/** fleet's HTTP API v1 on a node's unix socket. */
export function createFleetApi(): FleetApi {
  const getUnit: FleetApi['getUnit'] = async (node, name, signal) => {
    const reply = await onUnit(node, name, { method: 'GET' }, signal);
    return reply.status === 404 ? undefined : parseUnit(expectStatus(node, reply, [200], name).body);
  };
  return {
    listMachines: (node, signal) => readAll(node, { path: '/fleet/v1/machines', parse: parseMachines }, signal),
    listUnits: (node, signal) => readAll(node, { path: '/fleet/v1/units', parse: parseUnits }, signal),
    listInstances: (node, signal) => readAll(node, { path: '/fleet/v1/state', parse: parseInstances }, signal),
    getUnit,

    async putUnit(node, { name, desiredState, options }, signal) {
      checkUnitName(name);
      checkDesiredState(name, desiredState);
      if (options !== undefined) {
        checkOptions(name, options);
      }
      const body = { contentType: 'application/json', text: JSON.stringify({ name, desiredState, options }) };
      const reply = await onUnit(node, name, { method: 'PUT', body }, signal);
      const { status } = expectStatus(node, reply, [201, 204], name);
      // For an existing unit, fleet 0.11 answers 204 but keeps the old contents; fleet 1.0 replaces them.
      if (status === 204 && options !== undefined) {
        const stored = await getUnit(node, name, signal);
        if (stored !== undefined && !haveSameContents(stored.options, options)) {
          throw new ClusterError(
            `fleet did not change ${name}: this version can't replace an existing unit. Destroy the unit first.`,
            { code: 'unitFailed' },
          );
        }
      }
    },

    async deleteUnit(node, name, signal) {
      const reply = await onUnit(node, name, { method: 'DELETE' }, signal);
      expectStatus(node, reply, [204, 404], name);
    },
  };
}

const SOCKET_PATH = '/var/run/fleet.sock';
/** A fleetd that has just lost etcd resets a call after about 10 s. */
const TIMEOUT_MS = 12_000;

/** Sends a request to fleet's socket. SSH errors keep their code; all other failures become fleetUnavailable. */
async function request(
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
function expectStatus(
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
