/** Reads and moves a reserved IP through the vendor's API. The extension says where the API is. */
import { once } from 'node:events';
import * as http from 'node:http';
import * as https from 'node:https';
import { DEFAULT_VENDOR } from '../../core/model/machines/providers';
import type { ReservedIpCalls } from '../../core/ports/cloud';
import { RESERVED_IP_CALLS } from '../../providers/reservedIpCalls';
import { messageOf } from '../errors';
import { readJson } from '../system/http';
import { SECOND } from '../system/timing';
import { reportIfUnexpected } from '../system/unexpected';

export interface Access {
  readonly provider?: string | undefined;
  readonly ip: string;
  readonly apiUrl: string;
  readonly token: string;
}

export interface Held {
  readonly instanceId: number | undefined;
  /** A move is under way. */
  readonly isLocked: boolean;
}

/** Trying again does not help. */
export class Refused extends Error {}

function callsOf({ provider = DEFAULT_VENDOR }: Access): ReservedIpCalls {
  const calls = RESERVED_IP_CALLS.get(provider);
  if (calls === undefined) throw new Refused(`The nodes can't move a reserved IP of the provider ${provider}`);
  return calls;
}

/** No message has a part of the reply, which might repeat the token. */
async function ask(access: Access, path: string, json?: unknown): Promise<unknown> {
  const { apiUrl, token } = access;
  const { vendor, scope } = callsOf(access);
  const url = new URL(path, apiUrl);
  const request = (url.protocol === 'https:' ? https : http).request(url, {
    method: json === undefined ? 'GET' : 'POST',
    headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
    agent: false,
    signal: AbortSignal.timeout(8 * SECOND),
  });
  const [reply] = (await once(request.end(JSON.stringify(json)), 'response').catch((error: unknown) => {
    throw new Error(`The nodes can't reach ${url.host}: ${messageOf(error)}`);
  })) as [http.IncomingMessage];
  const { statusCode: status = 500 } = reply;
  const body = await readJson(reply).catch(reportIfUnexpected);
  if (status < 300) return body;
  if (status === 401) throw new Refused(`${vendor} rejects the token`);
  if (status === 403) throw new Refused(`The token lacks the scope ${scope}`);
  throw new Error(`${vendor} answers the nodes with status ${status}`);
}

export const reservedIpApi = {
  async read(access: Access): Promise<Held> {
    const calls = callsOf(access);
    const held = calls.parse(await ask(access, calls.read(access.ip)));
    if (held === undefined) throw new Error(`${calls.vendor}'s reply to the nodes is not valid`);
    return held;
  },
  async assign(access: Access, instanceId: number): Promise<void> {
    const { path, json } = callsOf(access).assign(access.ip, instanceId);
    await ask(access, path, json);
  },
};
