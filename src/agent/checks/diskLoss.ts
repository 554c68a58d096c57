import { unchecked } from '../../core/model/apps/checks';
import { lossOf, type DiskLoss } from '../../core/model/cluster/diskLoss';
import type { Agent } from '../apps/agent';
import type { AppRecord } from '../cluster/appRecord';
import { fallBackTo } from '../system/unexpected';
import { checkApp } from './checkApps';
import { warningsOf } from './warnings';

/** What a push or a command of the terminal would erase. If the nodes can't look, the known warnings count. */
export async function findDiskLoss(
  agent: Agent,
  app: AppRecord,
  change: DiskLoss['change'],
): Promise<DiskLoss | undefined> {
  if (Object.values(app.scale).every((count) => count === 0)) return undefined;
  const failed = [...warningsOf(app), unchecked('the cluster did not answer')];
  const found = await checkApp(agent, { app: app.name, moment: 'beforeDeploy' }).catch(fallBackTo(failed));
  return lossOf(app.name, change, found);
}
