import type { ClusterSnapshot } from '../../core/model/snapshot';
import { hasAccount, hasControlPanel, reachedFrom } from '../../core/model/providers';
import { clusterCommand } from '../calls/frames';
import { confirm, tell } from '../dialogs';
import { platformWords } from '../platformWords';
import { withProgress } from '../progress';
import { list } from '../words';
import { hasPlatform } from './withPlatform';

const BUTTON = 'Open Ports';

const hasPorts = (cluster: ClusterSnapshot): boolean => hasPlatform(cluster) && hasAccount(cluster);
const portsOf = ({ software }: ClusterSnapshot): string => list(software.publicPorts.map(String));

/** Makes apps, controller and `git push` reachable on a cluster that was created with closed ports. */
export const openPorts = clusterCommand(
  {
    question: 'On which cluster do you want to open the ports?',
    cluster: hasPorts,
    needsController: true,
    none: 'There is no cluster with a platform.',
    confirms: 'Opening ports to the Internet',
  },
  async ({ core, cluster }, call) => {
    const { id, name } = cluster;
    if (call.by === 'user' && !(await isConfirmed(cluster))) return;
    const { admin, dns } = core;
    await withProgress(`Opening the ports of ${name}`, (context) => admin.openPorts(id, context));
    if (dns.lastCheck(id)?.state === 'failed') void dns.check(id).catch(() => undefined); // The tree shows its result.
    tell(call, `Ports ${portsOf(cluster)} of ${name} are open.`);
  },
);

async function isConfirmed(cluster: ClusterSnapshot): Promise<boolean> {
  const where = reachedFrom(cluster);
  const closing = hasControlPanel(cluster)
    ? ' To close the ports again, delete their rules from the cloud firewall in the control panel.'
    : '';
  const detail = `${platformWords(cluster).publicServices} are then reachable from ${where}.${closing}`;
  return await confirm(`Open ports ${portsOf(cluster)} of ${cluster.name} to ${where}?`, detail, BUTTON);
}
