import { randomUUID } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { hasScope } from '../accounts/accounts';
import type { Cloud } from '../cloud';
import { forbidden, Refusal, unauthorized } from '../refusal';
import { bearerToken, readJson, replyOf, send, type Reply } from './http';
import { RateLimits } from './rateLimit';
import { Router } from './router';
import { absentRoutes } from './absent';
import { accountRoutes } from '../accounts/routes';
import { actionRoutes } from '../droplets/actionRoutes';
import { associatedRoutes } from '../droplets/associatedRoutes';
import { backupRoutes } from '../backups/routes';
import { domainRoutes } from '../domains/routes';
import { dropletRoutes } from '../droplets/routes';
import { firewallRoutes } from '../firewalls/routes';
import { imageRoutes } from '../images/routes';
import { keyRoutes } from '../keys/routes';
import { offerRoutes } from '../catalogue/routes';
import { projectRoutes } from '../projects/routes';
import { reservedIpRoutes } from '../reservedIps/routes';
import { snapshotRoutes } from '../images/snapshotRoutes';
import { tagRoutes } from '../tags/routes';
import { vpcRoutes } from '../vpcs/routes';

export type ApiHandler = (request: IncomingMessage, response: ServerResponse, url: URL) => Promise<void>;

/** DigitalOcean's API v2: who asks, may they, what do they ask; an effect is on disk before it is answered. */
export function createV2Handler(cloud: Cloud, report: (error: unknown) => void): ApiHandler {
  const limits = new RateLimits(cloud.timeline);
  const router = new Router([
    ...accountRoutes,
    ...keyRoutes,
    ...offerRoutes,
    ...imageRoutes,
    ...snapshotRoutes,
    ...backupRoutes,
    ...actionRoutes,
    ...dropletRoutes,
    ...associatedRoutes,
    ...tagRoutes,
    ...firewallRoutes,
    ...vpcRoutes,
    ...domainRoutes,
    ...projectRoutes,
    ...reservedIpRoutes,
    ...absentRoutes,
  ]);

  const answer = async (request: IncomingMessage, url: URL, headers: Record<string, string>): Promise<Reply> => {
    const identity = cloud.accounts.identify(bearerToken(request) ?? '');
    if (identity === undefined) throw unauthorized();
    // A HEAD is answered with the headers of the GET, and by Node without its body.
    const method = request.method === 'HEAD' ? 'GET' : (request.method ?? 'GET');
    const isKeyList = method === 'GET' && url.pathname === '/v2/account/keys';
    Object.assign(headers, limits.take(identity.tokenHash, isKeyList));
    const { route, params } = router.find(method, url.pathname);
    if (!hasScope(identity.scopes, route.scope)) throw forbidden();
    const body = method === 'GET' ? {} : await readJson(request);
    // Not before a DELETE: with less to save, the disk may have room again.
    if (method === 'POST') await cloud.store.savable();
    const reply = route.run({
      cloud,
      identity,
      account: identity.account.uuid,
      url,
      params,
      body,
      headers: request.headers,
    });
    if (method !== 'GET') await cloud.store.saved();
    return reply;
  };

  return async (request, response, url) => {
    const requestId = randomUUID();
    // Its clock is the cloud's, not this machine's.
    const date = new Date(cloud.timeline.now()).toUTCString();
    const headers: Record<string, string> = { 'x-request-id': requestId, date };
    let reply: Reply;
    try {
      reply = await answer(request, url, headers);
    } catch (error) {
      if (!(error instanceof Refusal)) report(error);
      reply = replyOf(error, requestId);
    }
    send(response, { ...reply, headers: { ...headers, ...reply.headers } });
  };
}
