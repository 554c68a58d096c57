import * as vscode from 'vscode';
import type { Command } from '../calls/services';

export const openGuide: Command = async ({ context }, call) => {
  if (call.by === 'program') call.args.allow();
  // VS Code ignores a request for a guide while another one, such as its own for new users, is in front. Welcome replaces that one.
  const { activeTab } = vscode.window.tabGroups.activeTabGroup;
  if (activeTab !== undefined && activeTab.input === undefined)
    await vscode.commands.executeCommand('workbench.action.openWalkthrough');
  await vscode.commands.executeCommand('workbench.action.openWalkthrough', `${context.extension.id}#guide`);
};
