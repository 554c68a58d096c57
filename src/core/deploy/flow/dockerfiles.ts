/** The Dockerfiles that a deploy writes into the user's folder. */
import { refuse } from '../../model/appRules';
import { cancelled, invalidInput } from '../../model/errors';
import type { ClusterSnapshot } from '../../model/snapshot';
import type { FolderSource } from '../../ports/apps';
import { chosenLines, type Line, type Plan } from '../guess/plan/plan';
import { writeDraft, type WrittenDraft } from '../guess/templates/writeDraft';
import { sourcesOf } from './appsOfPlan';
import type { PlanDecision } from './deployment';
import type { Flow } from './flow';

/** By app. */
type Drafts = ReadonlyMap<string, WrittenDraft>;

const draftsOf = (lines: readonly (Line & { kind: 'dockerfile' })[]): Drafts =>
  new Map(lines.map(({ app, folder, drafts }) => [app, { folder, draft: drafts[0] }]));

export const draftsOfPlan = (plan: Plan): Drafts => draftsOf(chosenLines(plan, 'dockerfile'));

export const hasDockerfile = async ({ parts }: Flow, { folder, dockerfile }: FolderSource): Promise<boolean> =>
  (await parts.deps.deployTools.folders.withDockerfile(dockerfile).locate(folder, 'Dockerfile')) !== undefined;

/** A draft that no user has seen must not take the place of a Dockerfile of the user's. */
async function refuseReplacing(
  { display, plans }: Flow,
  cluster: ClusterSnapshot,
  app: string,
  { folder, draft }: WrittenDraft,
): Promise<void> {
  const hasOwn = await display.step(`Reading the plan of ${app}`, (context) =>
    plans.hasOwnDockerfile(cluster.id, app, draft.dockerfile, context),
  );
  if (hasOwn)
    throw invalidInput(
      `Nothing was deployed. ${app} is built from a Dockerfile that ${folder} lacks. Bring that back, or run Deploy This Folder in the window to write a new one.`,
    );
}

export async function writeMissing(flow: Flow, cluster: ClusterSnapshot | undefined, drafts: Drafts): Promise<void> {
  if (cluster !== undefined && !flow.questions.hasUser)
    for (const [app, draft] of drafts) await refuseReplacing(flow, cluster, app, draft);
  // Two apps may be built from one folder.
  for (const [folder, { draft }] of new Map([...drafts.values()].map((each) => [each.folder, each]))) {
    await writeDraft(folder, draft);
    await flow.display.wroteFile?.(folder, draft.file);
  }
}

/** Writes those that the deployed apps lack. Rejects as a cancel if the user first wants to edit one. */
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
