import path from 'node:path';
import * as vscode from 'vscode';
import { invalidInput } from '../core/model/errors';

/** @throws ClusterError invalidInput */
export function pathOf(resource: vscode.Uri): string {
  if (resource.scheme === 'file') return resource.fsPath;
  throw invalidInput(`${path.posix.basename(resource.path)} is not on a disk. Save it in a folder first.`);
}

export function isInside(folder: string, file: string): boolean {
  const relative = path.relative(folder, file);
  return !path.isAbsolute(relative) && relative.split(path.sep)[0] !== '..';
}

/** As before a task or a debug session: the user means what the editors show. @throws ClusterError invalidInput */
export async function saveEditors(folder: string): Promise<void> {
  for (const document of vscode.workspace.textDocuments) {
    const { uri } = document;
    if (uri.scheme !== 'file' || !isInside(folder, uri.fsPath)) continue;
    // save() also gives false if something else was faster.
    if (hasChanges(document) && !(await document.save()) && hasChanges(document)) {
      throw invalidInput(
        `${path.relative(folder, uri.fsPath)} could not be saved. Save or revert it, then deploy again.`,
      );
    }
  }
}

const hasChanges = ({ isDirty }: vscode.TextDocument): boolean => isDirty;

/** `line` counts from 1. A file that is gone is not shown. */
export async function showLine(file: string, line: number): Promise<void> {
  const start = new vscode.Position(line - 1, 0);
  await vscode.window
    .showTextDocument(vscode.Uri.file(file), { selection: new vscode.Range(start, start) })
    .then(undefined, () => undefined);
}
