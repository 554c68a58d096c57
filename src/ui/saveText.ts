import * as vscode from 'vscode';
import { ClusterError, messageOf } from '../core/model/errors';
import { writeFileAtomically } from '../core/steps/atomicFile';

/** Writes a file that the user has chosen. With `isSecret`, other users of the computer can't read it. @throws ClusterError invalidInput */
export async function saveText(file: vscode.Uri, text: string, { isSecret = false } = {}): Promise<void> {
  try {
    if (isSecret && file.scheme === 'file') await writeFileAtomically(file.fsPath, text);
    else await vscode.workspace.fs.writeFile(file, Buffer.from(text));
  } catch (error) {
    throw new ClusterError(`Can't write ${file.fsPath}: ${messageOf(error)}`, { code: 'invalidInput', cause: error });
  }
}
