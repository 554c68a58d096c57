import type { PlatformTraits } from '../../../core/ports/platformTraits';
import type { ControllerApi } from './controllerApi';
import { createControllerApi } from './controllerClient';
import type { EtcdApi } from './etcdApi';
import { createEtcdApi } from './etcdClient';
import type { FleetApi } from './fleetApi';
import { createFleetApi } from './fleetClient';

/** The HTTP APIs of a Deis cluster, each read through the SSH connection of a node. */
export interface Clients {
  readonly fleet: FleetApi;
  readonly etcd: EtcdApi;
  readonly controllers: ControllerApi;
}

export function createClients(): Clients {
  const etcd = createEtcdApi();
  return { fleet: createFleetApi(), etcd, controllers: createControllerApi(etcd) };
}

const hasClients = (platform: PlatformTraits): platform is PlatformTraits & { clients: Clients } =>
  'clients' in platform;

/** The clients of a run on a Deis cluster. */
export function clientsOf({ platform }: { readonly platform: PlatformTraits }): Clients {
  if (!hasClients(platform)) throw new TypeError(`A step of Deis was run on ${platform.title}.`);
  return platform.clients;
}
