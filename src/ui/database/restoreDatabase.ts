import * as vscode from 'vscode';
import type { RestoreSource } from '../../core/database/restoreOperations';
import { UNDO_HOURS, type Backup } from '../../core/model/backups';
import { invalidInput } from '../../core/model/errors';
import { formatAge, formatSize } from '../../core/model/format';
import type { FoundApp } from '../apps/findApp';
import { pathOf } from '../apps/localFiles';
import type { Arguments } from '../arguments';
import type { Command } from '../calls/services';
import { choose, confirm, tell } from '../dialogs';
import { withProgress } from '../progress';
import { askForBucket, BUCKET_ARGUMENTS, readOptionalBucket } from './askForBucket';
import { findDatabase } from './findDatabase';

const SOURCES = ['file', 'backup', 'undo'];

function readSource(args: Arguments): RestoreSource {
  args.confirmed("Replacing an app's data");
  if ([args.has('file'), args.has('backup'), args.boolean('undo', false)].filter(Boolean).length !== 1)
    throw invalidInput('Pass exactly one of "file", "backup" and "undo": true.');
  if (args.has('file')) return { kind: 'file', path: args.absolutePath('file') };
  return args.has('backup')
    ? { kind: 'backup', id: args.string('backup'), bucket: readOptionalBucket(args) }
    : { kind: 'undo' };
}

const timeOf = ({ takenAt }: Backup): string =>
  new Date(takenAt).toLocaleString(undefined, { dateStyle: 'medium', timeStyle: 'short' });

export async function chooseBackup(backups: readonly Backup[], title: string): Promise<Backup | undefined> {
  if (backups.length === 0) throw invalidInput('The bucket has no backups. Check its address, including the folder.');
  const items = backups.map((backup) => ({
    label: `${backup.app} · ${timeOf(backup)}`,
    description: `${formatAge(Date.now() - backup.takenAt)} ago · ${formatSize(backup.bytes)} · cluster ${backup.cluster}`,
    backup,
  }));
  return (await choose(items, { title, matchOnDescription: true }))?.backup;
}

/** `name` completes "Replace the data with …". */
type Chosen = { readonly source: RestoreSource; readonly name: string } | undefined;

async function askForBackup({ core, cluster, app }: FoundApp, isOwnBucket: boolean): Promise<Chosen> {
  const opened = isOwnBucket
    ? {
        bucket: undefined,
        backups: await withProgress('Reading the backups', (context) => core.backups.list(cluster.id, context)),
      }
    : await askForBucket(core, cluster.id, 'Restore from a Bucket');
  if (opened === undefined) return undefined;
  const ownFirst = opened.backups.toSorted((a, b) => Number(b.app === app) - Number(a.app === app));
  const backup = await chooseBackup(ownFirst, `Which backup do you want to restore into ${app}?`);
  return (
    backup && {
      source: { kind: 'backup', id: backup.id, bucket: opened.bucket },
      name: `the backup of ${backup.app} from ${timeOf(backup)}`,
    }
  );
}

async function askForFile(): Promise<Chosen> {
  const [file] = (await vscode.window.showOpenDialog({ title: 'Choose a Dump', openLabel: 'Choose' })) ?? [];
  return file && { source: { kind: 'file', path: pathOf(file) }, name: file.fsPath };
}

async function askForSource(found: FoundApp): Promise<RestoreSource | undefined> {
  const { app, cluster } = found;
  const url = cluster.database?.backups?.url;
  const undo: Chosen = { source: { kind: 'undo' }, name: 'its data from before the last restore' };
  const ways = [
    ...(url === undefined ? [] : [{ label: 'From a Backup…', detail: url, ask: () => askForBackup(found, true) }]),
    { label: 'From a File…', detail: "pg_dump's custom format, or plain or gzipped SQL", ask: askForFile },
    {
      label: "From Another Cluster's Bucket…",
      detail: 'You need a key for the bucket, and the passphrase',
      ask: () => askForBackup(found, false),
    },
    { label: 'Undo the Last Restore', detail: `Possible for ${UNDO_HOURS} hours`, ask: () => Promise.resolve(undo) },
  ];
  const chosen = await (await choose(ways, { title: `Restore the Database of ${app}` }))?.ask();
  const detail =
    'The app keeps using its current data until the restore is complete, and then has to reconnect. ' +
    `The current data is kept so that you can undo this. It is deleted after ${UNDO_HOURS} hours, or by the next restore.`;
  return chosen && (await confirm(`Replace the data of ${app} with ${chosen.name}?`, detail, 'Restore'))
    ? chosen.source
    : undefined;
}

export const restoreDatabase: Command = async (services, call) => {
  const given = call.by === 'program' ? readSource(call.args) : undefined;
  const found = await findDatabase(services, call, 'restore', 'confirmed', ...SOURCES, ...BUCKET_ARGUMENTS);
  const source = found && (given ?? (await askForSource(found)));
  if (found === undefined || source === undefined) return undefined;
  const { core, cluster, app } = found;
  const notes = await withProgress(`Restoring the database of ${app}`, (context) =>
    core.backups.restore(cluster.id, app, source, context),
  );
  tell(call, [`The database of ${app} is restored.`, ...notes].join(' '));
  return { notes };
};
