import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { Server } from 'ssh2';

/** ssh2's server declares a socket and uses a duplex stream with an address. */
export function serveSsh(server: Server, stream: Duplex): void {
  // It relies on the socket to close when the client has gone, but our streams can stay half open.
  stream.once('end', () => stream.end());
  server.injectSocket(stream as unknown as Socket);
}
