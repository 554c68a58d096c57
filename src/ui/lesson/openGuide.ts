import * as vscode from 'vscode';
import type { Command } from '../calls/services';
import { showGuideDocument } from './guideDocument';

export const openGuide: Command = async ({ context }, call) => {
  if (call.by === 'program') call.args.allow();
  // Cursor shows no walkthroughs.
  if (vscode.env.appName.includes('Cursor')) {
    await showGuideDocument(context);
    return;
  }
  // VS Code starts with Chat open, which leaves a laptop's screen no room for the guide's pictures.
  await vscode.commands.executeCommand('workbench.action.closeAuxiliaryBar');
  // VS Code ignores a request for a guide while another one, such as its own for new users, is in front. Welcome replaces that one.
  const { activeTab } = vscode.window.tabGroups.activeTabGroup;
  if (activeTab !== undefined && activeTab.input === undefined)
    await vscode.commands.executeCommand('workbench.action.openWalkthrough');
  await vscode.commands.executeCommand('workbench.action.openWalkthrough', `${context.extension.id}#guide`);
};
