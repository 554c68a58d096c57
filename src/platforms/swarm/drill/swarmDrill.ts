import { UNITS } from '../../../protocol';
import type { DrillSupport } from '../../../core/ports/platform';
import { callAgent, readStatus } from '../client';
import { toProcessId } from '../watch/unitNames';
import type { UnitInstance } from '../../../core/model/cluster/snapshot';
import type { Process } from '../../../core/model/apps/processes';

const running = (name: string, machineId: string): UnitInstance => ({
  name,
  machineId,
  load: 'loaded',
  active: 'active',
  sub: 'running',
  hash: '',
});

export const swarmDrill: DrillSupport = {
  minutes: [2, 5],
  probes: [
    { id: 'swarm', title: 'Swarm', maxWaiting: 3, isUp: (run, node) => run.platform.votes.hasQuorum(node, run.signal) },
  ],
  method:
    'The state of Swarm and of the processes was read over SSH from the agents on the surviving nodes. An agent can take up to 4 s to notice a change.',

  /** The power-on step has already checked each node's services, so they count as running if the node's manager answers. */
  async listRunning({ signal }, node) {
    const [{ members }, { apps }] = await Promise.all([readStatus(node, signal), callAgent(node, 'apps', {}, signal)]);
    const answering = members.filter(({ answers }) => answers);
    return {
      units: answering.flatMap(({ id, isReachable }) =>
        isReachable ? Object.values(UNITS).map((unit) => running(unit, id)) : [],
      ),
      processes: apps.flatMap(({ name, processes }) =>
        processes.flatMap((each): Process[] => {
          const machineId = answering.find(({ address }) => address === each.node)?.id;
          if (machineId === undefined || each.state !== 'up') return [];
          return [{ ...toProcessId(name, each), state: 'running', isStale: false, machineId }];
        }),
      ),
    };
  },
};
