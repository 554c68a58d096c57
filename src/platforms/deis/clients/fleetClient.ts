import { ClusterError } from '../../../core/model/errors';
import { parseInstances, parseMachines, parseUnit, parseUnits, type Page } from './fleet';
import { badReply } from '../../../core/parse/reply';
import type { HttpReply, HttpRequest, NodeConnection } from '../../../core/ports/nodeConnection';
import type { FleetApi } from './fleetApi';
import { expectStatus, request } from './fleetRequest';
import { checkDesiredState, checkOptions, checkUnitName, haveSameContents } from './unitRules';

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
