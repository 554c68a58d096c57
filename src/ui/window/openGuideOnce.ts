import * as vscode from 'vscode';
import type { Services } from '../calls/services';
import { showGuide } from '../lesson/openGuide';

const IS_DONE = 'deis.guideWasOpened';

/**
 * Shows a new user the Clusters view and the guide beside it, once. VS Code opens the guide itself only when the extension is installed
 * in an open window, and never for an extension in development. Once the user has run a command, neither is opened, because it would
 * take the keyboard from that command's questions. Resolves with whether the guide was opened.
 */
export async function openGuideOnce({ context, operator }: Services, hasRunCommand: () => boolean): Promise<boolean> {
  const { globalState, extensionMode } = context;
  if (globalState.get(IS_DONE) === true || extensionMode === vscode.ExtensionMode.Test) return false;
  await operator.loadIfNeeded();
  const isNew = operator.snapshots().length === 0;
  if (isNew) {
    if (!isWanted() || hasFile() || hasRunCommand()) return false;
    await vscode.commands.executeCommand('deis.clusters.focus');
    await showGuide(context, () => !hasRunCommand());
  }
  await globalState.update(IS_DONE, true);
  return isNew;
}

/** VS Code's own setting for guides of new extensions. */
const isWanted = (): boolean =>
  vscode.workspace.getConfiguration('workbench.welcomePage.walkthroughs').get('openOnInstall', true);

/** The guide must not cover what the user has opened. Only VS Code's own pages, such as Welcome, have no input. */
const hasFile = (): boolean =>
  vscode.window.tabGroups.all.some(({ tabs }) => tabs.some(({ input }) => input !== undefined));
