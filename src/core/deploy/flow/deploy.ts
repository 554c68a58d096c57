import { hasAbility } from '../../model/abilities';
import type { Deployed } from '../release/appDeploy';
import { agreeOnPlan } from './agreeOnPlan';
import { completeSources } from './completeSources';
import type { Deployment, DeployRequest, FolderRequest } from './deployment';
import { writeDockerfiles } from './dockerfiles';
import type { Flow } from './flow';
import { askAboutEdits, compareWithCluster, followPlan } from './followPlan';
import { keepPlanAfterBuilds } from './keptPlans';
import { readFolder, readPlan } from './readPlan';
import { noteSecureCookie } from './secureCookie';
import { addStores, createApps } from './setUp';
import { asGiven, fromDockerfileAlone, onPlatformWithoutPlans } from './withoutPlan';

/**
 * Every deploy from this computer, for users and programs alike. No running app changes until all builds have passed, and a cancelled
 * question rejects as a cancel. Resolves with one result for each app, of which the requested one is the last.
 */
export async function deploy(flow: Flow, request: DeployRequest): Promise<Deployed[]> {
  const decided = request.usesPlan ? await planDeployment(flow, request) : asGiven(request);
  const deployment = await completeSources(flow, decided, request);

  return await flow.withRollout(deployment, async (rollout) => {
    const images = await rollout.build();
    await addStores(flow, deployment, rollout);
    await keepPlanAfterBuilds(flow, deployment);
    const migrated = await flow.questions.applySchemas(deployment, images);
    const releases = await rollout.release({ withoutReleaseCommand: migrated });
    return await noteSecureCookie(flow, deployment, await rollout.look(releases));
  });
}

/** Decides what is built of a folder, and what goes live with it. */
async function planDeployment(flow: Flow, request: FolderRequest): Promise<Deployment> {
  const folder = await readFolder(flow, request);
  const proposal = await readPlan(flow, request, folder);
  const decision = await agreeOnPlan(flow, request, proposal);
  if (decision.kind === 'dockerfileAlone') return await fromDockerfileAlone(flow, request, decision);

  await writeDockerfiles(flow, request.cluster, decision);
  const cluster = request.cluster ?? (await flow.questions.createCluster(decision.plan));
  if (!hasAbility(cluster, 'databases')) return await onPlatformWithoutPlans(flow, request, cluster, decision);

  const pending = await createApps(flow, request, cluster, decision);
  const comparison = await compareWithCluster(flow, cluster, decision, pending);
  const answer = await askAboutEdits(flow, comparison);
  return await followPlan(flow, { ...request, cluster }, decision, comparison, answer);
}
