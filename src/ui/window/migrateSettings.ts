import * as vscode from 'vscode';

/**
 * Version 0.1.0 saved the id of a custom image in `deis.image` as a number. Numbers still work, but the settings editor has a
 * text field for strings only. Workspace settings are not changed.
 */
export async function migrateSettings(): Promise<void> {
  const settings = vscode.workspace.getConfiguration('deis');
  const saved = settings.inspect<unknown>('image')?.globalValue;
  if (typeof saved === 'number') await settings.update('image', String(saved), vscode.ConfigurationTarget.Global);
}
