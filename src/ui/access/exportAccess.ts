import os from 'node:os';
import path from 'node:path';
import * as vscode from 'vscode';
import type { Command } from '../calls/services';
import { showInfo } from '../dialogs';
import { withProgress } from '../progress';
import { saveText } from '../saveText';
import { resolveTarget } from '../target';
import { FILTERS } from './accessFiles';
import { askPassphrase } from '../askPassphrase';
import { isPublic, isOnComputer, isOnServers } from '../../core/model/machines/providers';

/** Saves a file that gives another computer full access to the cluster. */
export const exportAccess: Command = async ({ operator, log }, call) => {
  if (call.by === 'apiCaller') {
    call.args.allow('cluster', 'file', 'passphrase');
  }
  const found = await resolveTarget(operator, call, {
    question: 'Which cluster do you want to export access to?',
    cluster: isPublic,
    none: `${operator.snapshots().some(isOnComputer) ? 'Local and practice' : 'Practice'} clusters exist only on this computer, so their access can't be exported.`,
  });
  if (found === undefined) {
    return;
  }
  const { id, name } = found.cluster;
  const { access, keys, production } = await operator.get();
  if (call.by === 'apiCaller') {
    const file = vscode.Uri.file(call.args.absolutePath('file'));
    await saveText(file, await access.export(id, call.args.secret('passphrase')));
    await production.noteAccess(id);
    return;
  }
  // Fail before asking for a passphrase.
  await access.ensureExportable(id);
  const passphrase = await askForNewPassphrase(name, isOnServers(found.cluster));
  const file = passphrase === undefined ? undefined : await askWhere(id);
  if (passphrase === undefined || file === undefined) {
    return;
  }
  const text = await withProgress(`Exporting access to ${name}`, ({ signal }) => access.export(id, passphrase, signal));
  await saveText(file, text);
  void production.noteAccess(id);
  log.info(`Exported access to ${id}`);
  // A file without a key of its own has that of this computer.
  const hasKey = keys.keysOf(id)?.some(({ isOwn }) => isOwn) === true;
  void showInfo(
    `Access to ${name} saved to ${file.fsPath}. On the other computer, run Import Access with this file and the passphrase. ` +
      (isOnServers(found.cluster) && !hasKey
        ? 'The servers could not be given a key for the file, so the other computer needs your SSH key at the same path or in its SSH agent.'
        : 'The file and the passphrase together give access to every node, so send them separately.'),
  );
};

async function askForNewPassphrase(name: string, hasServers: boolean): Promise<string | undefined> {
  const title = `Export Access to ${name}`;
  const first = await askPassphrase({
    title: `${title} (1 of 2)`,
    prompt: `Choose a passphrase. It encrypts the file, which contains the cluster's records and keys.${hasServers ? ' Keys for the file and for this computer are added to authorized_keys on your servers.' : ''}`,
    check: () => undefined,
  });
  if (first === undefined) {
    return undefined;
  }
  return await askPassphrase({
    title: `${title} (2 of 2)`,
    prompt: "Enter the passphrase again. Without it, the file can't be imported.",
    check: (second) => (second === first ? undefined : 'The passphrases do not match. Enter the first one again.'),
  });
}

async function askWhere(id: string): Promise<vscode.Uri | undefined> {
  const defaultUri = vscode.Uri.file(path.join(os.homedir(), `${id}-access.json`));
  return await vscode.window.showSaveDialog({
    title: 'Save Access',
    saveLabel: 'Save Access',
    filters: FILTERS,
    defaultUri,
  });
}
