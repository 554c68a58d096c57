import * as vscode from 'vscode';
import { MAX_ACCESS_FILE_BYTES } from '../../core/access/maxAccessFileBytes';
import { ClusterError, messageOf } from '../../core/model/errors';
import { formatSize } from '../../core/model/format';
import { decodeText } from '../../core/parse/text';

export const FILTERS = { 'Access to a Deis cluster': ['json'] };

export async function readAccess(file: vscode.Uri): Promise<string> {
  try {
    const { size } = await vscode.workspace.fs.stat(file);
    if (size <= MAX_ACCESS_FILE_BYTES) {
      return decodeText(await vscode.workspace.fs.readFile(file));
    }
  } catch (error) {
    throw invalid(`Can't read ${file.fsPath}: ${messageOf(error)}`, error);
  }
  throw invalid(`${file.fsPath} is not from Export Access: it is larger than ${formatSize(MAX_ACCESS_FILE_BYTES)}.`);
}

const invalid = (message: string, cause?: unknown): ClusterError =>
  new ClusterError(message, { code: 'invalidInput', cause });
