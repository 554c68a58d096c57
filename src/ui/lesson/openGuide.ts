import * as vscode from 'vscode';
import type { Command } from '../calls/services';
import { showGuideDocument } from './guideDocument';

export const openGuide: Command = async ({ context }, call) => {
  if (call.by === 'apiCaller') call.args.allow();
  await showGuide(context);
};

/** The guide takes the keyboard, and each step may take seconds on a busy computer, so `isWanted` is asked before each. */
export async function showGuide(context: vscode.ExtensionContext, isWanted = (): boolean => true): Promise<void> {
  const run = async (command: string, ...args: string[]): Promise<void> => {
    if (isWanted()) await vscode.commands.executeCommand(`workbench.action.${command}`, ...args);
  };
  // Cursor shows no walkthroughs.
  if (vscode.env.appName.includes('Cursor')) {
    if (isWanted()) await showGuideDocument(context);
    return;
  }
  // VS Code starts with Chat open, which leaves a laptop's screen no room for the guide's pictures.
  await run('closeAuxiliaryBar');
  // VS Code ignores a request for a guide while another one, such as its own for new users, is in front. Welcome replaces that one.
  const { activeTab } = vscode.window.tabGroups.activeTabGroup;
  if (activeTab !== undefined && activeTab.input === undefined) await run('openWalkthrough');
  await run('openWalkthrough', `${context.extension.id}#guide`);
}
