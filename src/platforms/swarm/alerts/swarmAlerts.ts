import type { Alerts } from '../../../core/ports/alerts';
import { nodeNamed } from '../../../core/ssh/nodes';
import { withQuorum } from '../apps/agentApps';
import { callCluster } from '../client';
import { explainOldAgent } from '../apps/swarmSettings';

export const swarmAlerts: Alerts = {
  async setUp(run, cluster, settings) {
    await withQuorum(run, () => callCluster(run, 'setUpAlerts', { cluster, settings })).catch(
      explainOldAgent('Set Up Alerts'),
    );
  },
  async sendTest(run) {
    await withQuorum(run, () => callCluster(run, 'testAlerts', {})).catch(explainOldAgent('Send Test Alert'));
  },
  async turnOff(run) {
    await withQuorum(run, () => callCluster(run, 'turnOffAlerts', {})).catch(explainOldAgent('Turn Off Alerts'));
  },
  async announceMaintenance(run, nodes, minutes) {
    const addresses = nodes.flatMap((name) => nodeNamed(run, name).privateAddress ?? []);
    await callCluster(run, 'announceMaintenance', { addresses, minutes });
  },
};
