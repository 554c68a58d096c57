import * as vscode from 'vscode';
import { describeBadAnswer, describeRotation } from '../../core/deploy/deployNotes';
import type { Deployed } from '../../core/deploy/deployOperations';
import type { DeployFailure, WindowsScripts } from '../../core/deploy/windowsScripts';
import { ClusterError, isCancelled, notFound } from '../../core/model/errors';
import type { ClusterSnapshot } from '../../core/model/snapshot';
import type { DeployContext, DeploySource } from '../../core/ports/apps';
import type { Command, Services } from '../calls/services';
import { askingOnce } from '../checks/keepData';
import { reportFindings } from '../checks/showWarning';
import { showError, showInfo, showWarning } from '../dialogs';
import { withProgress } from '../progress';
import { reportError } from '../reportError';
import { appTarget, type Target } from '../target';
import { findDockerfile, withBuildProblems } from './buildProblems';
import { readDeployArguments, requireTrust, samplePath } from './deployArguments';
import { offerFix } from './offerFix';
import { findCluster, offerCluster } from './deployCluster';
import { askForLogin, askForSource } from './deployQuestions';
import { offeringBuildValues } from './deploySettings';
import { saveEditors } from '../localFiles';
import { planDeploy, type DeployPlan } from './planDeploy';
import { stripColours } from '../../core/parse/lines';
import type { OperationContext } from '../../core/model/requests';
import { isSimulated } from '../../core/model/providers';
import path from 'node:path';
import { findLastDeploy, lastDeploys, rememberDeploy } from '../apps/lastDeploys';
import { recordingDeploy, type UnfinishedDeploy } from './unfinishedDeploys';
import { applyForProgram } from './planForProgram';

const deployCommand =
  (options: { readonly asksWhere: boolean }): Command =>
  async (services, call) => {
    if (call.by === 'program') {
      const given = readDeployArguments(services, call.args);
      const cluster = await findCluster(services, call);
      if (cluster === undefined) return undefined;
      if (given.planned === undefined) return await deploy(services, cluster, given.app, await given.source());
      const { sources, notices } = await applyForProgram(services, given.planned, cluster, given.app);
      let deployed;
      for (const { app, source } of sources) {
        deployed = await deploy(services, cluster, app, source);
        notices.push(...(deployed.warnings ?? []).map((text) => (app === given.app ? text : `${app}: ${text}`)));
      }
      return { ...deployed, ...(notices.length > 0 && { warnings: notices }) };
    }
    const plan = await planDeploy(services, call, options);
    if (plan === undefined) return undefined;
    call.target = appTarget(plan.cluster, { name: plan.app });
    await deployAll(services, plan, call.target);
    return undefined;
  };

/** Deploys the apps of a folder, and then mentions what they have begun to need, even if the deploy has failed for the lack of it. */
async function deployAll(services: Services, plan: DeployPlan, target: Target): Promise<void> {
  try {
    for (const { app, source } of plan.others ?? []) {
      const { warnings } = await deployAsking(services, plan.cluster, app, source, { askForLogin });
      if (warnings !== undefined) void showWarning(`${app}: ${warnings.join(' ')}`, 'OK');
    }
    await deployForUser(services, plan, target);
  } finally {
    plan
      .mentionNewNeeds?.()
      .then((next) => next && deployAll(services, next, target))
      .catch((error: unknown) => reportError(error, services.log, target));
  }
}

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
export async function offerToRepeat(services: Services, { clusterId, app, source }: UnfinishedDeploy): Promise<void> {
  await services.operator.get();
  const cluster = services.operator.find(clusterId);
  if (cluster === undefined) return;
  const again = 'Deploy Again';
  const message = `The deploy of ${app} to ${cluster.name} was interrupted because the window was reloaded or closed. The new version may not be running.`;
  if ((await showWarning(message, again)) === again)
    await deployAgain(services, source, appTarget(cluster, { name: app }), {});
}

