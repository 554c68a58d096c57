/** The plan for programs, which are asked nothing. */
import { stat } from 'node:fs/promises';
import path from 'node:path';
import * as vscode from 'vscode';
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
import { sourcesOf } from './applyPlan';
import type { Deployment } from './deployment';
import { findCluster } from './deployCluster';
import { writeFiles } from './offerDockerfile';
import { findPlannedWay, readPlan } from './readPlan';
import { followFiles } from './followFiles';

async function planFor(services: Services, folder: string, cluster: ClusterSnapshot | undefined, app: string) {
  const { plans } = await services.operator.get();
  if (cluster !== undefined && !hasAbility(cluster, 'databases'))
    throw invalidInput(`${cluster.name} does not run Docker Swarm, so it has no plans. Deploy without "plan".`);
  refuse(plans.rules.appNameProblem(app));
  if ((await stat(folder).catch(() => undefined))?.isDirectory() !== true)
    throw invalidInput(`${folder} is not a folder.`);
  const way = await findPlannedWay(services, cluster, app, { kind: 'docker', folder });
  const facts = await plans.readFolder(way.folder, way.dockerfile);
  const lacksBucket = cluster !== undefined && !isOnComputer(cluster);
  return await readPlan(services, { facts, folder: way.folder }, cluster, { app, lacksBucket, canAsk: false });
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

/** Writes the Dockerfiles that the deployed apps lack. @throws ClusterError invalidInput */
async function writeDockerfiles(services: Services, cluster: ClusterSnapshot, plan: Plan): Promise<void> {
  const { plans } = await services.operator.get();
  const deployed = sourcesOf(plan, !plan.isReleased).map(({ app }) => app);
  if (deployed.at(-1) !== plan.app) refuse(plan.refusals.map(({ text }) => text).join(' '));
  const lines = chosenLines(plan, 'dockerfile').filter(({ app }) => deployed.includes(app));
  for (const { app, folder, drafts } of lines) {
    const isMissing = await withProgress(`Reading the plan of ${app}`, (context) =>
      plans.hasOwnDockerfile(cluster.id, app, drafts[0].dockerfile, context),
    );
    if (isMissing)
      throw invalidInput(
        `Nothing was deployed. ${app} is built from a Dockerfile that ${folder} lacks. Bring that back, or run Deploy This Folder in the window to write a new one.`,
      );
  }
  for (const { folder, drafts } of lines) await writeFiles(folder, drafts[0]);
}

/** Applies the plan unless the app has a release. */
export async function applyForProgram(
  services: Services,
  folder: string,
  cluster: ClusterSnapshot,
  app: string,
): Promise<Deployment & { readonly notices?: string[] }> {
  const { deploys } = await services.operator.get();
  const read = await planFor(services, folder, cluster, app);
  const { facts, edits, plan, memory } = read;
  const alone = { cluster, app, source: { kind: 'docker', folder } } as const;
  if (plan.isReleased && (read.isPart || memory?.isPlanned === false)) {
    const { source } = await withProgress(`Reading the plan of ${app}`, ({ signal }) =>
      deploys.findBuild(cluster.id, app, alone.source, signal),
    );
    if ((await deploys.locateDockerfile(source.folder, source.dockerfile)) !== undefined) return alone;
  }
  if (!plan.isReleased) await refuseQuestions(services, cluster, plan);
  else if (memory?.usesCompose === true) refuse(facts.refusals[0]?.text);
  await writeDockerfiles(services, cluster, plan);
  // A folder that only lacks its bucket is not remembered as declined.
  const lines = plan.lines.filter(({ kind, isChosen }) => isChosen || kind !== 'folder');
  const agreed = !plan.isReleased && { agreed: { plan: { ...plan, lines }, edits } };
  const planned = await followFiles(services, cluster, read, { canAsk: false, ...agreed });
  if (planned === undefined) throw new vscode.CancellationError();
  return { ...alone, planned, notices: planned.notices };
}
