import type { DrillSupport } from '../../../core/ports/drillSupport';
import { clientsOf } from '../clients/clients';
import { storage } from './storedData';

/** Units whose loss interrupts the most. */
const WEIGHTS: Readonly<Record<string, number>> = {
  'deis-database.service': 8,
  'deis-store-gateway@1.service': 5,
  'deis-controller.service': 4,
  'deis-registry@1.service': 2,
};

const ROLE = /^deis-(database|controller|registry|store-gateway|builder|logger|router)[.@]/;

export const drillSupport: DrillSupport = {
  minutes: [5, 15],
  probes: [
    {
      id: 'controller',
      title: 'Controller',
      maxWaiting: 4,
      isUp: (run, node) => clientsOf(run).controllers.isUp(node, run.signal),
    },
    { id: 'etcd', title: 'etcd', maxWaiting: 3, isUp: (run, node) => clientsOf(run).etcd.isHealthy(node, run.signal) },
  ],
  method:
    'The controller and etcd were asked over SSH, through nodes that stayed on. Start times of units are from systemd on their new nodes.',
  listUnits: (run, node) => clientsOf(run).fleet.listInstances(node, run.signal),
  describeUnit(unit) {
    const role = ROLE.exec(unit)?.[1]?.replace('-', ' ');
    return role === undefined ? undefined : { role, weight: WEIGHTS[unit] ?? 0 };
  },
  storage,
};
