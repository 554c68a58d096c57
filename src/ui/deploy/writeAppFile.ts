/** The command that writes the deis.jsonc of a running app. */
import path from 'node:path';
import * as vscode from 'vscode';
import { hasAbility } from '../../core/model/cluster/abilities';
import { APP_FILE } from '../../core/model/apps/appFile';
import { invalidInput } from '../../core/model/errors';
import { lastDeploys } from '../apps/lastDeploys';
import { findApp, type FoundApp } from '../calls/findApp';
import type { Command, Services } from '../calls/services';
import { showInfo } from '../dialogs';
import { saveEditors, showLine } from '../localFiles';
import { TextDocuments } from '../textDocuments';
import { callerOf } from './forApiCaller';
import { stagingQuestions } from './offerStaging';

/** Created with the first comparison. */
let drafts: TextDocuments | undefined;

/** The folder that the app was deployed from, or else an open one. Undefined: cancelled. */
async function findFolder(services: Services, { cluster, app }: FoundApp): Promise<string | undefined> {
  const last = lastDeploys(services).find((each) => each.clusterId === cluster.id && each.app === app);
  if (last !== undefined) return last.folder;
  const [only, ...others] = vscode.workspace.workspaceFolders ?? [];
  if (only === undefined) throw invalidInput(`Open the folder of ${app}, then run Write ${APP_FILE} again.`);
  const open =
    others.length === 0 ? only : await vscode.window.showWorkspaceFolderPick({ placeHolder: `The folder of ${app}` });
  return open?.uri.fsPath;
}

export const writeAppFile: Command = async (services, call) => {
  if (call.by === 'apiCaller') call.args.allow('cluster', 'app', 'folder');
  const found = await findApp(services, call, `write ${APP_FILE} for`);
  if (found === undefined) return undefined;
  const { core, cluster, app } = found;
  if (!hasAbility(cluster, 'databases'))
    throw invalidInput(`${cluster.name} does not run Docker Swarm, so its apps have no ${APP_FILE}.`);
  if (call.by === 'apiCaller') {
    const given = call.args.absolutePath('folder');
    const { folder, text, isWritten, warning } = await core.deploys.writeAppFile(
      cluster,
      app,
      given,
      callerOf(services, core),
    );
    return { file: path.join(folder, APP_FILE), text, isWritten, ...(warning !== undefined && { warning }) };
  }
  const folder = await findFolder(services, found);
  if (folder !== undefined) await writeFileForUser(services, found, folder);
  return undefined;
};

export async function writeFileForUser(
  services: Services,
  { core, cluster, app: asked }: FoundApp,
  given: string,
): Promise<void> {
  await saveEditors(given);
  const { questions, ...rest } = callerOf(services, core);
  const caller = { ...rest, questions: { ...questions, staging: stagingQuestions(services) } };
  const { app, folder, text, isWritten } = await core.deploys.writeAppFile(cluster, asked, given, caller);
  const file = path.join(folder, APP_FILE);
  if (isWritten) {
    await showLine(file, 1);
    // Without a button, VS Code shows only the first words.
    void showInfo(
      `${APP_FILE} now says what ${app} has. From now on, it alone says what a deploy changes. Check it, deploy again, and commit it, so that pushes and other clones use it too.`,
      'OK',
    );
    return;
  }
  if (drafts === undefined) services.context.subscriptions.push((drafts = new TextDocuments('deis-draft', 'jsonc')));
  await vscode.commands.executeCommand(
    'vscode.diff',
    drafts.store(app, APP_FILE, text),
    vscode.Uri.file(file),
    `What ${app} has ↔ ${APP_FILE}`,
  );
  void showInfo(`${APP_FILE} exists already, and was not changed. The left side shows what ${app} has now.`, 'OK');
}
