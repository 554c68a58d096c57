/** Lets the user keep the databases and uploads that a change would erase. */
import { homedir } from 'node:os';
import * as vscode from 'vscode';
import { withoutDismissed } from '../../core/model/apps/checks';
import { hasAbility } from '../../core/model/cluster/abilities';
import {
  describeDataOnNodes,
  eraseOnOrder,
  requireOrderOnNodes,
  type MayErase,
} from '../../core/model/cluster/diskLoss';
import type { OperationContext } from '../../core/model/cluster/requests';
import { ClusterError } from '../../core/model/errors';
import { showInfo, showWarning } from '../dialogs';
import { pathOf } from '../localFiles';
import { withProgress } from '../progress';
import type { Call } from '../target';
import { count } from '../words';
import type { FoundApp } from './findApp';

/** False if the user has cancelled, or if the copy may lack something. */
export async function copyData({ core, cluster, app }: FoundApp): Promise<boolean> {
  const [into] =
    (await vscode.window.showOpenDialog({
      title: `Copy the Data of ${app}`,
      openLabel: 'Copy Here',
      canSelectFiles: false,
      canSelectFolders: true,
      // In the open folder, the next deploy would upload the copy.
      defaultUri: vscode.Uri.file(homedir()),
    })) ?? [];
  if (into === undefined) return false;
  const { folder, files, warnings } = await withProgress(`Copying the data of ${app}`, (context) =>
    core.apps.saveData(cluster.id, app, pathOf(into), context),
  );
  const done = `Copied ${count(files, 'file')} of ${app} to ${folder}, with a folder for each process.`;
  const isWhole = files > 0 && warnings.length === 0;
  void (isWhole ? showInfo : showWarning)(`${done} ${warnings.slice(0, 3).join(' ')}`.trim(), 'OK');
  return isWhole;
}

type Where = Pick<FoundApp, 'core' | 'cluster'>;

/** An app, and what decides about the data of its processes. */
export interface GuardedApp extends FoundApp {
  readonly mayErase: MayErase;
}

export const askToErase =
  (where: Where): MayErase =>
  async ({ app, change, hasData, text }) => {
    const verb = change === 'deploy' ? 'Deploy' : 'Continue';
    const copy = `Copy and ${verb}…`;
    const erase = `Erase and ${verb}`;
    const question = `Erase ${hasData ? 'the' : 'any'} data that ${app} has written on ${where.cluster.name}?`;
    const detail = `${text} You can copy the data to this computer first.`;
    for (;;) {
      const chosen = await showWarning(question, { modal: true, detail }, copy, erase);
      if (chosen !== copy) return chosen === erase;
      if (await copyData({ ...where, app })) return true;
    }
  };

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
  return requireOrderOnNodes(adding(current, warnings), node, call.args.erasesData());
}

/** `withProgress` for a change that may replace processes. A user is asked about their data, and a program that has ordered the loss gets it as this result. */
export async function withDataGuard(
  call: Call,
  where: Where,
  title: string,
  change: (context: OperationContext) => Promise<unknown>,
): Promise<{ warning: string } | undefined> {
  const warnings: string[] = [];
  const mayErase =
    call.by === 'user' ? askToErase(where) : eraseOnOrder(call.args.erasesData(), (text) => warnings.push(text));
  await withProgress(title, (context) => change({ ...context, mayErase }));
  return warnings.length === 0 ? undefined : { warning: warnings.join(' ') };
}
