/** The deploy and its plan for API callers, which are asked nothing. */
import { stat } from 'node:fs/promises';
import path from 'node:path';
import type { GivenValues, OpenSecret } from '../../core/deploy/file/proposal';
import type { DeployCaller, DeployDisplay, DeployQuestions } from '../../core/deploy/flow/shared/caller';
import type { DeployRequest, FolderRequest } from '../../core/deploy/flow/shared/deployment';
import { apiCallerQuestions } from '../../core/deploy/flow/apiCallerQuestions';
import { hasAbility } from '../../core/model/cluster/abilities';
import { refuse, suggestAppName } from '../../core/model/apps/appRules';
import { approverOfApi } from '../../core/model/gate';
import { invalidInput } from '../../core/model/errors';
import { isOnComputer } from '../../core/model/machines/providers';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import { isPlatformInstalled } from '../../core/model/cluster/units';
import type { Operator } from '../../core/operator';
import { findLastDeploy } from '../apps/lastDeploys';
import type { Arguments } from '../arguments';
import type { Command, Services } from '../calls/services';
import { stuckFolders } from '../calls/stuck';
import { withProgress } from '../progress';
import type { Call } from '../target';
import { readDeployArguments, readSqlChoice } from './deployArguments';
import { findCluster } from './deployCluster';
import { showRollout } from './showRollout';

type ApiCall = Extract<Call, { by: 'apiCaller' }>;
type PlanRequest = FolderRequest & { readonly app: string };
type AskForSecrets = (required: readonly OpenSecret[]) => Promise<GivenValues>;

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
    questions: apiCallerQuestions(databases, display, warnings),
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
): Promise<PlanRequest> {
  if (cluster !== undefined && !hasAbility(cluster, 'databases'))
    throw invalidInput(`${cluster.name} does not run Docker Swarm, so it has no plans. Deploy without "plan".`);
  refuse(plans.rules.appNameProblem(app));
  if ((await stat(folder).catch(() => undefined))?.isDirectory() !== true)
    throw invalidInput(`${folder} is not a folder.`);
  const lacksBucket = cluster !== undefined && !isOnComputer(cluster);
  const subfolders = args.has('subfolders') ? args.strings('subfolders') : undefined;
  return { isWholeFolder: true, cluster, app, source: { kind: 'docker', folder }, subfolders, lacksBucket };
}

/** Every other refusal stays. `ask` rejects unless it gets each value. */
const withSecrets = (questions: DeployQuestions, ask: AskForSecrets): DeployQuestions => ({
  ...questions,
  async confirmFile(proposal, cluster) {
    // The user is not asked for a deploy that is refused anyway.
    const answer = await questions.confirmFile({ ...proposal, secrets: [] }, cluster);
    return { ...answer, values: await ask(proposal.secrets.filter(({ isOptional }) => !isOptional)) };
  },
});

/** The deploy goes on without the variables that an app has only in the .env files of its running image. */
const withoutEnvFiles = (questions: DeployQuestions): DeployQuestions => ({
  ...questions,
  duringRollout: (where) => ({ ...questions.duringRollout(where), askAboutEnvFiles: () => Promise.resolve({}) }),
});

/** `ask` is for a caller whose user can enter the values that deis.jsonc asks for. */
export async function deployForApiCaller(services: Services, call: ApiCall, ask?: AskForSecrets): Promise<unknown> {
  const given = readDeployArguments(services, call.args);
  const consent = call.args.consent();
  const dropsEnvFile = call.args.boolean('dropEnvFile', false);
  const sqlChoice = readSqlChoice(call.args);
  const cluster = await findCluster(services, call);
  if (cluster === undefined) return undefined;
  const core = await services.operator.get();
  const { app, wholeFolder } = given;
  const hasFile =
    wholeFolder !== undefined && hasAbility(cluster, 'databases') && (await core.deploys.hasAppFile(wholeFolder));
  const planned = hasFile ? wholeFolder : given.planned;
  const request: DeployRequest =
    planned === undefined
      ? { isWholeFolder: false, cluster, app, source: await given.source() }
      : await requestPlan(core, planned, cluster, app, call.args);
  const warnings: string[] = [];
  const warn = (about: string, text: string) => warnings.push(about === app ? text : `${about}: ${text}`);
  const caller = callerOf(services, core, warnings);
  const questions = dropsEnvFile ? withoutEnvFiles(caller.questions) : caller.questions;
  if (request.source.kind === 'docker') stuckFolders.delete(request.source.folder);
  const results = await core.deploys.run(request, {
    ...caller,
    questions: {
      ...(ask ? withSecrets(questions, ask) : questions),
      sqlChoice,
      approverFor: () => approverOfApi(consent, (warning) => warnings.push(warning.text)),
    },
  });
  for (const result of results) for (const text of result.warnings ?? []) warn(result.app, text);
  return warnings.length === 0 ? results.at(-1) : { ...results.at(-1), warnings };
}

/** The folder, and the cluster and the app that the call names or implies. */
export async function readPlanRequest(services: Services, call: ApiCall): Promise<PlanRequest> {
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
  return await requestPlan(core, folder, cluster, args.string('app', usual ?? 'app'), args);
}

/** Changes nothing. */
export async function planForApiCaller(services: Services, request: PlanRequest) {
  const core = await services.operator.get();
  const caller = callerOf(services, core);
  return (
    (await core.deploys.readFile(request, caller)) ??
    (await core.deploys.readCodeOnly(request, caller)) ??
    (await core.deploys.readPlan(request, caller))
  );
}

export const showPlan: Command = async (services, call) => {
  if (call.by === 'user')
    throw invalidInput('This command is for scripts. Run Deploy This Folder, which shows the plan first.');
  return await planForApiCaller(services, await readPlanRequest(services, call));
};
