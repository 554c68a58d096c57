import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { HTTP_PORT } from '../../../src/core/model/network';
import { LOOPBACK, publishedPorts } from '../../../src/providers/local/addresses';

const LIMIT_MS = 10_000;

/** The page that the router at a node's address gives for a name. Undefined: the request failed. */
export async function visitRouter(
  address: string,
  host: string,
  port = HTTP_PORT,
  path = '/',
): Promise<string | undefined> {
  try {
    const request = get({
      host: address,
      port,
      path,
      headers: { host },
      agent: false,
      signal: AbortSignal.timeout(LIMIT_MS),
    });
    const [reply] = (await once(request, 'response')) as [IncomingMessage];
    const page = await text(reply);
    return reply.statusCode === 200 ? page : undefined;
  } catch {
    return undefined;
  }
}

/** The same for any kind of node. One on this computer is reached at its published port. */
export function visitNode(address: string, host: string, path?: string): Promise<string | undefined> {
  const port = publishedPorts(address).get(HTTP_PORT);
  return visitRouter(port === undefined ? address : LOOPBACK, host, port, path);
}
