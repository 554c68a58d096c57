import os from 'node:os';
import path from 'node:path';
import * as vscode from 'vscode';
import { BACKUP_SCHEDULE } from '../../core/backups/retention';
import { describeRestoreTest, parseBucketUrl, APP_BACKUP_CONTENTS, type Bucket } from '../../core/model/data/backups';
import { invalidInput } from '../../core/model/errors';
import { formatSize } from '../../core/model/format';
import { isInFolder } from '../../core/model/data/folders';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import type { Operator } from '../../core/operator';
import type { StoredBackup } from '../../core/ports/backups';
import { databaseCommand, WITH_DATABASES } from '../calls/findData';
import { clusterCommand } from '../calls/frames';
import { pathOf } from '../localFiles';
import type { Command } from '../calls/services';
import { askPassphrase } from '../askPassphrase';
import { confirm, showInfo, showWarning, tell } from '../dialogs';
import { withProgress } from '../progress';
import { saveText } from '../saveText';
import type { Call, TargetOptions } from '../target';
import { askForBucket, BUCKET_ARGUMENTS, readBucket, readOptionalBucket } from './askForBucket';
import { chooseBackup } from './chooseBackup';

const CLUSTERS: TargetOptions = {
  question: "Which cluster's backups do you mean?",
  needs: 'databases',
};

const SHOWN_TESTS = 3;

/** Not in the workspace, where the file could be committed or deployed. */
const askWhere = (title: string, name: string): Thenable<vscode.Uri | undefined> =>
  vscode.window.showSaveDialog({ title, defaultUri: vscode.Uri.file(path.join(os.homedir(), name)) });

