import { createServer, type Socket } from 'node:net';
import { pipeline } from 'node:stream/promises';
import * as vscode from 'vscode';
import { ClusterError } from '../../core/model/errors';
import { localHost } from '../../core/model/cluster/names';
import { HTTP_PORT } from '../../core/model/network';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import { isOnComputer, isPublic } from '../../core/model/machines/providers';
import { timeLimit } from '../../core/model/timeLimit';
import type { Operator } from '../../core/operator';
import { appCommand } from '../calls/frames';
import type { Services } from '../calls/services';
import { showWarning } from '../dialogs';
import { withProgress } from '../progress';
import { Target } from '../target';
import { findBrowserAddress, findRelay, hasAddress } from './browserAddress';
import { keepPort, keptPorts, listenAsBefore, type Forwarding } from './keptPorts';
import type { FoundApp } from '../calls/findApp';

const CONNECT_MS = 5_000;

/** Opens the app's page. Resolves with its address for an API caller, which can prevent the opening with `openBrowser: false`. */
export const openApp = appCommand({ verb: 'open', allow: ['openBrowser'] }, async (found, call, services) => {
  const { cluster, app } = found;
  const url = await withProgress(`Looking for the address of ${app}`, ({ signal }) => findUrl(services, found, signal));
  if (url === undefined) {
    const message = `Port 80 of ${cluster.name} is closed, so browsers can't reach ${app}.`;
    if (call.by === 'apiCaller') {
      throw new ClusterError(`${message} Run Open Router Ports.`, { code: 'sshUnreachable', remedy: 'refresh' });
    }
    void offerOpenPorts(message, cluster.id);
    return undefined;
  }
  if (call.by === 'user' || call.args.boolean('openBrowser', true)) {
    const path = (call.by === 'user' ? call.target?.app?.path : undefined) ?? '/';
    await vscode.env.openExternal(vscode.Uri.parse((await chooseForBrowser(services, found, url)) + path.slice(1)));
  }
  return call.by === 'apiCaller' ? url : undefined;
});

/** An API caller gets the lasting address, but on this computer a browser may need another. A relay has neither that name nor HTTPS. */
async function chooseForBrowser({ context }: Services, { core, cluster, app }: FoundApp, url: string): Promise<string> {
  const relayed = await findBrowserAddress(url, context);
  if (relayed !== url || !isOnComputer(cluster)) return relayed;
  return await withProgress(`Looking for the address of ${app}`, async ({ signal }) => {
    const { addresses } = core.apps;
    const isTunnel = url !== `${await addresses.findLocal(cluster.id, app, signal)}/`;
    const preferred = isTunnel ? undefined : await addresses.findForBrowser(cluster.id, app, signal);
    return preferred === undefined ? url : `${preferred}/`;
  });
}

async function offerOpenPorts(message: string, clusterId: string): Promise<void> {
  const button = 'Open Router Ports…';
  if ((await showWarning(message, button)) === button) {
    await vscode.commands.executeCommand('deis.admin.openPorts', new Target(clusterId));
  }
}

/**
 * Below the platform's domain if that has an address, otherwise on this computer: browsers take every name that ends in
 * .localhost for this computer, and the routers know each app by such a name. The names of a simulated cluster may lead
 * to a stranger's computer. Undefined: the firewall is closed.
 */
async function findUrl(
  services: Services,
  { core, cluster, app }: FoundApp,
  signal: AbortSignal,
): Promise<string | undefined> {
  const throughThisComputer = async (kind: Forwarding['kind']): Promise<string> => {
    const forwarding = { kind, to: cluster.id };
    const port = await openLocalRouter(services, forwarding);
    await keepPort(forwarding, port, services.context);
    return `http://${localHost(app)}:${port}/`;
  };
  if (await core.apps.addresses.isPrivate(cluster.id, app, signal)) return await throughThisComputer('private');
  const local = await core.apps.addresses.findLocal(cluster.id, app, signal);
  if (local !== undefined) return `${local}/`;
  if (isClosed(cluster) && !(await isReachable(core, cluster.id, signal))) return undefined;
  const host = cluster.domain === undefined || !isPublic(cluster) ? undefined : `${app}.${cluster.domain}`;
  if (host !== undefined && (await hasAddress(host)))
    return `${await core.apps.addresses.findPublic(cluster.id, app, host, signal)}/`;
  return await throughThisComputer('public');
}

const isClosed = ({ exposure }: ClusterSnapshot): boolean => exposure?.publicPorts?.includes(HTTP_PORT) === false;

/** The owner's own rules may open the port to this computer only. */
async function isReachable({ apps }: Operator, clusterId: string, signal: AbortSignal): Promise<boolean> {
  try {
    const limited = AbortSignal.any([signal, timeLimit(CONNECT_MS)]);
    (await apps.addresses.connectToRouter(clusterId, limited)).destroy();
    return true;
  } catch {
    signal.throwIfAborted();
    return false;
  }
}

/** The forwarding ports of this window. A cluster has one for its public apps, and one for its private apps. */
const ports = new Map<string, Promise<number>>();

/** Opens a port on loopback that forwards each connection to a running router. Resolves with the port. */
function openLocalRouter(services: Services, forwarding: Forwarding): Promise<number> {
  const key = `${forwarding.to} ${forwarding.kind}`;
  let port = ports.get(key);
  if (port === undefined) {
    const server = createServer({ allowHalfOpen: true }, (socket) => void forward(services, forwarding, socket));
    services.context.subscriptions.push(new vscode.Disposable(() => void server.close()));
    port = listenAsBefore(server, forwarding, services.context);
    ports.set(key, port);
    port.catch(() => ports.delete(key));
  }
  return port;
}

async function forward(
  { operator, log }: Services,
  { kind, to: clusterId }: Forwarding,
  socket: Socket,
): Promise<void> {
  const ended = new AbortController();
  socket.on('close', () => ended.abort()).on('error', () => socket.destroy());
  try {
    const { addresses } = (await operator.get()).apps;
    // It goes through SSH, because the routers' public port does not know a private app.
    if (kind === 'private') {
      await addresses.tunnelToRouter(clusterId, socket, ended.signal);
      socket.destroySoon();
      return;
    }
    const router = await addresses.connectToRouter(clusterId, ended.signal);
    await Promise.all([pipeline(socket, router), pipeline(router, socket)]);
  } catch (error) {
    log.debug(`A connection to the routers of ${clusterId} ended: ${String(error)}`);
    socket.destroy();
  }
}

/** Opens the ports of the previous window again. The way to private apps opens only when the user asks for one. */
export async function reopenPorts(services: Services): Promise<void> {
  for (const kept of keptPorts(services.context)) {
    if (kept.kind === 'public') await openLocalRouter(services, kept);
    if (kept.kind === 'relay') await findRelay(new URL(kept.to), services.context);
  }
}
