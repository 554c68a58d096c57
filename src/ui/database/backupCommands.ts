import os from 'node:os';
import path from 'node:path';
import * as vscode from 'vscode';
import { BACKUP_SCHEDULE, type Bucket } from '../../core/model/backups';
import { invalidInput } from '../../core/model/errors';
import { formatSize } from '../../core/model/format';
import type { ClusterSnapshot } from '../../core/model/snapshot';
import type { Operator } from '../../core/operator';
import { pathOf } from '../apps/localFiles';
import { clusterCommand } from '../calls/clusterCommand';
import type { Command } from '../calls/services';
import { askPassphrase } from '../commands/askPassphrase';
import { confirm, showWarning, tell } from '../dialogs';
import { withProgress } from '../progress';
import { saveText } from '../saveText';
import type { TargetOptions } from '../target';
import { askForBucket, BUCKET_ARGUMENTS, readBucket, readOptionalBucket } from './askForBucket';
import { findDatabase, WITH_DATABASES } from './findDatabase';
import { showKeptData } from './keptData';
import { chooseBackup, restoreDatabase } from './restoreDatabase';

const CLUSTERS: TargetOptions = {
  ...WITH_DATABASES,
  question: "Which cluster's backups do you mean?",
  needs: 'databases',
};

/** Not in the workspace, where the file could be committed or deployed. */
const askWhere = (title: string, name: string): Thenable<vscode.Uri | undefined> =>
  vscode.window.showSaveDialog({ title, defaultUri: vscode.Uri.file(path.join(os.homedir(), name)) });

/** False: the user cancelled. */
async function savePassphrase({ id }: ClusterSnapshot, { url, passphrase }: Bucket): Promise<boolean> {
  const [copy, save] = ['Copy for a Password Manager', 'Save to a File…'];
  const detail = `The backups are encrypted with this passphrase:\n\n${passphrase}\n\nIf you lose the cluster, they can't be restored without it. Keep a copy outside this computer.`;
  const chosen = await showWarning('Save the passphrase of the backups', { modal: true, detail }, copy, save);
  if (chosen === undefined) return false;
  if (chosen === save) {
    const file = await askWhere('Save Passphrase', `${id}-backups.txt`);
    if (file !== undefined) await saveText(file, `Bucket: ${url}\nPassphrase: ${passphrase}\n`, { isSecret: true });
    return file !== undefined;
  }
  await vscode.env.clipboard.writeText(passphrase);
  const repeated = await askPassphrase({
    title: 'Confirm the Passphrase',
    prompt: 'The passphrase is in the clipboard. Save it in your password manager, then paste it from there.',
    check: (text) => (text.trim() === passphrase ? undefined : 'This is not the passphrase that was copied.'),
  });
  return repeated !== undefined;
}

async function askForSettings(core: Operator, cluster: ClusterSnapshot): Promise<Bucket | undefined> {
  const opened = await askForBucket(core, cluster.id, 'Set Up Backups', cluster.database?.backups?.url);
  return opened && (opened.isPassphraseSaved || (await savePassphrase(cluster, opened.bucket)))
    ? opened.bucket
    : undefined;
}

const setUp = clusterCommand(CLUSTERS, [...BUCKET_ARGUMENTS, 'confirmed'], async (core, cluster, call) => {
  const bucket = call.by === 'program' ? readBucket(call.args) : await askForSettings(core, cluster);
  if (bucket === undefined) return;
  await withProgress(`Taking the first backup of ${cluster.name}`, (context) =>
    core.backups.setUp(cluster.id, bucket, context),
  );
  tell(call, `The databases of ${cluster.name} are backed up. ${BACKUP_SCHEDULE}`);
});

const backUpNow = clusterCommand(CLUSTERS, [], async (core, { id, name }, call) => {
  await withProgress(`Backing up the databases of ${name}`, (context) =>
    core.ask(id, 'databases', 'backUpNow', {}, context),
  );
  tell(call, `The databases of ${name} are backed up.`);
});

const stop = clusterCommand(CLUSTERS, ['confirmed'], async (core, { id, name }, call) => {
  const detail =
    'The cluster forgets the bucket and its key. The existing backups stay in the bucket, and no longer expire.';
  if (call.by === 'program') call.args.confirmed('Stopping the backups');
  else if (!(await confirm(`Stop the backups of ${name}?`, detail, 'Stop Backups'))) return;
  await withProgress(`Stopping the backups of ${name}`, (context) =>
    core.ask(id, 'databases', 'stopBackups', {}, context),
  );
});

const list = clusterCommand(CLUSTERS, BUCKET_ARGUMENTS, async (core, { id, name }, call) => {
  const bucket = call.by === 'program' ? readOptionalBucket(call.args) : undefined;
  const backups = await withProgress('Reading the backups', (context) => core.backups.list(id, context, bucket));
  if (call.by === 'user') await chooseBackup(backups, `Backups in the bucket of ${name}`);
  return backups;
});

const copyPassphrase = clusterCommand(CLUSTERS, [], async (core, { id, name }, call) => {
  const passphrase = await core.backups.readPassphrase(id);
  if (passphrase === undefined)
    throw invalidInput(
      `This computer has no backup passphrase for ${name}. Run Export Access on the computer that set up the backups, and Import Access here.`,
    );
  if (call.by === 'program') return { passphrase };
  await vscode.env.clipboard.writeText(passphrase);
  tell(call, 'The passphrase of the backups is in the clipboard.');
  return undefined;
});

const download: Command = async (services, call) => {
  const found = await findDatabase(services, call, 'download', 'file');
  if (found === undefined) return undefined;
  const { core, cluster, app } = found;
  const file =
    call.by === 'program'
      ? call.args.absolutePath('file')
      : await askWhere('Download Backup', `${app}-${new Date().toISOString().slice(0, 10)}.dump`).then(
          (uri) => uri && pathOf(uri),
        );
  if (file === undefined) return undefined;
  const bytes = await withProgress(`Downloading the database of ${app}`, (context) =>
    core.backups.download(cluster.id, app, file, context),
  );
  tell(call, `The database of ${app} is saved in ${file} (${formatSize(bytes)}). The file is not encrypted.`);
  return { bytes };
};

export const backupCommands: Readonly<Record<string, Command>> = {
  'deis.database.setUpBackups': setUp,
  'deis.database.backUpNow': backUpNow,
  'deis.database.listBackups': list,
  'deis.database.copyBackupPassphrase': copyPassphrase,
  'deis.database.stopBackups': stop,
  'deis.database.download': download,
  'deis.database.restore': restoreDatabase,
  'deis.database.listKeptData': showKeptData,
};
