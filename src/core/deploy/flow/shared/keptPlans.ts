/** The cluster keeps each plan. The workspace has a copy, for a cluster with old agents, and for an app that was destroyed. */
import { isDeepStrictEqual } from 'node:util';
import type { KeptPlan } from '../../../model/keptPlan';
import { fromWorkspacePlan, toStoredPlan, type WorkspacePlan } from '../../../model/storedPlan';
import type { Workspace } from './caller';
import type { Deployment, PlanRecord } from './deployment';
import type { Flow } from './flow';

const planKey = (clusterId: string, app: string): string => `deploy.plan:${clusterId}/${app}`;
export const unappliedKey = (clusterId: string, app: string): string => `deploy.unapplied:${clusterId}/${app}`;

export function recallInWorkspace(
  workspace: Workspace | undefined,
  clusterId: string,
  app: string,
): KeptPlan | undefined {
  const stored = workspace?.get(planKey(clusterId, app)) as WorkspacePlan | undefined;
  return stored && fromWorkspacePlan(app, stored);
}

export async function recallPlan(
  { display, plans, workspace }: Flow,
  clusterId: string,
  app: string,
): Promise<KeptPlan | undefined> {
  const kept = await display.step(`Reading the plan of ${app}`, (context) => plans.recall(clusterId, app, context));
  return kept ?? recallInWorkspace(workspace, clusterId, app);
}

/** The app must exist. */
export async function keepRecord(
  { display, plans, workspace }: Flow,
  clusterId: string,
  record: PlanRecord,
): Promise<void> {
  const { plan, unapplied, isStored = false } = record;
  await workspace?.update(planKey(clusterId, plan.app), toStoredPlan(plan));
  if (unapplied !== undefined) await workspace?.update(unappliedKey(clusterId, plan.app), unapplied);
  if (!isStored)
    await display.step(`Storing the plan of ${plan.app}`, (context) => plans.keep(clusterId, plan, context));
}

export const keepPlan = (flow: Flow, clusterId: string, plan: KeptPlan): Promise<void> =>
  keepRecord(flow, clusterId, { plan });

/** Without the keys whose value is undefined. */
const asSent = (plan: KeptPlan): unknown => JSON.parse(JSON.stringify(toStoredPlan(plan)));

/** A plan that the cluster has already need not be sent again. */
export async function noteStoredPlan({ display, plans }: Flow, deployment: Deployment): Promise<Deployment> {
  const { request, record } = deployment;
  if (record === undefined) return deployment;
  const { app } = record.plan;
  const stored = await display.step(`Reading the plan of ${app}`, (context) =>
    plans.recall(request.cluster.id, app, context),
  );
  const isStored = stored !== undefined && isDeepStrictEqual(asSent(stored), asSent(record.plan));
  return { ...deployment, record: { ...record, isStored } };
}

export async function keepPlanAfterBuilds(flow: Flow, { request, record }: Deployment): Promise<void> {
  if (record !== undefined && record.awaitsRelease !== true) await keepRecord(flow, request.cluster.id, record);
}

export async function keepPlanAfterRelease(flow: Flow, { request, record }: Deployment): Promise<void> {
  if (record?.awaitsRelease === true) await keepRecord(flow, request.cluster.id, record);
}
