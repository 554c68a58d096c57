/** The handshake of a WebSocket. Routers don't read what follows it, so that needs no frames. */
import { once } from 'node:events';
import type { ClientRequest, IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import type { Process } from './lab';

export const UPGRADE = {
  headers: { connection: 'upgrade', upgrade: 'websocket', 'sec-websocket-key': btoa('sixteen letters.') },
};

export function echoWebSockets(processes: readonly Process[]): void {
  for (const { listener } of processes)
    listener.on('upgrade', (_, socket) => {
      socket.write('HTTP/1.1 101 OK\r\nConnection: upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Accept: a\r\n\r\n');
      socket.on('error', () => undefined).pipe(socket);
    });
}

/** Resolves with the answer. */
export async function sendOverWebSocket(request: ClientRequest, text: string): Promise<string> {
  const [, socket] = (await once(request.end(), 'upgrade')) as [IncomingMessage, Socket];
  socket.write(text);
  const [answer] = await once(socket, 'data');
  socket.destroy();
  return String(answer);
}
