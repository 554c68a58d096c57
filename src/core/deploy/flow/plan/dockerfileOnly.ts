/** The deployments of one app, which get nothing from a plan. */
import { suggestAppName } from '../../../model/appRules';
import type { ClusterSnapshot } from '../../../model/snapshot';
import type { FolderSource } from '../../../ports/apps';
import { toKeptPlan } from '../../guess/merge/keptPlan';
import { listNewLines } from '../../guess/merge/needs';
import { findBuild } from '../../release/appDeploy';
import type { FollowedOrigin } from '../../source/origin';
import { sourcesOf } from './appsOfPlan';
import { completeIfOpen } from '../shared/completeSources';
import {
  asGiven,
  type Deployment,
  type DockerfileDecision,
  type FolderRequest,
  type PlanDecision,
} from '../shared/deployment';
import type { Flow } from '../shared/flow';
import { keepPlan } from '../shared/keptPlans';
import { describeNeeds } from './tellOnce';

/** A source that names its Dockerfile is built even if the app was built from another. */
const withNamedDockerfile = (source: FolderSource): FolderSource => ({ dockerfile: 'Dockerfile', ...source });

/** What the app was built from, if the folder has that and the user has pointed at nothing else. */
export function findOwnBuild(
  { display, parts }: Flow,
  { isFile }: FolderRequest,
  { cluster, app, source }: DockerfileDecision,
): Promise<FollowedOrigin> {
  const given = isFile === true ? withNamedDockerfile(source) : source;
  return display.step(`Reading the plan of ${app}`, async ({ signal }) =>
    findBuild(await parts.runner.open(cluster.id, signal), parts.deps.deployTools.folders, app, given),
  );
}

export async function fromDockerfileAlone(
  flow: Flow,
  request: FolderRequest,
  decision: DockerfileDecision,
): Promise<Deployment> {
  const { cluster, app, facts, plan, lastApplied, isPart } = decision;
  // The user is asked only once how the app is deployed, and is told of each need once.
  if (flow.questions.hasUser && !isPart)
    await keepPlan(flow, cluster.id, toKeptPlan(facts, plan, lastApplied, { isPlanned: false, isApplied: false }));
  const { source, change } = await findOwnBuild(flow, request, decision);
  const isAccepted = change !== undefined && (await flow.questions.acceptsOtherBuild(app, change));
  return {
    request: { usesPlan: true, cluster, app, source: decision.source, isFile: request.isFile },
    apps: [{ app, source: isAccepted ? withNamedDockerfile(source) : source }],
    ...(await describeNeeds(flow, cluster, decision, flow.questions.hasUser && lastApplied ? listNewLines(plan) : [])),
  };
}

/** The user has created a cluster with Deis V1, which has nothing of the plan but the Dockerfile. */
export async function onPlatformWithoutPlans(
  flow: Flow,
  request: FolderRequest,
  cluster: ClusterSnapshot,
  decision: PlanDecision,
): Promise<Deployment> {
  const app = suggestAppName(flow.apps.rulesOf(cluster.id), decision.app) ?? 'app';
  const { source } = sourcesOf(decision).at(-1) ?? decision;
  return asGiven({ cluster, app, source: await completeIfOpen(flow, cluster, source, request.asksForContext) });
}