async function deployForUser(services: Services, plan: DeployPlan, target: Target): Promise<void> {
  const { cluster, app, source } = plan;
  const isSample = source.kind !== 'image' && source.folder === samplePath(services);
  const where = { clusterId: cluster.id, app };
  const pointedAt = { ...plan, source: plan.origin ?? source };
  const again = (counts?: Readonly<Record<string, number>>) =>
    deployAgain(services, { ...source, ...(counts && { counts }) }, target, {});
  const fixable = { target, showOutput: () => deployOutput(services).show(), deployAgain: again };
  try {
    const questions = { askForLogin, offerBuildValues: offeringBuildValues(services, where) };
    const deployed = await rememberingTarget(services, pointedAt, () =>
      deployAsking(services, cluster, app, source, questions),
    );
    if (deployed.isAnswering && !isSample && !isSimulated(cluster))
      (await services.operator.get()).lessons.reach('own');
    // Not awaited: a notification may stay open for hours.
    if (!offerFix(services, deployed, fixable)) void reportResult(services, deployed, source, target);
    void offerAsTarget(services, pointedAt);
  } catch (error) {
    if (offerFix(services, error, fixable)) return;
    if (!ClusterError.is(error)) throw error;
    if (error.code !== 'buildFailed' && !('windowsScripts' in error) && !('nextStep' in error)) throw error;
    reportFailure(services, error, source, target).catch((next: unknown) => reportError(next, services.log));
  }
}

type Questions = Pick<DeployContext, 'askForLogin' | 'offerBuildValues' | 'mayErase'>;

/** For a user, who is asked before data is erased, and gets each finding of the checks with its buttons. */
async function deployAsking(
  services: Services,
  cluster: ClusterSnapshot,
  app: string,
  source: DeploySource,
  questions: Questions,
): Promise<Deployed> {
  const found = { core: await services.operator.get(), cluster, app };
  const deployed = await askingOnce(found, (mayErase) =>
    deploy(services, cluster, app, source, { ...questions, mayErase }),
  );
  return reportFindings(found, deployed, services.log);
}

async function deploy(
  services: Services,
  cluster: ClusterSnapshot,
  app: string,
  source: DeploySource,
  questions: Questions = {},
): Promise<Deployed> {
  const core = await services.operator.get();
  const output = deployOutput(services);
  output.start(`Deploying ${app} to ${cluster.name}`);
  return await withProgress(`Deploying ${app} to ${cluster.name}`, async (context) => {
    const steps = { ...context, ...questions, write: output.write, report: output.reportTo(context) };
    try {
      const deployed = await withBuildProblems(services, source, () =>
        recordingDeploy(services, { clusterId: cluster.id, app, source }, () =>
          core.deploys.deploy(cluster.id, app, source, steps),
        ),
      );
      const address = await findAddress(cluster.id, deployed);
      if (deployed.rotation !== undefined) output.write(`${describeRotation(deployed.rotation)}\n`);
      const isFine = deployed.isAnswering || deployed.isScaledToZero === true || deployed.hasOnlyWorkers === true;
      output.end(
        `${app} is ${isFine ? 'deployed' : `released, but ${describeBadAnswer(deployed.errorStatus)}`}: ${address}`,
      );
      return { ...deployed, address };
    } catch (error) {
      output.end(isCancelled(error) ? 'Cancelled.' : error instanceof Error ? error.message : 'The deploy failed.');
      throw error;
    }
  });
}

/** Where a browser on this computer reaches the app: the platform's domain may have no address yet. */
async function findAddress(cluster: string, { app, address, isPrivate }: Deployed): Promise<string> {
  if (isPrivate === true) return address;
  try {
    const found = await vscode.commands.executeCommand('deis.app.open', { cluster, app, openBrowser: false });
    return typeof found === 'string' ? found : address;
  } catch {
    return address; // The app is deployed all the same.
  }
}

