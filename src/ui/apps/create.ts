import * as vscode from 'vscode';
import { suggestAppName, type AppRules } from '../../core/model/appRules';
import type { Command } from '../calls/services';
import { withProgress } from '../progress';
import { appTarget } from '../target';
import { askForAppName } from './askForAppName';
import { findPlatform, offerDeploy } from '../calls/findApp';

/** Creates an app without a release. Resolves with its name for a program. */
export const createApp: Command = async (services, call) => {
  if (call.by === 'program') call.args.allow('cluster', 'app');
  const cluster = await findPlatform(services, call, 'On which cluster do you want to create the app?');
  if (cluster === undefined) return undefined;
  const core = await services.operator.get();
  const rules = core.apps.rulesOf(cluster.id);
  const name =
    call.by === 'program' ? (call.args.has('app') ? call.args.string('app') : undefined) : await askForName(rules);
  if (call.by === 'user' && name === undefined) return undefined;
  const title = name === undefined ? 'Creating an app' : `Creating ${name}`;
  const { id } = await withProgress(title, (context) => core.apps.create(cluster.id, name, context));
  if (call.by === 'program') return id;
  void offerDeploy(`Created ${id}. It has no address until you deploy it.`, appTarget(cluster, { name: id }));
  return undefined;
};

/** Suggests the name of the open folder. */
async function askForName(rules: AppRules): Promise<string | undefined> {
  const folder = vscode.workspace.workspaceFolders?.[0]?.name;
  return await askForAppName({ rules, title: 'Create App', value: (folder && suggestAppName(rules, folder)) ?? '' });
}
