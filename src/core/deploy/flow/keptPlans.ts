/** The cluster keeps each plan. The workspace has a copy, for a cluster with old agents, and for an app that was destroyed. */
import type { KeptPlan } from '../../model/keptPlan';
import { fromWorkspacePlan, toStoredPlan, type WorkspacePlan } from '../../model/storedPlan';
import type { Workspace } from './caller';
import type { Deployment, PlanRecord } from './deployment';
import type { Flow } from './flow';

const planKey = (clusterId: string, app: string): string => `deploy.plan:${clusterId}/${app}`;
const shownKey = (clusterId: string, app: string): string => `deploy.told:${clusterId}/${app}`;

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

export const recallShown = ({ workspace }: Flow, clusterId: string, app: string): readonly string[] =>
  (workspace?.get(shownKey(clusterId, app)) as string[] | undefined) ?? [];

/** The app must exist. */
export async function keepPlan({ display, plans, workspace }: Flow, clusterId: string, plan: KeptPlan): Promise<void> {
  await workspace?.update(planKey(clusterId, plan.app), toStoredPlan(plan));
  await display.step(`Storing the plan of ${plan.app}`, (context) => plans.keep(clusterId, plan, context));
}

export async function keepRecord(flow: Flow, clusterId: string, { plan, shownHere }: PlanRecord): Promise<void> {
  await keepPlan(flow, clusterId, plan);
  await flow.workspace?.update(shownKey(clusterId, plan.app), shownHere);
}

export async function keepPlanAfterBuilds(flow: Flow, { request, record }: Deployment): Promise<void> {
  if (record !== undefined && record.awaitsRelease !== true) await keepRecord(flow, request.cluster.id, record);
}

export async function keepPlanAfterRelease(flow: Flow, { request, record }: Deployment): Promise<void> {
  if (record?.awaitsRelease === true) await keepRecord(flow, request.cluster.id, record);
}