async function reportResult(
  services: Services,
  deployed: Deployed,
  source: DeploySource,
  target: Target,
): Promise<void> {
  const { app, address, release, isAnswering, errorStatus, rotation, isScaledToZero = false } = deployed;
  const what = release === undefined ? app : `${app} v${release}`;
  // Without a button, VS Code shows only the first words of the warning.
  if (deployed.warnings !== undefined) void showWarning(`${what}: ${deployed.warnings.join(' ')}`, 'OK');
  if (deployed.hasOnlyWorkers === true) {
    void showInfo(`${what} is running. It has no web process, so it answers no requests.`);
    return;
  }
  if (isScaledToZero) {
    const scale = 'Scale App…';
    const message = `${what} is released, but scaled to 0. Run Scale App to start it.`;
    if ((await showInfo(message, scale)) === scale) {
      await vscode.commands.executeCommand('deis.app.scale', target);
    }
    return;
  }
  if (isAnswering) {
    const open = 'Open in Browser';
    const note = rotation === undefined ? '' : ` · ${describeRotation({ processes: rotation.processes })}`;
    if ((await showInfo(`${what} is running at ${address}${note}`, open)) === open) {
      await vscode.commands.executeCommand('deis.app.open', target);
    }
    return;
  }
  const logs = 'Show Logs';
  const change = 'Change Port…';
  // A router answers with these when it reaches no process.
  const mayBePort = errorStatus === undefined || [502, 503].includes(errorStatus);
  const isAsked = mayBePort && source.kind === 'docker' && (await hasOpenPort(services, target, source));
  const check = isAsked ? 'the port that it listens on' : 'that its image exposes one port (EXPOSE)';
  const advice = isAsked || errorStatus === undefined ? `Check its logs, and ${check}` : 'Check its logs';
  const message = `${what} is released, but ${describeBadAnswer(errorStatus)} at ${address}. ${advice}.`;
  const chosen = await showWarning(message, logs, ...(isAsked ? [change] : []));
  if (chosen === logs) await vscode.commands.executeCommand('deis.app.showLogs', target);
  if (chosen === change) await deployAgain(services, source, target, { port: true });
}

/** Whether the Dockerfile leaves the port to the user. */
async function hasOpenPort(
  { operator }: Services,
  { clusterId }: Target,
  { folder, dockerfile }: Extract<DeploySource, { kind: 'docker' }>,
): Promise<boolean> {
  const { apps, deploys } = await operator.get();
  const ports = await deploys.readPorts(folder, apps.rulesOf(clusterId), dockerfile).catch(() => undefined);
  return ports !== undefined && ports.port === undefined;
}

/** Opens the Dockerfile at the line that failed, and the output unless the message says what to do. */
async function reportFailure(
  services: Services,
  error: DeployFailure,
  source: DeploySource,
  target: Target,
): Promise<void> {
  services.log.error('A deploy failed', error);
  if (error.nextStep === undefined) deployOutput(services).show();
  const line = 'line' in error && typeof error.line === 'number' ? error.line : undefined;
  if (line !== undefined) {
    const start = new vscode.Position(line - 1, 0);
    const file = await findDockerfile(services, source);
    if (file !== undefined) {
      await vscode.window
        .showTextDocument(vscode.Uri.file(file), { selection: new vscode.Range(start, start) })
        .then(undefined, () => undefined);
    }
  }
  const { windowsScripts } = error;
  const show = 'Show Output';
  const create = 'Create Cheap Cluster…';
  const again = windowsScripts === undefined ? 'Deploy Again' : 'Convert and Deploy Again';
  const chosen = await showError(error.message, 'needsDebian' in error ? create : show, again);
  if (chosen === show) deployOutput(services).show();
  if (chosen === create && target.app !== undefined) {
    const cluster = await offerCluster(services, target.app.name);
    if (cluster !== undefined) await deployAgain(services, source, appTarget(cluster, target.app), {});
  }
  if (chosen === again) await deployAgain(services, source, target, { windowsScripts });
}

/** Repeats a deploy with the same answers. The port and the build context are read again from the Dockerfile, which may have been corrected. */
async function deployAgain(
  services: Services,
  before: DeploySource,
  target: Target,
  { windowsScripts, ...again }: { readonly port?: boolean; readonly windowsScripts?: WindowsScripts | undefined },
): Promise<void> {
  let source = before;
  try {
    if (before.kind === 'git') requireTrust();
    if (before.kind !== 'image') await saveEditors(before.folder);
    if (before.kind === 'docker') {
      const { apps, deploys } = await services.operator.get();
      if (windowsScripts !== undefined) await deploys.convertLineEnds(windowsScripts);
      // A plan's port is from the Compose file.
      const isSettled =
        (before.counts ?? before.stage) !== undefined && before.port !== undefined && again.port !== true;
      const settled = isSettled ? before : await askForSource(services, apps.rulesOf(target.clusterId), before, again);
      if (settled === undefined) return;
      source = settled;
    }
    const cluster = services.operator.find(target.clusterId);
    if (cluster === undefined) throw notFound('The cluster no longer exists.');
    await deployForUser(services, { cluster, app: target.app?.name ?? '', source }, target);
  } catch (error) {
    void reportError(error, services.log, target);
  }
}

