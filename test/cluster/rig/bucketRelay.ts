import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import type { FolderBucket } from '../../../src/core/model/sharedFolders';

/** The same bucket behind a relay that a test can silence. It then accepts connections and never answers, which is the slowest failure. */
export async function relayBucket({ url, accessKeyId, secretAccessKey }: FolderBucket) {
  const { hostname, port, pathname } = new URL(url);
  const sockets = new Set<Socket>();
  let isSilent = false;
  const keep = (socket: Socket): Socket => {
    sockets.add(socket);
    return socket.on('error', () => undefined).on('close', () => sockets.delete(socket));
  };
  const server = createServer({ noDelay: true }, (client) => {
    const upstream = keep(connect({ port: Number(port), host: hostname, noDelay: true }));
    keep(client).on('data', (chunk) => isSilent || upstream.write(chunk));
    upstream.on('data', (chunk) => isSilent || client.write(chunk));
    client.on('close', () => upstream.destroy());
    upstream.on('close', () => isSilent || client.end());
  });
  await once(server.listen(0, hostname), 'listening');
  const cut = (): void => sockets.forEach((socket) => socket.destroy());
  return {
    bucket: {
      url: `http://${hostname}:${(server.address() as AddressInfo).port}${pathname}`,
      accessKeyId,
      secretAccessKey,
    },
    silence: (): void => void (isSilent = true),
    resume(): void {
      isSilent = false;
      cut();
    },
    stop(): void {
      server.close();
      cut();
    },
  };
}
