import { once } from 'node:events';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Bucket } from '../../../src/core/model/data/backups';

/** The same bucket behind a proxy that notes each request, as `GET /PATH`. */
export async function countRequests(bucket: Bucket): Promise<{ bucket: Bucket; requests: string[]; stop(): void }> {
  const url = new URL(bucket.url);
  const { hostname, port } = url;
  const requests: string[] = [];
  const server = createServer((incoming, reply) => {
    const { method, url: path, headers } = incoming;
    requests.push(`${method} ${path}`);
    const forwarded = request({ hostname, port, method, path, headers }, (answer) =>
      answer.pipe(reply.writeHead(answer.statusCode ?? 502, answer.headers)),
    );
    incoming.pipe(forwarded.on('error', () => reply.destroy()));
  });
  await once(server.listen(0, hostname), 'listening');
  url.port = `${(server.address() as AddressInfo).port}`;
  return { bucket: { ...bucket, url: url.href }, requests, stop: () => server.close().closeAllConnections() };
}
