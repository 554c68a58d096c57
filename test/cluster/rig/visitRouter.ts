import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { HTTP_PORT } from '../../../src/core/model/network';
import { LOOPBACK, publishedPorts } from '../../../src/providers/local/addresses';

const LIMIT_MS = 10_000;

/** The error says how the request has failed. */
async function readPage(address: string, host: string, port = HTTP_PORT, path = '/'): Promise<string> {
  const signal = AbortSignal.timeout(LIMIT_MS);
  const request = get({ host: address, port, path, headers: { host }, agent: false, signal });
  const [reply] = (await once(request, 'response')) as [IncomingMessage];
  const page = await text(reply);
  if (reply.statusCode !== 200) throw new Error(`status ${reply.statusCode}, ${JSON.stringify(page.slice(0, 200))}`);
  return page;
}

/** For any kind of node. One on this computer is reached at its published port. */
export function readNodePage(address: string, host: string, path?: string): Promise<string> {
  const port = publishedPorts(address).get(HTTP_PORT);
  return readPage(port === undefined ? address : LOOPBACK, host, port, path);
}

/** The page that the router at a node's address gives for a name. Undefined: the request failed. */
export const visitRouter = (...request: Parameters<typeof readPage>): Promise<string | undefined> =>
  readPage(...request).catch(() => undefined);

/** The same for any kind of node. */
export const visitNode = (...request: Parameters<typeof readNodePage>): Promise<string | undefined> =>
  readNodePage(...request).catch(() => undefined);