/** The output channel with what docker and git print. */
export interface DeployOutput {
  start(title: string): void;
  readonly write: (text: string) => void;
  /** Also writes each step to the channel. */
  reportTo(context: OperationContext): OperationContext['report'];
  end(message: string): void;
  show(): void;
}

let output: DeployOutput | undefined;

/** Created with the first deploy. */
export const deployOutput = ({ context }: Services): DeployOutput => (output ??= createOutput(context));

function createOutput({ subscriptions }: vscode.ExtensionContext): DeployOutput {
  const channel = vscode.window.createOutputChannel('Deis: Deploy');
  subscriptions.push(channel);
  return {
    start(title) {
      channel.appendLine(`\n== ${title}`);
      channel.show(true);
    },
    // Docker draws its progress again and again with a carriage return.
    write: (text) => channel.append(stripColours(text).replaceAll(/\r(?!\n)/g, '\n')),
    reportTo(context) {
      let last = '';
      return (step, fraction, progress) => {
        if (step !== last) channel.appendLine(`-- ${step}`);
        last = step;
        context.report(step, fraction, progress);
      };
    },
    end: (message) => channel.appendLine(`== ${message}`),
    show: () => channel.show(),
  };
}

/** Whether this is the app that the folder is deployed to without a question. */
function isUsual(services: Services, { cluster, app, source }: DeployPlan): boolean {
  const last = findLastDeploy(services, source);
  return last?.clusterId === cluster.id && last.app === app;
}

/** A first deploy is remembered even if it fails, so that the next try asks nothing. A cancelled one may have been a wrong choice. */
export async function rememberingTarget<T>(services: Services, plan: DeployPlan, deploy: () => Promise<T>): Promise<T> {
  const { cluster, app, source, setsTarget = false } = plan;
  const isOwnFolder = source.kind !== 'image' && source.folder !== samplePath(services);
  if (!isOwnFolder || !(setsTarget || isUsual(services, plan))) return await deploy();
  const before = findLastDeploy(services, source);
  const where = { clusterId: cluster.id, app };
  const wasReleased = lastDeploys(services).some(
    (last) => last.isReleased && last.clusterId === cluster.id && last.app === app,
  );
  await rememberDeploy(services, source, { ...where, isReleased: wasReleased });
  try {
    const deployed = await deploy();
    await rememberDeploy(services, source, { ...where, isReleased: true });
    return deployed;
  } catch (error) {
    if (isCancelled(error)) await rememberDeploy(services, source, before);
    // The user is sent to another cluster.
    else if (ClusterError.is(error) && 'needsDebian' in error && !wasReleased) await rememberDeploy(services, source);
    throw error;
  }
}

/** Call it after a release. */
export async function offerAsTarget(services: Services, plan: DeployPlan): Promise<void> {
  const { cluster, app, source } = plan;
  if (source.kind === 'image' || source.folder === samplePath(services) || isUsual(services, plan)) return;
  const last = findLastDeploy(services, source);
  const usual = last && services.operator.find(last.clusterId);
  const next = usual === undefined ? 'asks where to deploy' : `goes to ${last?.app ?? ''} on ${usual.name}, as before`;
  const message = `The folder ${path.basename(source.folder)} was deployed as ${app} on ${cluster.name} this time. Next time, Deploy App ${next}.`;
  const always = `Always Deploy to ${usual?.id === cluster.id ? app : cluster.name}`;
  if ((await showInfo(message, always)) === always)
    await rememberDeploy(services, source, { clusterId: cluster.id, app, isReleased: true });
}
