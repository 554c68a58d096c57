/** Decides how far a deploy follows its plan. The plan is shown before the first release, and later only if it has to be. */
import { refuse } from '../../../model/appRules';
import type { AppToDeploy } from '../../../ports/apps';
import { makePlan } from '../../guess/plan/makePlan';
import { chosenLines, valueId, type Line } from '../../guess/plan/plan';
import { sourcesOf } from './appsOfPlan';
import type { Agreed, DockerfileDecision, FolderRequest, PlanDecision, Proposal } from '../shared/deployment';
import { hasDockerfile } from '../shared/dockerfiles';
import type { Flow } from '../shared/flow';
import { readFolder, readPlan } from './readPlan';
import { findOwnBuild } from './dockerfileOnly';

type Decision = PlanDecision | DockerfileDecision;

export async function agreeOnPlan(flow: Flow, request: FolderRequest, proposal: Proposal): Promise<Decision> {
  const decision = await decide(flow, request, proposal);
  const { plan, edits, asFile } = decision;
  if (plan.app === proposal.app) return decision;

  // The user has changed the app's name in the plan.
  const renamed = { ...request, source: proposal.source, app: plan.app };
  const folder = plan.isReleased ? await readFolder(flow, renamed) : { ...proposal, app: plan.app };
  const other = await readPlan(flow, request, folder);
  return plan.isReleased ? await decide(flow, renamed, other) : { ...other, kind: 'setUp', plan, edits, asFile };
}

async function decide(flow: Flow, request: FolderRequest, proposal: Proposal): Promise<Decision> {
  const { cluster, agreed } = request;
  const { plan, facts, lastApplied } = proposal;
  if (cluster === undefined || !plan.isReleased || agreed !== undefined)
    return await confirmPlan(flow, request, proposal);

  const alone = { ...proposal, kind: 'dockerfileAlone', cluster } as const;
  if (proposal.isPart && (await canBuildPart(flow, request, alone))) return alone;
  // A user sees each Dockerfile before it is written.
  if (flow.questions.hasUser && chosenLines(plan, 'dockerfile').length > 0)
    return await confirmPlan(flow, request, proposal);
  if (lastApplied?.usesCompose === true) refuse(facts.refusals[0]?.text);
  return (await followsPlan(flow, proposal)) ? { ...proposal, kind: 'update' } : alone;
}

async function canBuildPart(flow: Flow, request: FolderRequest, part: DockerfileDecision): Promise<boolean> {
  const { source } = await findOwnBuild(flow, request, part);
  return await hasDockerfile(flow, source);
}

/** For a running app. It may have been released without a plan. */
async function followsPlan(flow: Flow, { plan, facts, source: own, lastApplied }: Proposal): Promise<boolean> {
  if (!(await hasDockerfile(flow, own))) return true;
  if (lastApplied !== undefined) return lastApplied.isPlanned;
  const isOwnDockerfile = ({ app, source }: AppToDeploy): boolean =>
    app === plan.app &&
    source.kind === 'docker' &&
    source.stage === undefined &&
    source.folder === own.folder &&
    source.dockerfile === own.dockerfile;
  if (!sourcesOf({ plan, kind: 'update' }).every(isOwnDockerfile)) return await flow.questions.followsCompose(plan);
  // Both build the same. A program has asked for the plan, even if its Compose file can't be used.
  return facts.refusals.length === 0 || !flow.questions.hasUser;
}

async function confirmPlan({ questions }: Flow, request: FolderRequest, proposal: Proposal): Promise<PlanDecision> {
  const { cluster, app, agreed: before } = request;
  const again = before && agreeAgain(proposal, before);
  // The file stands for the whole folder, and a running app gets none unasked.
  const offersFile = !proposal.plan.isReleased && proposal.source.dockerfile === undefined;
  const agreed =
    again ?? (await questions.confirmPlan(proposal, { cluster, canRename: app === undefined, offersFile }));
  return { ...proposal, ...agreed, kind: 'setUp' };
}

/** The plan with the answers of an earlier try, if it has no line that the user has not seen. What the apps have by now stays as it is. */
function agreeAgain({ plan: now, facts, situation }: Proposal, before: Agreed): Agreed | undefined {
  const settledIds = ({ id, kind, app, isDone }: Line): string[] => {
    if (kind === 'app') return situation.existing.get(app)?.configNames.map((name) => valueId(id, name)) ?? [];
    return isDone ? [id] : [];
  };
  const settled = now.lines.flatMap(settledIds);
  const edits = new Map([...before.edits].filter(([id]) => !settled.includes(id)));
  const plan = makePlan(facts, { ...situation, edits });
  const seen = new Set([...before.plan.lines, ...before.plan.refusals].map(({ text }) => text));
  const due = [...plan.lines.filter(({ isChosen, isDone }) => isChosen && !isDone), ...plan.refusals];
  return due.every(({ text }) => seen.has(text)) ? { plan, edits } : undefined;
}
