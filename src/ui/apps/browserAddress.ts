import { lookup } from 'node:dns/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import * as vscode from 'vscode';
import { createHostRelay } from './hostRelay';
import { keepPort, listenAsBefore, type PortContext } from './keptPorts';

const LOOKUP_MS = 3_000;
const LOOPBACK_NAMES = ['localhost', '127.0.0.1', '[::1]'];

export const hasAddress = (host: string): Promise<boolean> =>
  Promise.race([lookup(host).then(Boolean, () => false), sleep(LOOKUP_MS, false, { ref: false })]);

export interface Surroundings {
  readonly env: Pick<typeof vscode.env, 'remoteName' | 'uiKind' | 'asExternalUri'>;
  readonly platform: NodeJS.Platform;
  readonly hasAddress: typeof hasAddress;
}

const HERE: Surroundings = { env: vscode.env, platform: process.platform, hasAddress };

/** The ports of this window's relays, by the app's origin. */
const relays = new Map<string, Promise<number>>();

/**
 * The address to give to `openExternal`. Safari before macOS 26 does not resolve APP.localhost, and a remote window forwards only
 * ports of plain localhost. In both cases the app gets such a port until the window closes.
 */
export async function findBrowserAddress(address: string, context: PortContext, around = HERE): Promise<string> {
  const app = new URL(address);
  const canBeRelayed = app.protocol === 'http:' && app.hostname.endsWith('.localhost');
  if (!canBeRelayed || !(await needsRelay(app, around))) return address;
  const port = await findRelay(app, context, around);
  await keepPort({ kind: 'relay', to: app.origin }, port, context);
  return `http://localhost:${port}${app.pathname}${app.search}`;
}

/** Resolves with the port of the app's relay, which it opens if necessary. */
export function findRelay(app: URL, context: PortContext, around = HERE): Promise<number> {
  const relay = relays.get(app.origin) ?? openRelay(app, context, around);
  relays.set(app.origin, relay);
  relay.catch(() => relays.delete(app.origin));
  return relay;
}

async function needsRelay(app: URL, around: Surroundings): Promise<boolean> {
  const { remoteName, uiKind } = around.env;
  if (around.platform === 'darwin' && !(await around.hasAddress(app.hostname))) return true;
  // WSL forwards all ports by itself.
  if (remoteName === undefined || remoteName === 'wsl') return false;
  if (uiKind === vscode.UIKind.Desktop) return true;
  // A window in the browser counts as remote even if its server is on the same computer.
  return !LOOPBACK_NAMES.includes((await forward(`http://localhost:${app.port}/`, around)).hostname);
}

const forward = async (address: string, { env }: Surroundings): Promise<URL> =>
  new URL((await env.asExternalUri(vscode.Uri.parse(address))).toString(true));

async function openRelay(app: URL, context: PortContext, around: Surroundings): Promise<number> {
  const names = [...LOOPBACK_NAMES];
  const server = createHostRelay(app, (name) => names.includes(name));
  context.subscriptions.push(
    new vscode.Disposable(() => {
      relays.delete(app.origin);
      server.close().closeAllConnections();
    }),
  );
  const port = await listenAsBefore(server, { kind: 'relay', to: app.origin }, context);
  names.push((await forward(`http://localhost:${port}`, around)).hostname);
  return port;
}
