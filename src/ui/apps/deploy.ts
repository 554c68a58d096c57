import * as vscode from 'vscode';
import type { Deployed } from '../../core/apps/deployOperations';
import { ClusterError, isCancelled } from '../../core/model/errors';
import type { ClusterSnapshot } from '../../core/model/snapshot';
import { isPlatformInstalled } from '../../core/model/units';
import type { DeployContext, DeploySource } from '../../core/ports/deployer';
import type { Command, Services } from '../calls/services';
import { withProgress } from '../progress';
import { reportError } from '../reportError';
import { appTarget, resolveTarget, type Target } from '../target';
import { readDeployArguments } from './deployArguments';
import { deployOutput } from './deployOutput';
import { settlePort } from './deployPort';
import { askForDeploy, askForLogin } from './deployQuestions';

/** Deploys the open folder, the sample app or an image. */
export const deployApp: Command = async (services, call) => {
  const given = call.by === 'program' ? readDeployArguments(services, call.args) : undefined;
  const found = await resolveTarget(services.operator, call, {
    question: 'Where do you want to deploy the app?',
    cluster: isPlatformInstalled,
    needsController: true,
    none: 'No platform is installed. Run Start Platform, which installs it.',
  });
  if (found === undefined) return undefined;
  const { cluster } = found;
  if (given !== undefined) return await deploy(services, cluster, given.app, await given.source());
  const app = call.by === 'user' ? call.target?.app?.name : undefined;
  const answer = await askForDeploy(services, cluster, app);
  if (answer === undefined) return undefined;
  const target = appTarget(cluster, { name: answer.app });
  if (call.by === 'user') call.target = target;
  try {
    // Not awaited: a notification may stay open for hours.
    void reportResult(
      services,
      await deploy(services, cluster, answer.app, answer.source, { askForLogin }),
      answer.source,
      target,
    );
  } catch (error) {
    if (!ClusterError.is(error, 'buildFailed')) throw error;
    void reportFailedBuild(services, error, answer.source, target);
  }
  return undefined;
};

async function deploy(
  services: Services,
  cluster: ClusterSnapshot,
  app: string,
  source: DeploySource,
  questions: Pick<DeployContext, 'askForLogin'> = {},
): Promise<Deployed> {
  const core = await services.operator.get();
  const output = deployOutput(services);
  output.start(`Deploying ${app} to ${cluster.name}`);
  return await withProgress(`Deploying ${app}`, async (context) => {
    const steps = { ...context, ...questions, write: output.write, report: output.reportTo(context) };
    try {
      const deployed = await core.deploys.deploy(cluster.id, app, source, steps);
      const address = await findAddress(cluster.id, deployed);
      output.end(`${deployed.app} is deployed: ${address}`);
      return { ...deployed, address };
    } catch (error) {
      output.end(isCancelled(error) ? 'Cancelled.' : error instanceof Error ? error.message : 'The deploy failed.');
      throw error;
    }
  });
}

/** Where a browser on this computer reaches the app: the platform's domain may have no address yet. */
async function findAddress(cluster: string, { app, address }: Deployed): Promise<string> {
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
  const { app, address, release, isAnswering, isScaledToZero = false } = deployed;
  const what = release === undefined ? app : `${app} v${release}`;
  if (deployed.warnings !== undefined) void vscode.window.showWarningMessage(`${what}: ${deployed.warnings.join(' ')}`);
  if (deployed.hasOnlyWorkers === true) {
    void vscode.window.showInformationMessage(`${what} is running. It has no web process, so it answers no requests.`);
    return;
  }
  if (isScaledToZero) {
    const scale = 'Scale App…';
    const message = `${what} is released, but scaled to 0. Run Scale App to start it.`;
    if ((await vscode.window.showInformationMessage(message, scale)) === scale) {
      await vscode.commands.executeCommand('deis.app.scale', target);
    }
    return;
  }
  if (isAnswering) {
    const open = 'Open in Browser';
    if ((await vscode.window.showInformationMessage(`${what} is running at ${address}`, open)) === open) {
      await vscode.commands.executeCommand('deis.app.open', target);
    }
    return;
  }
  const [logs, change] = ['Show Logs', 'Change Port…'];
  const isAsked = source.kind === 'docker' && (await hasOpenPort(services, target, source.folder));
  const check = isAsked ? 'the port that it listens on' : 'that its image exposes one port (EXPOSE)';
  const message = `${what} is released, but does not answer yet at ${address}. Check its logs, and ${check}.`;
  const chosen = await vscode.window.showWarningMessage(message, logs, ...(isAsked ? [change] : []));
  if (chosen === logs) await vscode.commands.executeCommand('deis.app.showLogs', target);
  if (chosen === change) await deployAgain(services, source, target, { asksAgain: true });
}

/** Whether the Dockerfile leaves the port to the user. */
async function hasOpenPort({ operator }: Services, { clusterId }: Target, folder: string): Promise<boolean> {
  const { apps, deploys } = await operator.get();
  const ports = await deploys.readPorts(folder, apps.rulesOf(clusterId)).catch(() => undefined);
  return ports !== undefined && ports.port === undefined;
}

/** Opens the Dockerfile at the line that failed. */
async function reportFailedBuild(
  services: Services,
  error: ClusterError,
  source: DeploySource,
  target: Target,
): Promise<void> {
  services.log.error('A build failed', error);
  const line = 'line' in error && typeof error.line === 'number' ? error.line : undefined;
  if (line !== undefined && source.kind !== 'image') {
    const start = new vscode.Position(line - 1, 0);
    const { deploys } = await services.operator.get();
    const file = await deploys.locateDockerfile(source.folder).catch(() => undefined);
    if (file !== undefined) {
      await vscode.window
        .showTextDocument(vscode.Uri.file(file), { selection: new vscode.Range(start, start) })
        .then(undefined, () => undefined);
    }
  }
  const [show, create, again] = ['Show Output', 'Create Cheap Cluster…', 'Deploy Again'];
  const chosen = await vscode.window.showErrorMessage(error.message, 'needsDebian' in error ? create : show, again);
  if (chosen === show) deployOutput(services).show();
  if (chosen === create) await vscode.commands.executeCommand('deis.cluster.create');
  if (chosen === again) await deployAgain(services, source, target);
}

/** With the same answers. The port follows the Dockerfile, which may have been corrected. */
async function deployAgain(
  services: Services,
  before: DeploySource,
  target: Target,
  options?: { readonly asksAgain: boolean },
): Promise<void> {
  let source = before;
  try {
    if (before.kind === 'docker') {
      const { apps } = await services.operator.get();
      const port = await settlePort(services, apps.rulesOf(target.clusterId), before.folder, options);
      if (port === undefined) return;
      source = { kind: 'docker', folder: before.folder, ...port };
    }
    const cluster = services.operator.find(target.clusterId);
    if (cluster === undefined) throw new ClusterError('The cluster no longer exists.', { code: 'notFound' });
    const deployed = await deploy(services, cluster, target.app?.name ?? '', source, {
      askForLogin,
    });
    void reportResult(services, deployed, source, target);
  } catch (error) {
    if (ClusterError.is(error, 'buildFailed')) void reportFailedBuild(services, error, source, target);
    else void reportError(error, services.log, target);
  }
}
