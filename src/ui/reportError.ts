import * as vscode from 'vscode';
import { GUIDE_STEPS } from '../core/model/cluster/guideSteps';
import { ClusterError, isCancelled, leavesReleaseCommand, type Remedy } from '../core/model/errors';
import type { Log } from '../core/ports/host';
import { showError, showWarning } from './dialogs';
import type { Target } from './target';

/** Further actions stay reachable in the tree and the palette: a notification with more buttons is hard to read. */
export const MAX_BUTTONS = 2;

interface Button {
  readonly title: string;
  readonly command: string;
}

/** The button for each remedy that an error can offer. */
export const REMEDIES: Record<Remedy, Button> = {
  setToken: { title: 'Set DigitalOcean Token', command: 'deis.token.set' },
  resumeSetup: { title: 'Resume Setup', command: 'deis.cluster.resume' },
  replaceNode: { title: 'Replace Node', command: 'deis.node.replace' },
  destroyCluster: { title: 'Destroy Cluster', command: 'deis.cluster.destroy' },
  showLog: { title: 'Show Extension Log', command: 'deis.log.show' },
  openSettings: { title: 'Open Settings', command: 'workbench.action.openSettings' },
  powerOnNode: { title: 'Power on node', command: 'deis.node.powerOn' },
  refresh: { title: 'Refresh', command: 'deis.refresh' },
  configurePlatform: { title: 'Configure Platform', command: 'deis.platform.configure' },
  installPlatform: { title: 'Install Platform', command: 'deis.platform.install' },
  startPlatform: { title: 'Start Platform', command: 'deis.platform.start' },
  stopPlatform: { title: 'Stop Platform', command: 'deis.platform.stop' },
  uninstallPlatform: { title: 'Uninstall Platform', command: 'deis.platform.uninstall' },
  registerSwap: { title: 'Register swapon.service', command: 'deis.swap.register' },
  repairCluster: { title: 'Repair Cluster', command: 'deis.cluster.repair' },
  addDatabase: { title: 'Add Database', command: 'deis.database.add' },
  updateAgents: { title: 'Update Agents', command: 'deis.cluster.repair' },
  updateNodes: { title: 'Update Nodes', command: 'deis.cluster.updateNodes' },
  resizeNodes: { title: 'Resize Nodes…', command: 'deis.cluster.resizeNodes' },
  recoverQuorum: { title: 'Recover Quorum', command: 'deis.cluster.recoverQuorum' },
  openRouterPorts: { title: 'Open Router Ports', command: 'deis.admin.openPorts' },
  importAccess: { title: 'Import Access', command: 'deis.cluster.importAccess' },
  logIn: { title: 'Log In as Administrator', command: 'deis.admin.logIn' },
  // The practice cloud is preselected in its first question.
  tryPractice: { title: 'Try the Practice Cloud', command: 'deis.cluster.create' },
};

/** Runs a remedy for the cluster or node that failed. */
export async function runRemedy(remedy: Remedy, target?: Target): Promise<void> {
  await (remedy === 'openSettings' ? openSettings() : vscode.commands.executeCommand(REMEDIES[remedy].command, target));
}

/** In a remote window, machine-scoped settings are in the remote settings. */
async function openSettings(): Promise<void> {
  const query = '@ext:deis-cheap-cluster.deis-cheap-cluster';
  const isRemote = vscode.env.remoteName !== undefined;
  await vscode.commands.executeCommand(`workbench.action.${isRemote ? 'openRemoteSettings' : 'openSettings'}`, {
    query,
  });
}

async function offerToStop(target: Target | undefined): Promise<void> {
  const stop = 'Stop Release Command…';
  const message =
    'The release command goes on, because a migration that is killed can be left half done. If it waits for a lock, the queries of the app wait behind it.';
  if ((await showWarning(message, stop)) === stop)
    await vscode.commands.executeCommand('deis.app.stopReleaseCommand', target);
}

/**
 * Shows an error with its remedy, further remedies (`others`) and Show Extension Log, as far as there is room. Commands don't await it: a
 * notification may stay open for hours.
 */
export async function reportError(
  error: unknown,
  log: Log,
  target?: Target,
  others: readonly Remedy[] = [],
): Promise<void> {
  if (isCancelled(error)) {
    if (leavesReleaseCommand(error)) await offerToStop(target);
    return; // The user cancelled.
  }
  log.error('A command failed', error);
  const known = ClusterError.is(error) ? error : undefined;
  const message = known?.message ?? 'An unexpected error occurred. See the log for details.';
  const all = new Set<Remedy>([known?.remedy ?? 'showLog', ...others, 'showLog']);
  const remedies = [...all].slice(0, MAX_BUTTONS);
  // VS Code keeps an error with buttons on the screen, where this one would outlast the missing step. A warning hides by itself.
  const lacksStep =
    known?.code === 'invalidInput' && Object.values(GUIDE_STEPS).some((step) => step.remedy === known.remedy);
  const chosen = await (lacksStep ? showWarning : showError)(message, ...remedies.map((each) => REMEDIES[each].title));
  const remedy = remedies.find((each) => REMEDIES[each].title === chosen);
  if (remedy !== undefined) {
    await runRemedy(remedy, remedy === 'showLog' ? undefined : target);
  }
}
