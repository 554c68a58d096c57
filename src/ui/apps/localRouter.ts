import { createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { pipeline } from 'node:stream/promises';
import * as vscode from 'vscode';
import type { Operator } from '../../core/operator';
import type { Log } from '../../core/ports/log';

/** The forwarding ports of this window, by cluster. */
const servers = new Map<string, Promise<Server>>();

interface Options {
  readonly operator: Pick<Operator, 'apps'>;
  readonly clusterId: string;
  readonly log: Log;
  readonly context: Pick<vscode.ExtensionContext, 'subscriptions'>;
}

/** Opens a port on loopback that forwards each connection to a running router. Resolves with the port. */
export async function openLocalRouter(options: Options): Promise<number> {
  const { clusterId, context } = options;
  let server = servers.get(clusterId);
  if (server === undefined) {
    server = listen(options);
    servers.set(clusterId, server);
    server.catch(() => servers.delete(clusterId));
    context.subscriptions.push(new vscode.Disposable(() => void servers.get(clusterId)?.then((open) => open.close())));
  }
  return ((await server).address() as AddressInfo).port; // Listens on TCP.
}

function listen({ operator, clusterId, log }: Options): Promise<Server> {
  const forward = async (socket: Socket): Promise<void> => {
    const ended = new AbortController();
    socket.on('close', () => ended.abort());
    try {
      const router = await operator.apps.addresses.connectToRouter(clusterId, ended.signal);
      await Promise.all([pipeline(socket, router), pipeline(router, socket)]);
    } catch (error) {
      log.debug(`A connection to the routers of ${clusterId} ended: ${String(error)}`);
      socket.destroy();
    }
  };
  return new Promise((resolve, reject) => {
    const server = createServer({ allowHalfOpen: true }, (socket) => void forward(socket));
    server.once('error', reject);
    server.listen(0, '127.0.0.1', () => resolve(server));
  });
}
