/** The outer half of the rig's only way out: one Unix socket for each package registry. test/cluster/rig/registries.ts is the inner half. */
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import path from 'node:path';

/** Gives {registries, close}. Each of `registries` is {host, port, socket}. */
export async function relayRegistries(folder, urls) {
  const origins = [...new Set(urls.map((url) => new URL(url).origin))].map((origin) => new URL(origin));
  const registries = origins.map(({ hostname, port, protocol }, index) => ({
    host: hostname,
    port: Number(port || (protocol === 'https:' ? 443 : 80)),
    socket: path.join(folder, `relay-${index}`),
  }));
  const servers = registries.map(({ host, port, socket }) =>
    createServer({ allowHalfOpen: true }, (client) => {
      const registry = connect({ host, port, allowHalfOpen: true, noDelay: true });
      client.on('error', () => registry.destroy()).pipe(registry);
      registry.on('error', () => client.destroy()).pipe(client);
    }).listen(socket),
  );
  await Promise.all(servers.map((server) => once(server, 'listening')));
  return { registries, close: () => servers.forEach((server) => server.close()) };
}
