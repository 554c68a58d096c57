/** Gives the apps of a guessed plan what it lists. Each step skips what exists, so a plan can be applied again after a failure. */
import { refuse } from '../../../model/appRules';
import { cancelled } from '../../../model/errors';
import type { ClusterSnapshot } from '../../../model/snapshot';
import type { AppChanges } from '../../../ports/apps';
import { chosenLines, type Line, type Plan } from '../../guess/plan/plan';
import { sourcesOf } from './appsOfPlan';
import { completeIfOpen } from '../shared/completeSources';
import type { Deployment, FolderRequest, PlanDecision } from '../shared/deployment';
import { writeMissing, type Drafts } from '../shared/dockerfiles';
import type { Flow } from '../shared/flow';

const draftsOf = (lines: readonly (Line & { kind: 'dockerfile' })[]): Drafts =>
  new Map(lines.map(({ app, folder, drafts }) => [app, { folder, draft: drafts[0] }]));

export const draftsOfPlan = (plan: Plan): Drafts => draftsOf(chosenLines(plan, 'dockerfile'));

/** Writes the Dockerfiles that the deployed apps lack. Rejects as a cancel if the user first wants to edit one. */
export async function writeDockerfiles(
  flow: Flow,
  cluster: ClusterSnapshot | undefined,
  decision: PlanDecision,
): Promise<void> {
  const { plan } = decision;
  const toEdit = plan.lines.filter((line) => line.kind === 'dockerfile').filter(({ isChosen }) => !isChosen);
  if (toEdit.length > 0) {
    await writeMissing(flow, undefined, draftsOf(toEdit));
    throw cancelled();
  }
  const deployed = sourcesOf(decision).map(({ app }) => app);
  if (!deployed.includes(plan.app)) refuse(plan.refusals.map(({ text }) => text).join(' '));
  const lines = chosenLines(plan, 'dockerfile').filter(({ app }) => deployed.includes(app));
  await writeMissing(flow, cluster, draftsOf(lines));
}

/**
 * The part before the builds, which changes no running app. If the rest is cancelled, no private app is public, and no database is without
 * the keys of its app. Resolves with what each app lacked, unless the deploy sets nothing up.
 */
export async function createApps(
  flow: Flow,
  request: FolderRequest,
  cluster: ClusterSnapshot,
  decision: PlanDecision,
): Promise<ReadonlyMap<string, AppChanges> | undefined> {
  if (decision.kind !== 'setUp') return undefined;
  const { display, questions, apps, plans } = flow;
  const { plan, edits } = decision;
  // These questions come before anything is created. Their answers are remembered.
  for (const { source } of sourcesOf(decision)) await completeIfOpen(flow, cluster, source, request.asksForContext);
  for (const { app, exists } of chosenLines(plan, 'app'))
    if (!exists) await display.step(`Creating ${app}`, (context) => apps.create(cluster.id, app, context));
  const lacking = await display.step(`Configuring ${plan.app}`, async (context) => {
    const lines = chosenLines(plan, 'app');
    const needsHttps = lines.some(({ secureCookie }) => secureCookie !== undefined);
    await plans.chooseAddresses(cluster.id, { ...plan, needsHttps, apps: lines }, context);
    return await plans.configure(cluster.id, plan, edits, context, true);
  });
  // The build may need the memory of the larger nodes too.
  const database = chosenLines(plan, 'database').find(({ isDone }) => !isDone);
  if (database !== undefined) await questions.resizeForDatabase({ cluster, app: database.app });
  return lacking;
}

/** The part after the builds: the values and settings that had to wait for the stores. */
export async function configureAfterStores({ display, plans }: Flow, { request, setUp }: Deployment): Promise<void> {
  if (setUp === undefined) return;
  const { plan, edits } = setUp;
  await display.step(`Configuring ${plan.app}`, (context) => plans.configure(request.cluster.id, plan, edits, context));
}
