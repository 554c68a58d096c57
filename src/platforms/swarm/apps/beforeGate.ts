/** VS Code updates the extension by itself, so an outage may find a cluster in which no agent has the gate yet. */
import { APP_CHECK_MS, isAboutData, withoutDismissed } from '../../../core/model/apps/checks';
import { describeErased } from '../../../core/model/cluster/diskLoss';
import { ClusterError } from '../../../core/model/errors';
import { refusedForApi } from '../../../core/model/gate';
import type { Run } from '../../../core/ports/step';
import { callCluster } from '../client';
import { readApp } from './agentApps';

/** The known warnings count if the nodes can't look. */
async function findData(run: Run, app: string) {
  const limit = run.provider.clock.deadline(APP_CHECK_MS, run.signal);
  const { warnings } = await callCluster({ ...run, signal: limit.signal }, 'checkApp', { app, moment: 'beforeDeploy' })
    .catch(() => readApp(run, app))
    .finally(() => limit.dispose());
  return withoutDismissed(warnings).filter(isAboutData);
}

/** Asks as the gate would, about the data that an old agent knows. */
export async function askAboutKnownData(run: Run, app: string): Promise<void> {
  const data = await findData(run, app);
  if (data.length === 0) return;
  const { approver } = run;
  const found = { code: 'erasesFiles', app, text: describeErased(app, data) } as const;
  const refusals = [{ ...found, facts: data.map(({ subject }) => ({ name: subject, key: '' })) }];
  if (approver === undefined) throw refusedForApi(refusals);
  if (approver.consent.lifted.includes(found.code)) approver.warn(found);
  else await approver.decide({ refusals, warnings: [] }, false);
}

/** Sends a change to an old agent if no node has a gate, and `mayGoOn` agrees. */
export async function withoutGateIfNeeded(
  send: (options: { isUngated?: true }) => Promise<void>,
  mayGoOn: () => Promise<boolean>,
): Promise<void> {
  try {
    await send({});
  } catch (error) {
    if (!ClusterError.is(error) || error.remedy !== 'updateAgents' || !(await mayGoOn())) throw error;
    await send({ isUngated: true });
  }
}
