import * as vscode from 'vscode';
import { ClusterError, messageOf } from '../core/model/errors';

/** Writes a file that the user has chosen. @throws ClusterError invalidInput */
export async function saveText(file: vscode.Uri, text: string): Promise<void> {
  try {
    await vscode.workspace.fs.writeFile(file, Buffer.from(text));
  } catch (error) {
    throw new ClusterError(`Can't write ${file.fsPath}: ${messageOf(error)}`, { code: 'invalidInput', cause: error });
  }
}
