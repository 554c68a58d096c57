/** The Dockerfiles that a deploy writes into the user's folder. */
import { refuse } from '../../model/appRules';
import { cancelled, invalidInput } from '../../model/errors';
import type { ClusterSnapshot } from '../../model/snapshot';
import type { FolderSource } from '../../ports/apps';
import { chosenLines, type Line } from '../plan/plan';
import { writeDraft } from '../source/writeDraft';
import { sourcesOf } from './appsOfPlan';
import type { PlanDecision } from './deployment';
import type { Flow } from './flow';

type DockerfileLine = Line & { kind: 'dockerfile' };

export const hasDockerfile = async ({ parts }: Flow, { folder, dockerfile }: FolderSource): Promise<boolean> =>
  (await parts.deps.deployTools.folders.withDockerfile(dockerfile).locate(folder, 'Dockerfile')) !== undefined;

async function write({ display }: Flow, lines: readonly DockerfileLine[]): Promise<void> {
  for (const { folder, drafts } of lines) {
    await writeDraft(folder, drafts[0]);
    await display.wroteDockerfile?.(folder, drafts[0].file);
  }
}

/** A draft that no user has seen must not take the place of a Dockerfile of the user's. */
async function refuseReplacing(
  { display, plans }: Flow,
  cluster: ClusterSnapshot,
  { app, folder, drafts }: DockerfileLine,
): Promise<void> {
  const hasOwn = await display.step(`Reading the plan of ${app}`, (context) =>
    plans.hasOwnDockerfile(cluster.id, app, drafts[0].dockerfile, context),
  );
  if (hasOwn)
    throw invalidInput(
      `Nothing was deployed. ${app} is built from a Dockerfile that ${folder} lacks. Bring that back, or run Deploy This Folder in the window to write a new one.`,
    );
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
    await write(flow, toEdit);
    throw cancelled();
  }
  const deployed = sourcesOf(decision).map(({ app }) => app);
  if (!deployed.includes(plan.app)) refuse(plan.refusals.map(({ text }) => text).join(' '));
  const lines = chosenLines(plan, 'dockerfile').filter(({ app }) => deployed.includes(app));
  if (cluster !== undefined && !flow.questions.hasUser)
    for (const line of lines) await refuseReplacing(flow, cluster, line);
  await write(flow, lines);
}
