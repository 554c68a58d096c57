import { UNITS, type Process } from '../../../protocol';
import type { UnitNames } from '../../../core/model/cluster/snapshot';
import { withoutSuffix } from '../../../core/model/cluster/units';
import type { ProcessId } from '../../../core/model/apps/processes';

export const SWARM_UNIT_NAMES: UnitNames = {
  work: 'processes',
  router: withoutSuffix(UNITS.router),
  nodeParts: {
    [UNITS.docker]:
      'Runs the processes of apps. Its Swarm manager votes, and replaces the processes of a node that fails.',
    [UNITS.router]: 'The router: forwards requests to the processes of apps on all nodes.',
    [UNITS.registry]: "Stores this node's copy of every app's images.",
    [UNITS.agent]: 'Configures the router, copies images and removes old ones.',
  },
};

export const toProcessId = (
  app: string,
  { version, type, number }: Pick<Process, 'version' | 'type' | 'number'>,
): ProcessId => ({ app, release: `v${version}`, type, number });
