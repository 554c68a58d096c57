import { hasAbility } from '../../core/model/abilities';
import { invalidInput, isCancelled } from '../../core/model/errors';
import { isOnComputer } from '../../core/model/providers';
import { folderPathProblem, type SharedFolder } from '../../core/model/sharedFolders';
import type { ClusterSnapshot } from '../../core/model/snapshot';
import type { DeploySource } from '../../core/ports/apps';
import type { AddedFolder, FolderRequest } from '../../core/ports/sharedFolders';
import { readApp } from '../apps/appFolder';
import { findApp, type FoundApp } from '../apps/findApp';
import type { Arguments } from '../arguments';
import type { Command, Services } from '../calls/services';
import { askForKey } from '../database/askForBucket';
import { choose, confirm, showInfo, showInputBox, showWarning } from '../dialogs';
import { withProgress } from '../progress';

type Storage = FolderRequest['storage'];

const KEY_ARGUMENTS = ['url', 'accessKeyId', 'secretAccessKey', 'region'];
const TITLE = 'Add Shared Folder';

export const addFolder: Command = async (services, call) => {
  const found = await findApp(
    services,
    call,
    'add a shared folder to',
    'path',
    'useBackupKey',
    'inherit',
    ...KEY_ARGUMENTS,
  );
  if (found === undefined) return undefined;
  const { folder, structure = {} } = (await readApp(found)) ?? {};
  if (call.by === 'user') {
    await askAndAdd(found, { folder, isDeployed: Object.keys(structure).length > 0, exists: true });
    return undefined;
  }
  const { args } = call;
  const request = { path: args.string('path', folder?.path), inherit: args.boolean('inherit', false) };
  const { existing, warnings } = await add(found, { ...request, storage: readStorage(args, found.cluster, folder) });
  if (existing !== undefined)
    throw invalidInput(
      `${existing} already has files of an app named ${found.app}. To use them, pass "inherit": true.`,
    );
  return { warnings };
};

function readStorage(args: Arguments, cluster: ClusterSnapshot, folder: SharedFolder | undefined): Storage {
  const hasKey = KEY_ARGUMENTS.some((name) => args.has(name));
  if (args.boolean('useBackupKey', false)) {
    if (hasKey) throw invalidInput('Pass either "useBackupKey" or a bucket with its key.');
    return { kind: 'backups' };
  }
  if (!hasKey && folder !== undefined) return { kind: 'same' };
  if (!hasKey && isOnComputer(cluster)) return { kind: 'local' };
  const read = (name: string): string => args.secret(name).trim();
  const key = { url: read('url'), accessKeyId: read('accessKeyId'), secretAccessKey: read('secretAccessKey') };
  return { kind: 'bucket', bucket: { ...key, region: args.has('region') ? read('region') : undefined } };
}

const add = (
  { core, cluster, app }: FoundApp,
  request: Omit<FolderRequest, 'app'>,
  creates = false,
): Promise<AddedFolder> =>
  withProgress(`Adding a shared folder to ${app}`, async (context) => {
    if (creates) await core.apps.create(cluster.id, app, context);
    return await core.apps.folders.add(cluster.id, { app, ...request }, context);
  });

async function askForStorage({ cluster }: FoundApp, folder: SharedFolder | undefined): Promise<Storage | undefined> {
  if (folder === undefined ? isOnComputer(cluster) : folder.location === undefined) return { kind: 'local' };
  const backups = cluster.database?.backups?.url;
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

interface Situation {
  readonly folder?: SharedFolder | undefined;
  readonly isDeployed: boolean;
  readonly exists: boolean;
  readonly suggested?: string | undefined;
}

/** False: the user has cancelled. */
async function askAndAdd(found: FoundApp, { folder, isDeployed, exists, suggested }: Situation): Promise<boolean> {
  const { cluster, app } = found;
  const given = await showInputBox({
    title: `Shared Folder of ${app} on ${cluster.name}`,
    prompt:
      'Enter the path at which the app stores its uploads. The folder hides what the image has there. It is no place for SQLite.',
    placeHolder: '/app/media',
    value: folder?.path ?? suggested ?? '',
    ignoreFocusOut: true,
    validateInput: (text) => folderPathProblem(text.trim()),
  });
  const path = given?.trim();
  const storage = path === undefined ? undefined : await askForStorage(found, folder);
  if (path === undefined || storage === undefined) return false;
  const detail = `Its processes are replaced one by one. Files that they have stored in ${path} until now are lost, as at every deploy.`;
  if (
    isDeployed &&
    folder === undefined &&
    !(await confirm(`Give ${app} on ${cluster.name} a shared folder?`, detail, TITLE))
  )
    return false;
  let added = await add(found, { path, storage, inherit: false }, !exists);
  if (added.existing !== undefined) {
    const earlier = `${added.existing} already has files of an app named ${app}. If that app still runs on another cluster, both will change the same files.`;
    if (!(await confirm(`Give ${app} on ${cluster.name} the existing files?`, earlier, 'Use Existing Files')))
      return false;
    added = await add(found, { path, storage, inherit: true });
  }
  const done = `All processes of ${app} now share ${path}.`;
  if (added.warnings.length === 0) void showInfo(done);
  else void showWarning([done, ...added.warnings].join(' '), 'OK');
  return true;
}

const ADD = { label: TITLE, detail: 'All processes see the same files, which outlast deploys and dead nodes' };
const SKIP = { label: 'Deploy Without a Shared Folder', detail: 'You can run Add Shared Folder later' };

/** Offers a folder before the first release of an app that seems to store uploads. False: the user has cancelled the deploy. */
export async function offerFolder(
  { operator }: Services,
  { cluster, app, source }: { cluster: ClusterSnapshot; app: string; source: DeploySource },
): Promise<boolean> {
  if (source.kind === 'image' || !hasAbility(cluster, 'sharedFolders')) return true;
  const core = await operator.get();
  const found = { core, cluster, app };
  const known = await readApp(found);
  if (known?.folder !== undefined || Object.keys(known?.structure ?? {}).length > 0) return true;
  const uploads = await withProgress('Reading the folder', ({ signal }) =>
    core.apps.folders.findUploads(source, signal),
  ).catch((error: unknown) => {
    // The deploy itself explains a folder that can't be read.
    if (isCancelled(error)) throw error;
  });
  if (uploads === undefined) return true;
  const chosen = await choose([ADD, SKIP], {
    title: `${app} uses ${uploads.sign}. Add a shared folder for its files?`,
  });
  if (chosen !== ADD) return chosen === SKIP;
  return await askAndAdd(found, { isDeployed: false, exists: known !== undefined, suggested: uploads.path });
}
