import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import type { ListenOnLoopback } from '../../core/ports/programs';

const MAX_CLIENTS = 100;

export const listenOnLoopback: ListenOnLoopback = async (port, signal, serve) => {
  const server = createServer({ noDelay: true }, (client) => {
    const close = (): void => void client.destroy();
    client.on('error', close);
    serve(client).then(() => client.destroySoon(), close);
  });
  server.maxConnections = MAX_CLIENTS;
  await once(server.listen({ host: '127.0.0.1', port, signal }), 'listening');
  return (server.address() as AddressInfo).port;
};
