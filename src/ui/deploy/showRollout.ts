/** Shows the progress and the output of a deploy's builds and releases. */
import * as vscode from 'vscode';
import { describeBadAnswer, warnOfRotation } from '../../core/deploy/release/deployNotes';
import type { Deployed } from '../../core/deploy/deployOperations';
import type { Deployment } from '../../core/deploy/flow/shared/deployment';
import type { RolloutContext } from '../../core/deploy/release/rollout';
import { isCancelled } from '../../core/model/errors';
import type { Services } from '../calls/services';
import { withProgress } from '../progress';
import { withBuildProblems } from './buildProblems';
import { isSample } from './deployArguments';
import { deployOutput } from './deployOutput';
import { recordingDeploy } from './unfinishedDeploys';

/** The results get the addresses at which this computer reaches the apps. */
export async function showRollout(
  services: Services,
  { request, apps }: Deployment,
  work: (context: RolloutContext) => Promise<Deployed[]>,
): Promise<Deployed[]> {
  const { cluster, app, source, isWholeFolder } = request;
  const output = deployOutput(services);
  const title = `Deploying ${app} to ${cluster.name}`;
  output.start(title);
  const unfinished = { clusterId: cluster.id, app, source, ...(isWholeFolder && { isPlanned: isWholeFolder }) };
  return await withProgress(title, async (progress) => {
    const addresses = new Map<string, Promise<string | undefined>>();
    const context = {
      ...progress,
      report: output.reportTo(progress),
      write: output.write,
      isSample: isSample(services, source),
      onReleased: (name: string) => void addresses.set(name, findAddress(cluster.id, name)),
    };
    try {
      const all = await withBuildProblems(services, apps, () =>
        recordingDeploy(services, unfinished, () => work(context)),
      );
      const results = [];
      for (const deployed of all) {
        const address = (await addresses.get(deployed.app)) ?? deployed.address;
        const warning = warnOfRotation(deployed.rotation);
        if (warning !== undefined) output.write(`${warning}\n`);
        if (deployed.firstPage !== undefined) output.write(`${deployed.app}: ${deployed.firstPage}\n`);
        const isFine = deployed.isAnswering || deployed.isScaledToZero === true || deployed.hasOnlyWorkers === true;
        const state = isFine ? 'deployed' : `released, but ${describeBadAnswer(deployed.errorStatus)}`;
        output.end(
          `${deployed.app} is ${state}: ${(deployed.browserAddress ?? address).replace(/\/?$/, (end) => deployed.answersAt ?? end)}`,
        );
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
async function findAddress(cluster: string, app: string): Promise<string | undefined> {
  try {
    const found = await vscode.commands.executeCommand('deis.app.open', { cluster, app, openBrowser: false });
    return typeof found === 'string' ? found : undefined;
  } catch {
    return undefined; // The app is deployed all the same.
  }
}
