/** The ports of this computer that lead to apps. The workspace remembers them, so that a browser's tab outlasts a reload of the window. */
import { once } from 'node:events';
import type { AddressInfo, Server } from 'node:net';
import type * as vscode from 'vscode';
import { DAY } from '../../core/model/measures';

export type PortContext = Pick<vscode.ExtensionContext, 'subscriptions' | 'workspaceState'>;

/** `to` is the id of a cluster, or the origin of an app for a relay. */
export interface Forwarding {
  readonly kind: 'public' | 'private' | 'relay';
  readonly to: string;
}

interface KeptPort extends Forwarding {
  readonly port: number;
  readonly usedAt: number;
}

const KEY = 'apps.ports';

/** Those that the user has opened within the last day. */
export const keptPorts = ({ workspaceState }: PortContext): KeptPort[] =>
  (workspaceState.get<KeptPort[]>(KEY) ?? []).filter(({ usedAt }) => Date.now() - usedAt < DAY);

const isSame = (a: Forwarding, b: Forwarding): boolean => a.kind === b.kind && a.to === b.to;

/** Listens on loopback, at the same port as before if that is free. */
export async function listenAsBefore(server: Server, forwarding: Forwarding, context: PortContext): Promise<number> {
  const listen = (port: number) => once(server.listen(port, '127.0.0.1'), 'listening');
  await listen(keptPorts(context).find((kept) => isSame(kept, forwarding))?.port ?? 0).catch(() => listen(0));
  return (server.address() as AddressInfo).port; // It listens on TCP.
}

export async function keepPort(forwarding: Forwarding, port: number, context: PortContext): Promise<void> {
  const others = keptPorts(context).filter((kept) => !isSame(kept, forwarding));
  await context.workspaceState.update(KEY, [...others, { ...forwarding, port, usedAt: Date.now() }]);
}
