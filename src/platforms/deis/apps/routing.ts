import { isStarted } from '../../../core/model/cluster/router';
import type { Routing } from '../../../core/ports/platformTraits';
import type { Clients } from '../clients/clients';
import { isRouter } from '../model/platformUnits';
import { DOMAIN_KEY } from '../clients/storedConfig';
import { parseProcessUnit } from '../model/processUnits';

export const createRouting = (clients: Clients): Routing => ({
  async readDomain(node, signal) {
    const domain = await clients.etcd.getKey(node, DOMAIN_KEY, signal);
    return domain === '' ? undefined : domain;
  },
  async readRunning(node, signal) {
    const { fleet } = clients;
    const [machines, units] = await Promise.all([fleet.listMachines(node, signal), fleet.listInstances(node, signal)]);
    const withRouter = units.filter((unit) => isRouter(unit.name) && isStarted(unit)).map(({ machineId }) => machineId);
    return {
      routers: machines.filter(({ id }) => withRouter.includes(id)).map(({ primaryIp }) => primaryIp),
      apps: [...new Set(units.flatMap(({ name }) => parseProcessUnit(name)?.app ?? []))],
    };
  },
  // Deis' own client tells a controller by this answer.
  api: { name: 'deis', title: 'the Deis controller', check: { path: '/v1/', status: 401 } },
});
