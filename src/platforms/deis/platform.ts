import type { Platform } from '../../core/ports/platform';
import { type Clients, createClients } from './clients/clients';

/** Deis V1 on etcd, fleet and Ceph, as the 2016 guide sets it up. */
export const createDeisPlatform = (clients = createClients()): Platform & { readonly clients: Clients } => ({
  name: 'deis',
  title: 'Deis V1',
  consensus: 'etcd',
  clients,
  // Create

  // Watch

  // Change nodes

  // Apps

  // Manage the platform itself
});
