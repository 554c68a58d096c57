import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import type { FolderBucket } from '../../../src/core/model/data/folders';

/**
 * The same bucket behind a relay that counts the traffic, and that a test can move away or silence. A silent relay accepts connections and
 * never answers, which is the slowest failure.
 */
export async function relayBucket({ url, accessKeyId, secretAccessKey }: FolderBucket) {
  const { hostname, port, pathname } = new URL(url);
  const sockets = new Set<Socket>();
  const traffic = { signedRequests: 0, downloadedBytes: 0 };
  let isSilent = false;
  let delayMs = 0;
  const keep = (socket: Socket): Socket => {
    sockets.add(socket);
    return socket.on('error', () => undefined).on('close', () => sockets.delete(socket));
  };
  const server = createServer({ noDelay: true }, (client) => {
    const upstream = keep(connect({ port: Number(port), host: hostname, noDelay: true }));
    keep(client).on('data', (chunk: Buffer) => {
      if (/\r\nauthorization: AWS/i.test(chunk.toString('latin1', 0, 4096))) traffic.signedRequests += 1;
      if (isSilent) return;
      if (delayMs === 0) upstream.write(chunk);
      else setTimeout(() => upstream.write(chunk), delayMs);
    });
    upstream.on('data', (chunk: Buffer) => {
      traffic.downloadedBytes += chunk.length;
      if (!isSilent) client.write(chunk);
    });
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
    /** What has passed since `work` began. */
    async count(work: () => Promise<unknown>): Promise<typeof traffic> {
      Object.assign(traffic, { signedRequests: 0, downloadedBytes: 0 });
      await work();
      return { ...traffic };
    },
    /** Adds this time to each round trip. */
    delay: (ms: number): void => void (delayMs = ms),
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
