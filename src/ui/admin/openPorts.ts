import { hasAbility } from '../../core/model/abilities';
import type { ClusterSnapshot } from '../../core/model/snapshot';
import { hasAccount, hasControlPanel, reachedFrom } from '../../core/model/providers';
import { clusterCommand } from '../calls/frames';
import { canBeChanged } from '../calls/nodes';
import { confirm, tell } from '../dialogs';
import { platformWords } from '../platformWords';
import { withProgress } from '../progress';
import { list } from '../words';

const BUTTON = 'Open Ports';

const hasPorts = (cluster: ClusterSnapshot): boolean => canBeChanged(cluster) && hasAccount(cluster);
const portsOf = ({ software }: ClusterSnapshot): string => list(software.publicPorts.map(String));

/** Makes apps, controller and `git push` reachable on a cluster that was created with closed ports. */
export const openPorts = clusterCommand(
  {
    question: 'On which cluster do you want to open the ports?',
    cluster: hasPorts,
    needsController: true,
    none: 'No cluster has a cloud firewall that can be changed now.',
    confirms: 'Opening ports to the Internet',
  },
  async ({ core, cluster }, call) => {
    const { id, name } = cluster;
    const { admin, dns } = core;
    // Nobody is asked to confirm what would be refused, or would change nothing.
    const areOpen =
      call.by === 'user' && (await withProgress(`Checking ${name}`, ({ signal }) => admin.checkPorts(id, signal)));
    if (call.by === 'user' && !areOpen && !(await isConfirmed(cluster))) return;
    await withProgress(`Opening the ports of ${name}`, (context) => admin.openPorts(id, context));
    if (dns.lastCheck(id)?.state === 'failed') void dns.check(id).catch(() => undefined); // The tree shows its result.
    const registration = areOpen || !hasAbility(cluster, 'users') ? '' : ' Registration is closed.';
    const next = cluster.guideSteps === undefined ? '' : ' The setup is complete. Next, run Deploy App.';
    tell(call, `Ports ${portsOf(cluster)} of ${name} are ${areOpen ? 'already ' : ''}open.${registration}${next}`);
  },
);

async function isConfirmed(cluster: ClusterSnapshot): Promise<boolean> {
  const where = reachedFrom(cluster);
  const closing = hasControlPanel(cluster)
    ? ' To close the ports again, delete their rules from the cloud firewall in the control panel.'
    : '';
  const registration = hasAbility(cluster, 'users')
    ? "Registration is closed first, so that strangers can't create accounts. "
    : '';
  const detail = `${registration}${platformWords(cluster).publicServices} are then reachable from ${where}.${closing}`;
  return await confirm(`Open ports ${portsOf(cluster)} of ${cluster.name} to ${where}?`, detail, BUTTON);
}