/** False: the user cancelled. */
async function savePassphrase({ id }: ClusterSnapshot, { url, passphrase }: Bucket): Promise<boolean> {
  const copy = 'Copy for a Password Manager';
  const save = 'Save to a File…';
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

/** The backups that the cluster has taken so far keep their passphrase, but the cluster and this computer forget it. */
async function mayChangePassphrase(core: Operator, cluster: ClusterSnapshot, bucket: Bucket): Promise<boolean> {
  const before = cluster.backups?.url;
  if (before === undefined || before === parseBucketUrl(bucket.url)) return true;
  const found = await withProgress('Reading the passphrase', ({ signal }) =>
    core.backups.findPassphrase(cluster.id, signal),
  );
  if (found?.passphrase === bucket.passphrase) return true;
  return await confirm(
    `Change the passphrase of the backups of ${cluster.name}?`,
    `The new bucket has another passphrase. The backups at ${before} can still be opened only with the old one, so make sure that you have saved it.`,
    'Change Passphrase',
  );
}

async function askForSettings(core: Operator, cluster: ClusterSnapshot): Promise<Bucket | undefined> {
  const opened = await askForBucket(core, cluster.id, 'Set Up Backups', cluster.backups?.url);
  if (opened === undefined || !(await mayChangePassphrase(core, cluster, opened.bucket))) return undefined;
  return opened.isPassphraseSaved || (await savePassphrase(cluster, opened.bucket)) ? opened.bucket : undefined;
}

/** A folder has its own copy of the key with which it was added. Empty if none is in the bucket of the backups. */
async function describeFolderKeys(core: Operator, { id, backups }: ClusterSnapshot): Promise<string> {
  if (backups === undefined) return '';
  const bucket = backups.url.split('/', 4).join('/');
  const found = await core.apps.folders.readStorage(id, AbortSignal.timeout(10_000)).catch(() => undefined);
  const apps = (found?.locations ?? []).flatMap((url) => (isInFolder(bucket, url) ? path.posix.basename(url) : []));
  return apps.length === 0
    ? ''
    : ` Shared folders in ${bucket} keep their own copy of the key with which they were added. Before you delete that key, run Add Shared Folder with another one for ${apps.join(', ')}.`;
}

const setUp = clusterCommand(
  { ...CLUSTERS, allow: [...BUCKET_ARGUMENTS, 'confirmed'] },
  async ({ core, cluster }, call) => {
    const bucket = call.by === 'apiCaller' ? readBucket(call.args) : await askForSettings(core, cluster);
    if (bucket === undefined) return;
    await withProgress(`Taking the first backup of ${cluster.name}`, (context) =>
      core.backups.setUp(cluster.id, bucket, context),
    );
    const isWhole = core.snapshots().find(({ id }) => id === cluster.id)?.backups?.includesApps === true;
    const done = `The ${isWhole ? 'apps and ' : ''}databases of ${cluster.name} are backed up. ${BACKUP_SCHEDULE}`;
    if (call.by === 'apiCaller') return;
    const folders = await describeFolderKeys(core, cluster);
    // Without a button, VS Code shows only the first words.
    void (folders === '' ? showInfo : showWarning)(done + folders, 'OK');
  },
);

const backUpNow = clusterCommand(CLUSTERS, async ({ core, cluster: { id, name, backups } }, call) => {
  const what = `${backups?.includesApps === true ? 'apps and ' : ''}databases of ${name}`;
  await withProgress(`Backing up the ${what}`, (context) => core.ask(id, 'databases', 'backUpNow', {}, context));
  tell(call, `The ${what} are backed up.`);
});

const includeApps = clusterCommand(
  { ...CLUSTERS, confirms: 'Sending configuration and images to the bucket' },
  async ({ core, cluster: { id, name } }, call) => {
    const detail = `The backups then also hold ${APP_BACKUP_CONTENTS}. Restore Cluster needs them to bring the apps back.\n\nThey are encrypted like the databases, so anyone with the bucket's key and the passphrase can read them. The images take room in the bucket. Provider tokens are never included.`;
    if (call.by === 'user' && !(await confirm(`Include the apps in the backups of ${name}?`, detail, 'Include Apps')))
      return;
    await withProgress(`Backing up the apps of ${name}`, (context) =>
      core.ask(id, 'databases', 'includeAppsInBackups', {}, context),
    );
    tell(call, `The apps and databases of ${name} are backed up.`);
  },
);

const stop = clusterCommand({ ...CLUSTERS, confirms: 'Stopping the backups' }, async ({ core, cluster }, call) => {
  const { id, name } = cluster;
  const detail =
    'The cluster forgets where its backups are, and their key. The existing backups stay in the bucket, and no longer expire. Make sure that you have saved their passphrase, which Copy Backup Passphrase gives you until then.';
  if (
    call.by === 'user' &&
    !(await confirm(`Stop the backups of ${name}?`, detail + (await describeFolderKeys(core, cluster)), 'Stop Backups'))
  )
    return;
  await withProgress(`Stopping the backups of ${name}`, (context) =>
    core.ask(id, 'databases', 'stopBackups', {}, context),
  );
});

const testRestore = clusterCommand(
  { ...CLUSTERS, ...WITH_DATABASES },
  async ({ core, cluster: { id, name } }, call) => {
    const tests = await withProgress(`Testing the backups of ${name}`, (context) =>
      core.backups.testRestore(id, context),
    );
    const troubled = tests.filter(({ outcome }) => outcome !== 'passed');
    const shown = troubled.length > 0 ? troubled : tests;
    const more = shown.length > SHOWN_TESTS ? ['The tooltip of the Backups row has all results.'] : [];
    const text = [...shown.slice(0, SHOWN_TESTS).map(describeRestoreTest), ...more].join(' ');
    if (troubled.length === 0) tell(call, `The restore test of ${name} has passed. ${text}`);
    else if (call.by === 'user') void showWarning(`The restore test of ${name} has not passed. ${text}`, 'OK');
    return { isPassed: troubled.length === 0, tests };
  },
);

async function askForFile(app: string, time: number): Promise<string | undefined> {
  const uri = await askWhere('Download Backup', `${app}-${new Date(time).toISOString().slice(0, 10)}.dump`);
  return uri && pathOf(uri);
}

async function saveDump(core: Operator, id: string, source: string | StoredBackup, file: string, call: Call) {
  const what = typeof source === 'string' ? `database of ${source}` : `backup of ${source.app ?? 'the database'}`;
  const bytes = await withProgress(`Downloading the ${what}`, (context) =>
    core.backups.download(id, source, file, context),
  );
  tell(call, `The ${what} is saved in ${file} (${formatSize(bytes)}). The file is not encrypted.`);
  return { bytes };
}

const list = clusterCommand({ ...CLUSTERS, allow: BUCKET_ARGUMENTS }, async ({ core, cluster: { id, name } }, call) => {
  const bucket = call.by === 'apiCaller' ? readOptionalBucket(call.args) : undefined;
  const backups = await withProgress('Reading the backups', (context) => core.backups.list(id, context, bucket));
  if (call.by === 'apiCaller') return backups;
  const chosen = await chooseBackup(backups, `Backups in the bucket of ${name}: choose one to download it`);
  const file = chosen && (await askForFile(chosen.app, chosen.takenAt));
  if (chosen !== undefined && file !== undefined)
    await saveDump(core, id, { id: chosen.id, app: chosen.app }, file, call);
  return backups;
});

const copyPassphrase = clusterCommand(CLUSTERS, async ({ core, cluster: { id, name } }, call) => {
  const found = await withProgress('Reading the passphrase', ({ signal }) => core.backups.findPassphrase(id, signal));
  if (found === undefined)
    throw invalidInput(
      `Neither ${name} nor this computer tells a backup passphrase. Run Export Access on the computer that set up the backups, and Import Access here.`,
    );
  const { passphrase, isConfirmed, hasChanged } = found;
  if (call.by === 'apiCaller') return { passphrase, isConfirmed };
  await vscode.env.clipboard.writeText(passphrase);
  const notes = [
    ...(hasChanged ? ['Another computer has changed it, so save it in addition to the one that you have.'] : []),
    ...(isConfirmed ? [] : ["The cluster can't confirm it, so it is out of date if another computer has changed it."]),
  ];
  tell(call, [`The passphrase of the backups of ${name} is in the clipboard.`, ...notes].join(' '));
  return undefined;
});

/** The database need not exist any more. */
const downloadStored = clusterCommand(
  { ...CLUSTERS, allow: ['app', 'file', 'backup', ...BUCKET_ARGUMENTS] },
  async ({ core, cluster: { id } }, call) => {
    if (call.by !== 'apiCaller') return undefined;
    const { args } = call;
    const app = args.has('app') ? args.string('app') : undefined;
    const source = { id: args.string('backup'), app, bucket: readOptionalBucket(args) };
    return await saveDump(core, id, source, args.absolutePath('file'), call);
  },
);

const downloadNew = databaseCommand({ verb: 'download', allow: ['file'] }, async ({ core, cluster, app }, call) => {
  const file = call.by === 'apiCaller' ? call.args.absolutePath('file') : await askForFile(app, Date.now());
  return file === undefined ? undefined : await saveDump(core, cluster.id, app, file, call);
});

const download: Command = (services, call) =>
  (call.by === 'apiCaller' && call.args.has('backup') ? downloadStored : downloadNew)(services, call);

export const backupCommands: Readonly<Record<string, Command>> = {
  'deis.database.setUpBackups': setUp,
  'deis.database.backUpNow': backUpNow,
  'deis.database.includeApps': includeApps,
  'deis.database.testRestore': testRestore,
  'deis.database.listBackups': list,
  'deis.database.copyBackupPassphrase': copyPassphrase,
  'deis.database.stopBackups': stop,
  'deis.database.download': download,
};
