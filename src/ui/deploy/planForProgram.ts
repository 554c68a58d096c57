/** The plan for programs, which are asked nothing. */
import { stat } from 'node:fs/promises';
import path from 'node:path';
import { chosenLines, describeForProgram, type Plan } from '../../core/deploy/plan/plan';
import { hasAbility } from '../../core/model/abilities';
import { refuse, suggestAppName } from '../../core/model/appRules';
import { invalidInput } from '../../core/model/errors';
import { joinNames } from '../../core/model/format';
import { isBilled, isOnComputer } from '../../core/model/providers';
import type { ClusterSnapshot } from '../../core/model/snapshot';
import { isPlatformInstalled } from '../../core/model/units';
import { findLastDeploy } from '../apps/lastDeploys';
import type { Command, Services } from '../calls/services';
import { withProgress } from '../progress';
import { applyPlan, sourcesOf, type AppSource } from './applyPlan';
import { findCluster } from './deployCluster';
import { writeFiles } from './offerDockerfile';
import { readPlan } from './planFolder';
import { followFiles } from './followFiles';

async function planFor(services: Services, folder: string, cluster: ClusterSnapshot | undefined, app: string) {
  const { plans } = await services.operator.get();
  if (cluster !== undefined && !hasAbility(cluster, 'databases'))
    throw invalidInput(`${cluster.name} does not run Docker Swarm, so it has no plans. Deploy without "plan".`);
  refuse(plans.rules.appNameProblem(app));
  if ((await stat(folder).catch(() => undefined))?.isDirectory() !== true)
    throw invalidInput(`${folder} is not a folder.`);
  const facts = await plans.readFolder(folder);
  const lacksBucket = cluster !== undefined && !isOnComputer(cluster);
  return { facts, ...(await readPlan(services, facts, cluster, { app, lacksBucket })) };
}

/** Changes nothing. */
export const showPlan: Command = async (services, call) => {
  if (call.by === 'user')
    throw invalidInput('This command is for programs. Run Deploy This Folder, which shows the plan first.');
  const args = call.args.allow('folder', 'cluster', 'app');
  const folder = args.absolutePath('folder');
  const { plans } = await services.operator.get();
  const [only, ...more] = services.operator.snapshots();
  const isImplied =
    only !== undefined && more.length === 0 && isPlatformInstalled(only) && hasAbility(only, 'databases');
  const cluster = args.has('cluster') ? await findCluster(services, call) : isImplied ? only : undefined;
  const usual =
    findLastDeploy(services, { kind: 'docker', folder })?.app ?? suggestAppName(plans.rules, path.basename(folder));
  return describeForProgram((await planFor(services, folder, cluster, args.string('app', usual ?? 'app'))).plan);
};

/** Refuses what a user would be asked about. */
async function refuseQuestions({ operator }: Services, cluster: ClusterSnapshot, plan: Plan): Promise<void> {
  const { databases } = await operator.get();
  const inWindow = 'or run Deploy This Folder in the window';
  if (plan.refusals.length > 0)
    throw invalidInput(
      `Nothing was created. ${plan.refusals.map(({ text }) => text).join(' ')} Correct that, ${inWindow}.`,
    );
  const missing = chosenLines(plan, 'missing').map(({ app, name }) => (app === plan.app ? name : `${name} of ${app}`));
  if (missing.length > 0)
    throw invalidInput(
      `Nothing was created, because these required values are missing: ${joinNames(missing, Infinity)}. Create the app and set them, ${inWindow}.`,
    );
  const kept = (app: string): Error =>
    invalidInput(`${cluster.name} has kept the data of an earlier app named ${app}. Choose another name, ${inWindow}.`);
  for (const { app } of chosenLines(plan, 'redis'))
    if (cluster.redis?.some((each) => each.app === app && each.state === 'kept') === true) throw kept(app);
  for (const { app, names } of chosenLines(plan, 'database')) {
    const found = await withProgress(`Checking ${cluster.name}`, ({ signal }) =>
      databases.plan(cluster.id, app, signal, names.length === 0 ? undefined : names),
    );
    if ([found, ...found.further].some(({ existing }) => existing === 'kept')) throw kept(app);
    if (found.setup?.hasSmallNodes === true && isBilled(cluster))
      throw invalidInput(`The nodes of ${cluster.name} are too small for a database. Run Resize Nodes, ${inWindow}.`);
  }
}

/** Applies the plan unless the app has a release. Resolves with what is to be deployed, the folder's own app last. */
export async function applyForProgram(
  services: Services,
  folder: string,
  cluster: ClusterSnapshot,
  app: string,
): Promise<{ sources: AppSource[]; notices: string[] }> {
  const { facts, edits, plan, memory, isPart } = await planFor(services, folder, cluster, app);
  if (!plan.isReleased) await refuseQuestions(services, cluster, plan);
  else if (memory?.usesCompose === true) refuse(facts.refusals[0]?.text);
  const sources = sourcesOf(plan, !plan.isReleased);
  if (sources.at(-1)?.app !== app) refuse(plan.refusals.map(({ text }) => text).join(' '));
  for (const line of chosenLines(plan, 'dockerfile'))
    if (sources.some((each) => each.app === line.app)) await writeFiles(line.folder, line.drafts[0]);
  if (plan.isReleased) {
    const followed =
      isPart || memory?.isPlanned === false
        ? undefined
        : await followFiles(services, cluster.id, { folder, facts, plan, memory }, false);
    return followed ?? { sources, notices: [] };
  }
  // A folder that only lacks its bucket is not remembered as declined.
  const lines = plan.lines.filter(({ kind, isChosen }) => isChosen || kind !== 'folder');
  const { plans } = await services.operator.get();
  const kept = plans.toKept(facts, { ...plan, lines }, memory, { isPlanned: true, isApplied: true });
  await applyPlan(services, cluster, { plan, edits, kept }, false);
  return { sources, notices: [] };
}
