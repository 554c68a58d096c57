import * as vscode from 'vscode';
import type { FolderFailure } from '../../core/deploy/folderDeploy';
import { ClusterError, isCancelled, notFound } from '../../core/model/errors';
import { isSimulated } from '../../core/model/providers';
import type { ClusterSnapshot } from '../../core/model/snapshot';
import type { DeploySource } from '../../core/ports/apps';
import type { Command, Services } from '../calls/services';
import { askToErase } from '../calls/keepData';
import { reportFindings } from '../checks/showWarning';
import { showWarning } from '../dialogs';
import { saveEditors } from '../localFiles';
import { reportError } from '../reportError';
import { appTarget, type Target } from '../target';
import { readDeployArguments, requireTrust, samplePath } from './deployArguments';
import { findCluster } from './deployCluster';
import type { Again, AppSource, Deployment } from './deployment';
import { deployOutput } from './deployOutput';
import { askForLogin, askForSource } from './deployQuestions';
import { offeringBuildValues } from './deploySettings';
import { offerAsTarget, rememberingTarget } from './deployTarget';
import { offerFix } from './offerFix';
import { planDeploy, type DeployPlan } from './planDeploy';
import { repeatPlan } from './planFolder';
import { applyForProgram } from './planForProgram';
import { offerSchemaPush } from './pushSchema';
import { reportFailure, reportResult } from './reportDeploy';
import { runDeploy, type Questions } from './runDeploy';
import type { UnfinishedDeploy } from './unfinishedDeploys';

const deployCommand =
  (options: { readonly asksWhere: boolean }): Command =>
  async (services, call) => {
    if (call.by === 'program') {
      const given = readDeployArguments(services, call.args);
      const cluster = await findCluster(services, call);
      if (cluster === undefined) return undefined;
      const { app } = given;
      const { notices = [], ...deployment } =
        given.planned === undefined
          ? { cluster, app, source: await given.source() }
          : await applyForProgram(services, given.planned, cluster, app);
      const all = await runDeploy(services, deployment);
      const warnings = [
        ...notices,
        ...all.flatMap((each) =>
          (each.warnings ?? []).map((text) => (each.app === app ? text : `${each.app}: ${text}`)),
        ),
      ];
      return { ...all.at(-1), ...(warnings.length > 0 && { warnings }) };
    }
    const plan = await planDeploy(services, call, options);
    if (plan === undefined) return undefined;
    call.target = appTarget(plan.cluster, { name: plan.app });
    await deployAndMention(services, plan, call.target);
    return undefined;
  };

/** Deploys a folder, the sample app or an image. A folder from the Explorer or an editor goes where it went before. */
export const deployApp = deployCommand({ asksWhere: false });
export const deployAppTo = deployCommand({ asksWhere: true });

/** Deploys the open folder. If several are open, the user chooses one. */
export const deployFolder: Command = (services, call) => {
  const [folder, ...others] = vscode.workspace.workspaceFolders ?? [];
  // The call is changed in place, because the deploy sets its target for the buttons of an error message.
  if (call.by === 'user' && folder !== undefined && others.length === 0) Object.assign(call, { resource: folder.uri });
  return deployApp(services, call);
};

/** Reports a deploy that the previous window left unfinished, unless its cluster is gone. */
export async function offerToRepeat(
  services: Services,
  { clusterId, app, source, isPlanned }: UnfinishedDeploy,
): Promise<void> {
  await services.operator.get();
  const cluster = services.operator.find(clusterId);
  if (cluster === undefined) return;
  const again = 'Deploy Again';
  const message = `The deploy of ${app} to ${cluster.name} was interrupted because the window was reloaded or closed. The new version may not be running.`;
  if ((await showWarning(message, again)) !== again) return;
  const repeat = isPlanned && source.kind === 'docker' && (() => repeatPlan(services, source, { cluster, app }));
  await deployAgain(services, { cluster, app, source, ...(repeat && { repeat }) }, app, {});
}

/** Deploys, and then mentions what the apps have begun to need, even if the deploy has failed for the lack of it. */
async function deployAndMention(
  services: Services,
  plan: DeployPlan,
  target: Target,
  asksForSchema = false,
): Promise<void> {
  try {
    await deployForUser(services, plan, asksForSchema);
  } finally {
    plan
      .mentionNewNeeds?.()
      .then((next) => next && deployAndMention(services, next, target))
      .catch((error: unknown) => reportError(error, services.log, target));
  }
}

