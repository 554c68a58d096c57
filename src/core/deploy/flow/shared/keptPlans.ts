/** The cluster keeps each plan. The workspace has a copy, for a cluster with old agents, and for an app that was destroyed. */
import { isDeepStrictEqual } from 'node:util';
import type { KeptPlan } from '../../../model/keptPlan';
import { fromWorkspacePlan, toStoredPlan, type WorkspacePlan } from '../../../model/storedPlan';
import type { Workspace } from './caller';
import type { Deployment } from './deployment';
import type { Flow } from './flow';

const planKey = (clusterId: string, app: string): string => `deploy.plan:${clusterId}/${app}`;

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
export async function keepPlan({ display, plans, workspace }: Flow, clusterId: string, plan: KeptPlan): Promise<void> {
  await workspace?.update(planKey(clusterId, plan.app), toStoredPlan(plan));
  await display.step(`Storing the plan of ${plan.app}`, (context) => plans.keep(clusterId, plan, context));
}

/** Without the keys whose value is undefined. */
const asSent = (plan: KeptPlan): unknown => JSON.parse(JSON.stringify(toStoredPlan(plan)));

/** A plan that the cluster has already is only copied to the workspace. */
export async function withoutStoredPlan(
  { display, plans, workspace }: Flow,
  deployment: Deployment,
): Promise<Deployment> {
  if (deployment.record === undefined) return deployment;
  const { plan } = deployment.record;
  const { id } = deployment.request.cluster;
  const stored = await display.step(`Reading the plan of ${plan.app}`, (context) =>
    plans.recall(id, plan.app, context),
  );
  if (stored === undefined || !isDeepStrictEqual(asSent(stored), asSent(plan))) return deployment;
  await workspace?.update(planKey(id, plan.app), toStoredPlan(plan));
  return { ...deployment, record: undefined };
}

export async function keepPlanAfterBuilds(flow: Flow, { request, record }: Deployment): Promise<void> {
  if (record !== undefined && record.awaitsRelease !== true) await keepPlan(flow, request.cluster.id, record.plan);
}

export async function keepPlanAfterRelease(flow: Flow, { request, record }: Deployment): Promise<void> {
  if (record?.awaitsRelease === true) await keepPlan(flow, request.cluster.id, record.plan);
}
