import path from 'node:path';
import { resolveOnSystem } from '../../adapters/dns/systemResolver';
import type { Clock } from '../../core/ports/host';
import type { ServerLogins, Servers } from '../../core/ports/servers';
import { checkServers } from './check';
import { createServersDialer } from './dialer';
import { knownServers } from './knownServers';
import { createMachines } from './machines';
import { openServer } from './server';

/** The parts of the provider "your servers". */
export function createServers(clock: Clock, logins: ServerLogins, storagePath: string) {
  const known = knownServers(storagePath);
  const servers: Servers = {
    check: (wanted, signal) => checkServers({ logins, resolve: resolveOnSystem }, wanted, signal),
    open: (...args) => openServer(logins, ...args),
  };
  return {
    servers,
    cloud: createMachines(known, logins, path.join(storagePath, 'servers')),
    dialer: createServersDialer(clock, known, logins),
    resolve: resolveOnSystem,
  };
}