async function deployForUser(services: Services, plan: DeployPlan, asksForSchema: boolean): Promise<void> {
  const core = await services.operator.get();
  const { cluster, source } = plan;
  const pointedAt = { ...plan, source: plan.origin ?? source };
  const found = (app: string) => ({ core, cluster, app });
  const attemptOf = (app = plan.app) => ({
    source: plan.planned?.deploys.find((each) => each.app === app)?.source ?? source,
    target: appTarget(cluster, { name: app }),
    showOutput: () => deployOutput(services).show(),
    deployAgain: (how: Again, elsewhere = cluster) => deployAgain(services, { ...plan, cluster: elsewhere }, app, how),
  });
  const questions: Questions = {
    ofApp: (app) => ({
      askForLogin,
      offerBuildValues: offeringBuildValues(services, { clusterId: cluster.id, app }),
      mayErase: askToErase({ core, cluster }),
    }),
    offerSchemaPush: (built) => offerSchemaPush(found(built.app), built, asksForSchema),
  };
  try {
    for (const result of await rememberingTarget(services, pointedAt, () => runDeploy(services, plan, questions))) {
      const { app, isAnswering } = result;
      const deployed = reportFindings(found(app), result, services.log);
      const isSample = source.kind !== 'image' && source.folder === samplePath(services);
      if (isAnswering && !isSample && !isSimulated(cluster)) core.lessons.reach('own');
      // Not awaited: a notification may stay open for hours.
      if (offerFix(services, deployed, attemptOf(app))) continue;
      if (app === plan.app) void reportResult(services, deployed, attemptOf(app));
      else if (deployed.warnings !== undefined) void showWarning(`${app}: ${deployed.warnings.join(' ')}`, 'OK');
    }
    void offerAsTarget(services, pointedAt);
  } catch (error) {
    const { failedApp, outcome }: FolderFailure = typeof error === 'object' ? { ...error } : {};
    if (isCancelled(error) && outcome !== undefined) void showWarning(`The deploy was cancelled. ${outcome}`, 'OK');
    if (offerFix(services, error, attemptOf(failedApp))) return;
    if (!ClusterError.is(error)) throw error;
    if (error.code !== 'buildFailed' && !('windowsScripts' in error) && !('nextStep' in error)) throw error;
    reportFailure(services, error, attemptOf(failedApp)).catch((next: unknown) => reportError(next, services.log));
  }
}

/** The port and the build context are read again from the Dockerfile, which may have been corrected. Undefined: cancelled. */
async function sourceAgain(
  services: Services,
  cluster: ClusterSnapshot,
  before: DeploySource,
  { port = false, counts }: Again,
): Promise<DeploySource | undefined> {
  if (before.kind === 'git') return before;
  const source = { ...before, ...(counts && { counts }) };
  if (source.kind === 'image') return source;
  return await askForSource(services, (await services.operator.get()).apps.rulesOf(cluster.id), source, { port });
}

/** Undefined: cancelled. */
async function nextTry(
  services: Services,
  before: Deployment,
  app: string,
  how: Again,
): Promise<Deployment | undefined> {
  const { cluster, source, origin, repeat } = before;
  if (repeat === undefined) {
    // A plan's port is from the Compose file.
    const isSettled =
      source.kind === 'docker' && source.stage !== undefined && source.port !== undefined && how.port !== true;
    const settled = isSettled ? source : await sourceAgain(services, cluster, source, how);
    return settled && { cluster, app, source: settled, ...(origin && { origin }) };
  }
  const next = await repeat();
  const failed: AppSource | undefined = next?.planned?.deploys.find((each) => each.app === app);
  if (next?.planned === undefined || failed === undefined || failed.source.kind === 'git') return next;
  const counted = { ...failed.source, ...(how.counts && { counts: how.counts }) };
  const settled = how.port === true ? await sourceAgain(services, cluster, counted, how) : counted;
  if (settled === undefined) return undefined;
  const deploys = next.planned.deploys.map((each) => (each === failed ? { ...each, source: settled } : each));
  return { ...next, planned: { ...next.planned, deploys } };
}

/** Repeats a deploy with the same answers. `app` is the one that has failed. */
async function deployAgain(services: Services, before: Deployment, app: string, how: Again): Promise<void> {
  const target = appTarget(before.cluster, { name: app });
  try {
    const { source, origin = source } = before;
    if (origin.kind === 'git') requireTrust();
    if (origin.kind !== 'image') await saveEditors(origin.folder);
    if (how.windowsScripts !== undefined)
      await (await services.operator.get()).deploys.convertLineEnds(how.windowsScripts);
    const cluster = services.operator.find(before.cluster.id);
    if (cluster === undefined) throw notFound('The cluster no longer exists.');
    const next = await nextTry(services, { ...before, cluster }, app, how);
    if (next !== undefined) await deployAndMention(services, next, target, how.asksForSchema);
  } catch (error) {
    void reportError(error, services.log, target);
  }
}
