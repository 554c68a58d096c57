/** The deploy and its plan for programs, which are asked nothing. */
import { stat } from 'node:fs/promises';
import path from 'node:path';
import type { DeployCaller, DeployDisplay } from '../../core/deploy/flow/shared/caller';
import type { DeployRequest, FolderRequest } from '../../core/deploy/flow/shared/deployment';
import { programQuestions } from '../../core/deploy/flow/programQuestions';
import { describeForProgram } from '../../core/deploy/guess/plan/plan';
import { hasAbility } from '../../core/model/abilities';
import { refuse, suggestAppName } from '../../core/model/appRules';
import { invalidInput } from '../../core/model/errors';
import { isOnComputer } from '../../core/model/providers';
import type { ClusterSnapshot } from '../../core/model/snapshot';
import { isPlatformInstalled } from '../../core/model/units';
import type { Operator } from '../../core/operator';
import { findLastDeploy } from '../apps/lastDeploys';
import type { Arguments } from '../arguments';
import type { Command, Services } from '../calls/services';
import { withProgress } from '../progress';
import type { Call } from '../target';
import { readDeployArguments } from './deployArguments';
import { findCluster } from './deployCluster';
import { showRollout } from './showRollout';

/** What a user would be notified of is added to `warnings`. */
export function callerOf(services: Services, { databases }: Operator, warnings: string[] = []): DeployCaller {
  const display: DeployDisplay = {
    step: withProgress,
    rollout(deployment, work) {
      warnings.push(...deployment.notices);
      return showRollout(services, deployment, work);
    },
  };
  return {
    display,
    questions: programQuestions(databases, display, warnings),
    workspace: services.context.workspaceState,
  };
}

/** @throws ClusterError invalidInput */
async function requestPlan(
  { plans }: Operator,
  folder: string,
  cluster: ClusterSnapshot | undefined,
  app: string,
  args: Arguments,
): Promise<FolderRequest & { readonly app: string }> {
  if (cluster !== undefined && !hasAbility(cluster, 'databases'))
    throw invalidInput(`${cluster.name} does not run Docker Swarm, so it has no plans. Deploy without "plan".`);
  refuse(plans.rules.appNameProblem(app));
  if ((await stat(folder).catch(() => undefined))?.isDirectory() !== true)
    throw invalidInput(`${folder} is not a folder.`);
  const lacksBucket = cluster !== undefined && !isOnComputer(cluster);
  const subfolders = args.has('subfolders') ? args.strings('subfolders') : undefined;
  return { usesPlan: true, cluster, app, source: { kind: 'docker', folder }, subfolders, lacksBucket };
}

export async function deployForProgram(services: Services, call: Extract<Call, { by: 'program' }>): Promise<unknown> {
  const given = readDeployArguments(services, call.args);
  const cluster = await findCluster(services, call);
  if (cluster === undefined) return undefined;
  const core = await services.operator.get();
  const { app, wholeFolder } = given;
  const hasFile =
    wholeFolder !== undefined && hasAbility(cluster, 'databases') && (await core.deploys.hasAppFile(wholeFolder));
  const planned = hasFile ? wholeFolder : given.planned;
  const request: DeployRequest =
    planned === undefined
      ? { usesPlan: false, cluster, app, source: await given.source() }
      : await requestPlan(core, planned, cluster, app, call.args);
  const warnings: string[] = [];
  const results = await core.deploys.run(request, callerOf(services, core, warnings));
  for (const result of results)
    for (const text of result.warnings ?? []) warnings.push(result.app === app ? text : `${result.app}: ${text}`);
  return warnings.length === 0 ? results.at(-1) : { ...results.at(-1), warnings };
}

/** Changes nothing. */
export const showPlan: Command = async (services, call) => {
  if (call.by === 'user')
    throw invalidInput('This command is for programs. Run Deploy This Folder, which shows the plan first.');
  const args = call.args.allow('folder', 'cluster', 'app', 'subfolders');
  const folder = args.absolutePath('folder');
  const core = await services.operator.get();
  const [only, ...more] = services.operator.snapshots();
  const isImplied =
    only !== undefined && more.length === 0 && isPlatformInstalled(only) && hasAbility(only, 'databases');
  const cluster = args.has('cluster') ? await findCluster(services, call) : isImplied ? only : undefined;
  const usual =
    findLastDeploy(services, { kind: 'docker', folder })?.app ??
    suggestAppName(core.plans.rules, path.basename(folder));
  const request = await requestPlan(core, folder, cluster, args.string('app', usual ?? 'app'), args);
  const caller = callerOf(services, core);
  return (
    (await core.deploys.readFile(request, caller)) ?? describeForProgram(await core.deploys.readPlan(request, caller))
  );
};
