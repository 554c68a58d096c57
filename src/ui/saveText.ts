import * as vscode from 'vscode';
import { ClusterError } from '../core/model/errors';

/** Writes a file that the user has chosen. @throws ClusterError invalidInput */
export async function saveText(file: vscode.Uri, text: string): Promise<void> {
  try {
    await vscode.workspace.fs.writeFile(file, Buffer.from(text));
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    throw new ClusterError(`Can't write ${file.fsPath}: ${reason}`, { code: 'invalidInput', cause: error });
  }
}
