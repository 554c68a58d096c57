import type { Approver } from '../../core/model/gate';
import { invalidInput } from '../../core/model/errors';
import { isOnComputer } from '../../core/model/machines/providers';
import { describeExistingFiles, folderPathProblem, type SharedFolder } from '../../core/model/data/folders';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import type { AddedFolder, FolderRequest } from '../../core/ports/folders';
import { appCommand } from '../calls/frames';
import { readApp } from './appFolder';
import type { FoundApp } from '../calls/findApp';
import type { Arguments } from '../arguments';
import { askForKey } from '../backups/askForBucket';
import { approverOf } from '../calls/consent';
import { choose, confirm, showInfo, showInputBox, showWarning } from '../dialogs';
import { withProgress } from '../progress';

type Storage = FolderRequest['storage'];

const KEY_ARGUMENTS = ['url', 'accessKeyId', 'secretAccessKey', 'region'];
const TITLE = 'Add Shared Folder';
type GuardedApp = FoundApp & { readonly approver: Approver };

const UNIQUE_NAMES =
  'Two uploads with the same name at the same moment become one file, even if the app checks that the name is free. Let the app give each upload a unique name, such as a UUID.';

export const addFolder = appCommand(
  { verb: 'add a shared folder to', allow: ['path', 'useBackupKey', 'inherit', ...KEY_ARGUMENTS] },
  async (found, call) => {
    const { folder, structure = {}, warnings: seen } = (await readApp(found)) ?? {};
    const erased: string[] = [];
    const guarded = { ...found, approver: approverOf(call, found, erased) };
    if (call.by === 'user') {
      const suggested = call.target?.app?.warning?.folder ?? seen?.find((each) => each.folder !== undefined)?.folder;
      await askAndAdd(guarded, folder, Object.keys(structure).length > 0, suggested);
      return undefined;
    }
    const { args } = call;
    const request = { path: args.string('path', folder?.path), inherit: args.boolean('inherit', false) };
    const { existing, warnings } = await add(guarded, {
      ...request,
      storage: readStorage(args, found.cluster, folder),
    });
    if (existing !== undefined)
      throw invalidInput(`${describeExistingFiles(existing, found.app)} To use it, pass "inherit": true.`);
    return { warnings: [...erased, ...warnings] };
  },
);

function readStorage(args: Arguments, cluster: ClusterSnapshot, folder: SharedFolder | undefined): Storage {
  const hasKey = KEY_ARGUMENTS.some((name) => args.has(name));
  if (args.boolean('useBackupKey', false)) {
    if (hasKey) throw invalidInput('Pass either "useBackupKey" or a bucket with its key.');
    return { kind: 'backups' };
  }
  if (!hasKey && folder !== undefined) return { kind: 'same' };
  if (!hasKey && isOnComputer(cluster)) return { kind: 'volume' };
  const read = (name: string): string => args.secret(name).trim();
  const key = { url: read('url'), accessKeyId: read('accessKeyId'), secretAccessKey: read('secretAccessKey') };
  return { kind: 'bucket', bucket: { ...key, region: args.has('region') ? read('region') : undefined } };
}

async function add(
  { core, cluster, app, approver }: GuardedApp,
  request: Omit<FolderRequest, 'app'>,
): Promise<AddedFolder> {
  const added = await withProgress(`Adding a shared folder to ${app}`, (context) =>
    core.apps.folders.add(cluster.id, { app, ...request }, { ...context, approver }),
  );
  return { ...added, warnings: warningsOf(request.storage, added) };
}

const warningsOf = ({ kind }: Storage, { warnings }: AddedFolder): readonly string[] =>
  kind === 'bucket' || kind === 'backups' ? [...warnings, UNIQUE_NAMES] : warnings;

export async function askForStorage(
  { cluster }: FoundApp,
  folder: SharedFolder | undefined,
): Promise<Storage | undefined> {
  if (folder === undefined ? isOnComputer(cluster) : folder.location === undefined) return { kind: 'volume' };
  const backups = cluster.backups?.url;
  const items = [
    ...(folder === undefined
      ? []
      : [{ label: 'Keep the Key', detail: folder.location ?? '', choice: 'same' as const }]),
    ...(backups === undefined
      ? []
      : [
          {
            label: 'Use the Bucket and Key of the Backups',
            detail: `The files go to ${backups}/shared-folders, apart from the backups`,
            choice: 'backups' as const,
          },
        ]),
    { label: 'Enter a Bucket and Key…', detail: 'Any S3-compatible bucket', choice: 'bucket' as const },
  ];
  const kind =
    items.length === 1 ? 'bucket' : (await choose(items, { title: 'Where do you want to store the files?' }))?.choice;
  if (kind !== 'bucket') return kind && { kind };
  const bucket = await askForKey(TITLE, folder?.location);
  return bucket && { kind, bucket };
}

/** Undefined: the user does not want the files of an earlier app. */
async function addOrInherit(
  found: GuardedApp,
  request: Pick<FolderRequest, 'path' | 'storage'>,
): Promise<AddedFolder | undefined> {
  const added = await add(found, { ...request, inherit: false });
  if (added.existing === undefined) return added;
  return (await confirmExistingFiles(found, added.existing))
    ? await add(found, { ...request, inherit: true })
    : undefined;
}

export function confirmExistingFiles({ cluster, app }: FoundApp, location: string): Promise<boolean> {
  const detail = `${describeExistingFiles(location, app)} If that app still runs on another cluster, both will change the same files.`;
  return confirm(`Give ${app} on ${cluster.name} the existing files?`, detail, 'Use Existing Files');
}

/** `suggested` is a folder in which the nodes have found uploads. */
async function askAndAdd(
  found: GuardedApp,
  folder: SharedFolder | undefined,
  isDeployed: boolean,
  suggested = '',
): Promise<void> {
  const { cluster, app } = found;
  const given = await showInputBox({
    title: `Shared Folder of ${app} on ${cluster.name}`,
    prompt:
      'Enter the path at which the app stores its uploads. A new folder starts with the files that the image has there. It is no place for SQLite.',
    placeHolder: '/app/media',
    value: folder?.path ?? suggested,
    ignoreFocusOut: true,
    validateInput: (text) => folderPathProblem(text.trim()),
  });
  const path = given?.trim();
  const storage = path === undefined ? undefined : await askForStorage(found, folder);
  if (path === undefined || storage === undefined) return;
  const detail = `Its processes are replaced one by one. Files that they have stored in ${path} until now are lost, as at every deploy.`;
  if (
    isDeployed &&
    folder === undefined &&
    !(await confirm(`Give ${app} on ${cluster.name} a shared folder?`, detail, TITLE))
  )
    return;
  const added = await addOrInherit(found, { path, storage });
  if (added === undefined) return;
  const done = `All processes of ${app} now share ${path}.`;
  if (added.warnings.length === 0) void showInfo(done);
  else void showWarning([done, ...added.warnings].join(' '), 'OK');
}

/** For a deploy's plan. */
export function warnAboutFolder({ app, path, storage }: Omit<FolderRequest, 'inherit'>, added: AddedFolder): void {
  const warnings = warningsOf(storage, added);
  if (warnings.length > 0) void showWarning([`${app} has the shared folder ${path}.`, ...warnings].join(' '), 'OK');
}
