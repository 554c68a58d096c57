import { UNITS } from '../../../agent/protocol';
import type { DrillSupport } from '../../../core/ports/platform';
import { callAgent, readStatus } from '../client';
import { processUnit } from '../watch/unitNames';
import type { UnitInstance } from '../../../core/model/snapshot';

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
    'Swarm and the processes were asked over SSH, through the agents of nodes that stayed on. An agent notices a change up to 4 s late.',

  /** The power-on has checked the parts of each node, so a manager that answers stands for them. */
  async listUnits({ signal }, node) {
    const [{ members }, { apps }] = await Promise.all([readStatus(node, signal), callAgent(node, 'apps', {}, signal)]);
    return members
      .filter(({ answers }) => answers)
      .flatMap(({ id, address, isReachable }) => {
        const processes = apps.flatMap(({ name, processes: all }) =>
          all.filter((each) => each.node === address && each.state === 'up').map((each) => processUnit(name, each)),
        );
        return [...(isReachable ? Object.values(UNITS) : []), ...processes].map((unit) => running(unit, id));
      });
  },
};
