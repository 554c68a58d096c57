import { addSlowToRecover } from '../../core/steps/retry';
import type { Platform } from '../../core/ports/platform';
import { users } from './admin/users';
import { deisApps } from './apps/deisApps';
import { createRouting } from './apps/routing';
import { correctDeisctl } from './bases/deisctl/correctDeisctl';
import { createClients, type Clients } from './clients/clients';
import { deployer } from './deploy/deployer';
import { drillSupport } from './drill/drillSupport';
import { membership } from './nodes/membership';
import { recovery } from './nodes/recoverSteps';
import { UNIT_NAMES } from './model/platformUnits';
import { DEIS_PORTS } from './model/ports';
import { deisPlanning } from './preflight/planning';
import { repairs } from './repair/unitsPart';
import { installation, settings } from './setup/installation';
import { deisSetup } from './setup/setup';
import { fleetUnits } from './units/fleetUnits';
import { createFleetWatch } from './watch/fleetWatch';
import { createVotes } from './watch/votes';

declare module '../../core/model/errors' {
  interface PlatformErrorCodes {
    readonly etcdUnavailable: true;
    readonly fleetUnavailable: true;
    readonly controllerUnavailable: true;
    readonly controllerRefused: true;
  }
}

// fleet pauses up to 60 s between its attempts to reach etcd.
addSlowToRecover('etcdUnavailable', 'fleetUnavailable');

/** Deis V1 on etcd, fleet and Ceph, as the 2016 guide sets it up. */
export const createDeisPlatform = (clients = createClients()): Platform & { readonly clients: Clients } => ({
  name: 'deis',
  title: 'Deis V1',
  consensus: 'etcd',
  clients,
  // Create
  planning: deisPlanning,
  ports: DEIS_PORTS,
  setup: deisSetup,

  // Watch
  watch: createFleetWatch(clients),
  votes: createVotes(clients.etcd),
  unitNames: UNIT_NAMES,

  // Change nodes
  members: membership,
  recovery,
  repairs,
  drill: drillSupport,

  // Apps
  apps: deisApps,
  deployer,
  routing: createRouting(clients),

  // Manage the platform itself
  settings,
  installation,
  units: fleetUnits,
  users,
  prepareShell: correctDeisctl,
});
