/** The commands that deploy. */
import path from 'node:path';
import * as vscode from 'vscode';
import type { Deployment } from '../../core/deploy/flow/shared/deployment';
import { lastDeploys } from '../apps/lastDeploys';
import type { Command, Services } from '../calls/services';
import { showWarning } from '../dialogs';
import { askForRequest } from './askForRequest';
import { deployForApiCaller } from './forApiCaller';
import { deployAgain, deployForUser } from './forUser';
import type { UnfinishedDeploy } from './unfinishedDeploys';

const deployCommand =
  (options: { readonly asksWhere: boolean }): Command =>
  async (services, call) => {
    if (call.by === 'apiCaller') return await deployForApiCaller(services, call);
    const started = await askForRequest(services, call, options);
    if (started !== undefined) await deployForUser(services, started, (target) => (call.target = target));
    return undefined;
  };

/** Deploys a folder, the sample app or an image. A folder from the Explorer or an editor goes where it went before. */
export const deployApp = deployCommand({ asksWhere: false });

/** An app's row says what to deploy, not where: the folder from which that app was deployed, if this workspace knows it. */
export const deployAppTo: Command = (services, call) => {
  if (call.by === 'user' && call.target?.app !== undefined) {
    const { clusterId, app } = call.target;
    const last = lastDeploys(services).find((each) => each.clusterId === clusterId && each.app === app.name);
    const resource = last && vscode.Uri.file(path.join(last.folder, last.dockerfile ?? ''));
    Object.assign(call, { target: undefined, resource });
  }
  return deployCommand({ asksWhere: true })(services, call);
};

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
  const request: Deployment['request'] =
    isPlanned && source.kind === 'docker'
      ? { isWholeFolder: true, cluster, app, source }
      : { isWholeFolder: false, cluster, app, source };
  await deployAgain(services, request, app, {});
}
