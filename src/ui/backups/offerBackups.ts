import * as vscode from 'vscode';
import { isForProduction } from '../../core/model/cluster/production';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import type { Services } from '../calls/services';
import { showInfo } from '../dialogs';
import { Target } from '../target';

const SET_UP = 'Set Up Backups…';

const hasDatabase = (cluster: ClusterSnapshot | undefined): boolean =>
  cluster?.database?.databases.some(({ state }) => state !== 'unfinished') === true;

/** For the first database on real servers. `before` is the cluster without it. Don't await it, because a notification may stay open for hours. */
export async function offerBackups({ operator }: Services, before: ClusterSnapshot): Promise<void> {
  const { id, name, backups, production } = before;
  const isFirst = !hasDatabase(before) && hasDatabase(operator.find(id));
  const isSettled = backups !== undefined || production?.dismissed.includes('backups') === true;
  if (!isFirst || isSettled || !isForProduction(before)) return;
  const message = `${name} now has a database, but no backups. A row that is deleted by mistake is deleted on every node.`;
  if ((await showInfo(message, SET_UP)) === SET_UP)
    await vscode.commands.executeCommand('deis.database.setUpBackups', new Target(id));
}
