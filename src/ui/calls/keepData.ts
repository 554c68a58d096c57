/** Lets the user keep the databases and uploads that a change would erase. */
import { homedir } from 'node:os';
import * as vscode from 'vscode';
import { withoutDismissed } from '../../core/model/apps/checks';
import { hasAbility } from '../../core/model/cluster/abilities';
import { describeDataOnNodes, requireConsentOnNodes } from '../../core/model/cluster/diskLoss';
import { ClusterError } from '../../core/model/errors';
import { showInfo, showWarning } from '../dialogs';
import { pathOf } from '../localFiles';
import { withProgress } from '../progress';
import type { Call } from '../target';
import { count } from '../words';
import type { FoundApp } from './findApp';

export async function chooseCopyFolder(app: string): Promise<string | undefined> {
  const [into] =
    (await vscode.window.showOpenDialog({
      title: `Copy the Data of ${app}`,
      openLabel: 'Copy Here',
      canSelectFiles: false,
      canSelectFolders: true,
      // In the open folder, the next deploy would upload the copy.
      defaultUri: vscode.Uri.file(homedir()),
    })) ?? [];
  return into && pathOf(into);
}

/** Without `given`, it asks for the folder. False if the user has cancelled, or if the copy may lack something. */
export async function copyData({ core, cluster, app }: FoundApp, given?: string): Promise<boolean> {
  const into = given ?? (await chooseCopyFolder(app));
  if (into === undefined) return false;
  const { folder, files, warnings } = await withProgress(`Copying the data of ${app}`, (context) =>
    core.apps.saveData(cluster.id, app, into, context),
  );
  const done = `Copied ${count(files, 'file')} of ${app} to ${folder}, with a folder for each process.`;
  const isWhole = files > 0 && warnings.length === 0;
  void (isWhole ? showInfo : showWarning)(`${done} ${warnings.slice(0, 3).join(' ')}`.trim(), 'OK');
  return isWhole;
}

type Where = Pick<FoundApp, 'core' | 'cluster'>;

/**
 * The snapshot may lack warnings, because nothing is polled while the Clusters view is hidden, and no apps without quorum. These may lack
 * some too, because the node that answers may have left the swarm. So both count.
 */
const readWarnings = ({ core, cluster }: Where) =>
  withProgress(`Checking the apps of ${cluster.name}`, async ({ signal }) => {
    try {
      const apps = await core.apps.list(cluster.id, signal);
      return apps.flatMap(({ id, warnings }) => withoutDismissed(warnings).map((each) => ({ app: id, ...each })));
    } catch (error) {
      // A node may have to go down because none answers.
      if (error instanceof ClusterError) return [];
      throw error;
    }
  });

const adding = (cluster: Where['cluster'], warnings: Awaited<ReturnType<typeof readWarnings>>) => ({
  ...cluster,
  appWarnings: [...(cluster.appWarnings ?? []), ...warnings],
});

/** For the question before nodes go down. */
export const readDataOnNodes = async (where: Where): Promise<string[]> =>
  hasAbility(where.cluster, 'checks') ? describeDataOnNodes(adding(where.cluster, await readWarnings(where))) : [];

/** Call it before `node` goes down, or all nodes. A user has read about the data in the command's own question. */
export async function guardNodes(
  call: Call,
  { core, cluster }: Where,
  node?: string,
): Promise<{ warning: string } | undefined> {
  if (call.by === 'user' || !hasAbility(cluster, 'checks')) return undefined;
  const [warnings] = await Promise.all([readWarnings({ core, cluster }), core.refresh(cluster.id)]);
  const current = core.snapshots().find(({ id }) => id === cluster.id) ?? cluster;
  return requireConsentOnNodes(adding(current, warnings), node, call.args.consent().lifted.includes('erasesFiles'));
}
