/** Runs a deploy with its progress and its output. */
import * as vscode from 'vscode';
import { describeBadAnswer, describeRotation } from '../../core/deploy/deployNotes';
import type { Deployed } from '../../core/deploy/deployOperations';
import { isCancelled } from '../../core/model/errors';
import type { OperationContext } from '../../core/model/requests';
import type { Built, DeployContext } from '../../core/ports/apps';
import type { Services } from '../calls/services';
import { withProgress } from '../progress';
import { withBuildProblems } from './buildProblems';
import { samplePath } from './deployArguments';
import type { Deployment } from './deployment';
import { deployOutput } from './deployOutput';
import { recordingDeploy } from './unfinishedDeploys';
import type { MayErase } from '../../core/model/diskLoss';

/** What a user is asked on the way. */
export interface Questions {
  ofApp(app: string): Pick<DeployContext, 'askForLogin' | 'offerBuildValues' | 'mayErase'>;
  /** Resolves with whether the user has applied the schema of the image. */
  offerSchemaPush(built: Built): Promise<boolean>;
}

/** The part of the progress bar for the builds. */
const BUILDS = 0.7;

/** With several apps, each step names its app, and has that app's share of the bar. */
function reportFor(
  report: OperationContext['report'],
  app: string,
  apps: readonly string[],
): OperationContext['report'] {
  if (apps.length === 1) return report;
  const share = (from: number, size: number, fraction: number): number =>
    from + (apps.indexOf(app) * size + fraction - from) / apps.length;
  return (step, fraction = 0, progress) =>
    report(
      `${app}: ${step}`,
      fraction < BUILDS ? share(0, BUILDS, fraction) : share(BUILDS, 1 - BUILDS, fraction),
      progress,
    );
}

async function deployApps(
  services: Services,
  deployment: Deployment,
  context: OperationContext,
  questions?: Questions,
) {
  const { deploys } = await services.operator.get();
  const { cluster, app, source, planned } = deployment;
  const output = deployOutput(services);
  const report = output.reportTo(context);
  const apps = planned?.deploys.map((each) => each.app) ?? [app];
  const contextOf = (name: string): DeployContext => ({
    ...context,
    ...questions?.ofApp(name),
    write: output.write,
    report: reportFor(report, name, apps),
  });
  if (planned === undefined) {
    const isSample = source.kind !== 'image' && source.folder === samplePath(services);
    return [await deploys.deploy(cluster.id, app, source, { ...contextOf(app), isSample })];
  }
  async function beforeRelease(built: readonly Built[], mayErase: MayErase): Promise<string[]> {
    report('Preparing the release');
    await planned?.beforeRelease(mayErase);
    const pushed = [];
    for (const each of built) if ((await questions?.offerSchemaPush(each)) === true) pushed.push(each.app);
    return pushed;
  }
  return await deploys.deployFolder(cluster.id, planned.deploys, { signal: context.signal, contextOf, beforeRelease });
}

/** Resolves with one result for each app. That of the folder's own app is the last. */
export async function runDeploy(
  services: Services,
  deployment: Deployment,
  questions?: Questions,
): Promise<Deployed[]> {
  const { cluster, app, source, origin = source, planned } = deployment;
  const output = deployOutput(services);
  const title = `Deploying ${app} to ${cluster.name}`;
  output.start(title);
  const unfinished = {
    clusterId: cluster.id,
    app,
    ...(planned ? { source: origin, isPlanned: true as const } : { source }),
  };
  return await withProgress(title, async (context) => {
    try {
      const all = await withBuildProblems(services, planned?.deploys ?? [deployment], () =>
        recordingDeploy(services, unfinished, () => deployApps(services, deployment, context, questions)),
      );
      const results = [];
      for (const deployed of all) {
        const address = await findAddress(cluster.id, deployed);
        if (deployed.rotation !== undefined) output.write(`${describeRotation(deployed.rotation)}\n`);
        const isFine = deployed.isAnswering || deployed.isScaledToZero === true || deployed.hasOnlyWorkers === true;
        const state = isFine ? 'deployed' : `released, but ${describeBadAnswer(deployed.errorStatus)}`;
        output.end(`${deployed.app} is ${state}: ${address}`);
        results.push({ ...deployed, address });
      }
      return results;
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
