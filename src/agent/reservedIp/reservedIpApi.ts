/** DigitalOcean's two calls for a reserved IP. The extension says where the API is. */
import { once } from 'node:events';
import * as http from 'node:http';
import * as https from 'node:https';
import * as v from 'valibot';
import { messageOf } from '../errors';
import { readJson } from '../system/http';
import { SECOND } from '../system/timing';

export interface Access {
  readonly ip: string;
  readonly apiUrl: string;
  readonly token: string;
}

export interface Held {
  readonly dropletId: number | undefined;
  /** A move is under way. */
  readonly isLocked: boolean;
}

/** Trying again does not help. */
export class Refused extends Error {}

const REFUSALS: Readonly<Record<number, string>> = {
  401: 'DigitalOcean rejects the token',
  403: 'The token lacks the scope reserved_ip:update',
};

/** No message has a part of the reply, which might repeat the token. */
async function ask({ ip, apiUrl, token }: Access, path: string, json?: unknown): Promise<unknown> {
  const url = new URL(`/v2/reserved_ips/${ip}${path}`, apiUrl);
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
  const body = await readJson(reply).catch(() => undefined);
  if (status < 300) return body;
  const refusal = REFUSALS[status];
  throw refusal === undefined
    ? new Error(`DigitalOcean answers the nodes with status ${status}`)
    : new Refused(refusal);
}

const Reply = v.object({
  reserved_ip: v.object({ droplet: v.nullish(v.object({ id: v.number() })), locked: v.optional(v.boolean(), false) }),
});

export const reservedIpApi = {
  async read(access: Access): Promise<Held> {
    const reply = await ask(access, '');
    if (!v.is(Reply, reply)) throw new Error("DigitalOcean's reply to the nodes is not valid");
    return { dropletId: reply.reserved_ip.droplet?.id, isLocked: reply.reserved_ip.locked === true };
  },
  assign: (access: Access, dropletId: number): Promise<unknown> =>
    ask(access, '/actions', { type: 'assign', droplet_id: dropletId }),
};
