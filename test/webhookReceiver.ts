import { once } from 'node:events';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import type { TestContext } from 'node:test';

/** Records the requests to `origin` until the test ends. */
export async function startReceiver(
  t: TestContext,
  address: string,
  answer: (reply: http.ServerResponse) => unknown = (reply) => reply.end(),
) {
  const requests: (Pick<http.IncomingMessage, 'method' | 'url' | 'headers'> & { body: string })[] = [];
  const server = http.createServer((request, reply) => {
    void text(request).then((body) => {
      requests.push({ method: request.method, url: request.url, headers: request.headers, body });
      answer(reply);
    });
  });
  await once(server.listen(0, address), 'listening');
  t.after(() => server.close().closeAllConnections());
  return { origin: `http://${address}:${(server.address() as AddressInfo).port}`, requests };
}
