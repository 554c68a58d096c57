import * as vscode from 'vscode';
import type { Services } from '../calls/services';

const IS_DONE = 'deis.guideWasOpened';

/**
 * Shows a new user the Clusters view and the guide beside it, once. VS Code opens the guide itself only when the extension is installed
 * in an open window, and never for an extension in development.
 */
export async function openGuideOnce({ context, operator }: Services): Promise<void> {
  const { globalState, extensionMode } = context;
  if (globalState.get(IS_DONE) === true || extensionMode === vscode.ExtensionMode.Test) return;
  await operator.loadIfNeeded();
  if (operator.snapshots().length === 0) {
    if (!isWanted() || hasFile()) return;
    await vscode.commands.executeCommand('deis.clusters.focus');
    await vscode.commands.executeCommand('deis.guide.open');
  }
  await globalState.update(IS_DONE, true);
}

/** VS Code's own setting for guides of new extensions. */
const isWanted = (): boolean =>
  vscode.workspace.getConfiguration('workbench.welcomePage.walkthroughs').get('openOnInstall', true);

/** The guide must not cover what the user has opened. Only VS Code's own pages, such as Welcome, have no input. */
const hasFile = (): boolean =>
  vscode.window.tabGroups.all.some(({ tabs }) => tabs.some(({ input }) => input !== undefined));
