import * as vscode from 'vscode';
import { hasAbility } from '../../core/model/cluster/abilities';
import { ignoring } from '../../core/model/errors';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import { hasAccount, hasControlPanel, reachedFrom } from '../../core/model/machines/providers';
import { clusterCommand } from '../calls/frames';
import { canBeChanged } from '../calls/nodes';
import { confirm, showInfo, showWarning, tell } from '../dialogs';
import { platformWords } from '../platformWords';
import { withProgress } from '../progress';
import { REMEDIES, runRemedy } from '../reportError';
import { Target } from '../target';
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
    // The user is not asked to confirm what would be refused, or would change nothing.
    const areOpen =
      call.by === 'user' && (await withProgress(`Checking ${name}`, ({ signal }) => admin.checkPorts(id, signal)));
    if (call.by === 'user' && !areOpen && !(await isConfirmed(cluster))) return;
    await withProgress(`Opening the ports of ${name}`, (context) => admin.openPorts(id, context));
    if (dns.lastCheck(id)?.state === 'failed') void dns.check(id).catch(() => undefined); // The tree shows its result.
    const registration = areOpen || !hasAbility(cluster, 'users') ? '' : ' Registration is closed.';
    const result = `Ports ${portsOf(cluster)} of ${name} are ${areOpen ? 'already ' : ''}open.${registration}`;
    if (call.by === 'apiCaller' || cluster.guideSteps === undefined) tell(call, result);
    else if (await admin.readAccount(id).catch(ignoring('loginRejected'))) void offerDeploy(id, result);
    else void offerLogIn(id, result);
  },
);

async function offerDeploy(clusterId: string, result: string): Promise<void> {
  const deploy = 'Deploy App…';
  if ((await showInfo(`${result} The setup is complete. Next, run Deploy App.`, deploy)) === deploy)
    await vscode.commands.executeCommand('deis.app.deploy', new Target(clusterId));
}

/** Another user has registered first, or registration was closed while strangers could reach the controller. */
async function offerLogIn(clusterId: string, result: string): Promise<void> {
  const { title } = REMEDIES.logIn;
  const advice = `No administrator could be created, so you can't deploy yet. If you have registered one, run ${title}. If not, run Change Registration, register with the Deis client, and close registration again.`;
  if ((await showWarning(`${result} ${advice}`, title)) === title) await runRemedy('logIn', new Target(clusterId));
}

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
