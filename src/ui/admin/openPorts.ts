import * as vscode from 'vscode';
import { hasControlPanel, reachedFrom } from '../../core/model/cluster';
import type { ClusterSnapshot } from '../../core/model/snapshot';
import type { Command } from '../calls/command';
import { withProgress } from '../progress';
import { resolveTarget } from '../target';
import { withRunningPlatform } from './withPlatform';

const BUTTON = 'Open Ports';

/** Makes apps, controller and `git push` reachable on a cluster that was created with closed ports. */
export const openPorts: Command = async ({ operator }, call) => {
  if (call.by === 'program') call.args.allow('cluster', 'confirmed').confirmed('Opening ports to the Internet');
  const question = 'On which cluster do you want to open the ports?';
  const found = await resolveTarget(operator, call, withRunningPlatform(question));
  if (found === undefined) return;
  const { id, name } = found.cluster;
  if (call.by === 'user' && !(await isConfirmed(found.cluster))) return;
  const { admin, dns } = await operator.get();
  await withProgress(`Opening the ports of ${name}`, (context) => admin.openPorts(id, context));
  if (dns.lastCheck(id)?.state === 'failed') void dns.check(id).catch(() => undefined); // The tree shows its result.
  if (call.by === 'user') void vscode.window.showInformationMessage(`Ports 80, 443 and 2222 of ${name} are open.`);
};

async function isConfirmed(cluster: ClusterSnapshot): Promise<boolean> {
  const where = reachedFrom(cluster);
  const closing = hasControlPanel(cluster)
    ? ' To close the ports again, delete their rules from the cloud firewall in the control panel.'
    : '';
  const detail = `Apps, the Deis controller and git push are then reachable from ${where}.${closing}`;
  const question = `Open ports 80, 443 and 2222 of ${cluster.name} to ${where}?`;
  return (await vscode.window.showWarningMessage(question, { modal: true, detail }, BUTTON)) === BUTTON;
}
