import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';

const LIMIT_MS = 10_000;

/** The page that the router at a node's address gives for a name. Undefined: the request failed. */
export async function visitRouter(address: string, host: string): Promise<string | undefined> {
  try {
    const request = get({ host: address, headers: { host }, agent: false, signal: AbortSignal.timeout(LIMIT_MS) });
    const [reply] = (await once(request, 'response')) as [IncomingMessage];
    const page = await text(reply);
    return reply.statusCode === 200 ? page : undefined;
  } catch {
    return undefined;
  }
}
