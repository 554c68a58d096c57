/** A drain erases the disks of a node's processes, so nothing that runs unattended drains a node on which an app keeps data. */
import type { Agent } from '../apps/agent';
import { nodesOfRelease } from '../checks/processes';
import { hasDataAtRisk } from '../checks/warnings';

/** A warning does not say which process has the data, so every node of the app counts. */
export const findAppsWithData = (agent: Agent, address: string): string[] =>
  agent.view.known.state.apps
    .filter((app) => hasDataAtRisk(app) && nodesOfRelease(agent, app).some((node) => node.address === address))
    .map(({ name }) => name);
