import os from 'node:os';
import path from 'node:path';
import * as vscode from 'vscode';
import { toCsv } from '../../core/dashboard/csv';
import { clusterCommand } from '../calls/frames';
import { showInfo } from '../dialogs';
import { saveText } from '../saveText';

/** Saves the samples of the last 30 days for spreadsheets. */
export const exportHistory = clusterCommand(
  {
    question: "Which cluster's history do you want to export?",
    allow: ['file'],
  },
  async ({ core, cluster }, call) => {
    const { id, name } = cluster;
    const samples = await core.history.read(id);
    if (samples.length === 0 && call.by === 'user') {
      void showInfo(`${name} has no history yet. The first values appear within a minute while the dashboard is open.`);
      return;
    }
    const file = call.by === 'apiCaller' ? vscode.Uri.file(call.args.absolutePath('file')) : await askWhere(id);
    if (file === undefined) return;
    await saveText(file, toCsv(samples));
    if (call.by === 'apiCaller') return;
    const button = 'Open File';
    const message = `History of ${name} saved to ${file.fsPath}.`;
    void showInfo(message, button).then(async (chosen) => {
      if (chosen === button) await vscode.window.showTextDocument(file);
    });
  },
);

async function askWhere(id: string): Promise<vscode.Uri | undefined> {
  return await vscode.window.showSaveDialog({
    title: 'Export History',
    saveLabel: 'Export',
    filters: { 'Comma-separated values': ['csv'] },
    defaultUri: vscode.Uri.file(path.join(os.homedir(), `${id}-history.csv`)),
  });
}
