/**
 * A node that is a container asks Docker's resolver on its loopback, which its own containers can't reach. Docker would give them
 * 8.8.8.8 instead, which many networks block and which knows no private name. So they ask the node, and it forwards their queries.
 */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { readIfPresent } from '../system/files';
import { SECOND } from '../system/timing';
import { reportIfUnexpected } from '../system/unexpected';

const DNS_PORT = 53;
const DOCKER_RESOLVER = { host: '127.0.0.11', port: DNS_PORT };
const ANSWER_MS = 5 * SECOND;
/** The limit on pending DNS queries. A client retries a query that is dropped. */
const MAX_OPEN = 256;

interface Endpoint {
  readonly host: string;
  readonly port: number;
}

export const namesDockerResolver = (resolvConf: string): boolean =>
  /^\s*nameserver\s+(\S+)/m.exec(resolvConf)?.[1] === DOCKER_RESOLVER.host;

export const needsNameRelay = async (): Promise<boolean> =>
  namesDockerResolver((await readIfPresent('/etc/resolv.conf')) ?? '');

/** Passes on what arrives at `own` by UDP or TCP, until `signal` aborts. */
export async function relayNames(
  { host, port = DNS_PORT }: { readonly host: string; readonly port?: number },
  resolver: Endpoint = DOCKER_RESOLVER,
  signal?: AbortSignal,
): Promise<void> {
  let open = 0;
  const datagrams = createSocket({ type: 'udp4', signal }, (question, client) => {
    if (open >= MAX_OPEN) return;
    open += 1;
    // Each query gets its own socket, because clients choose the same ids.
    const asker = createSocket('udp4');
    asker.send(question, resolver.port, resolver.host);
    once(asker, 'message', { signal: AbortSignal.timeout(ANSWER_MS) })
      .then(([answer]) => datagrams.send(answer as Buffer, client.port, client.address))
      .catch(reportIfUnexpected)
      .finally(() => asker.close(() => (open -= 1)));
  });
  const streams = createServer((client) => {
    const asker = connect(resolver);
    client.setTimeout(2 * ANSWER_MS, () => client.destroy());
    client.on('error', () => undefined).on('close', () => asker.destroy());
    asker.on('error', () => client.destroy());
    client.pipe(asker).pipe(client);
  });
  streams.maxConnections = MAX_OPEN;
  await Promise.all([
    once(datagrams.bind(port, host), 'listening'),
    once(streams.listen({ host, port, signal }), 'listening'),
  ]);
  for (const server of [datagrams, streams]) server.on('error', () => undefined);
}
