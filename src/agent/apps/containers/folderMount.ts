/** How a container gets the shared folder of its app. */
import path from 'node:path';
import { isInFolder, isSqliteName, LOCAL_VOLUME, NO_SQLITE } from '../../../core/model/data/folders';
import { joinNames } from '../../../core/model/format';
import type { FolderRecord } from '../../../protocol/folders';
import type { AppRecord } from '../../cluster/appRecord';
import type { ReleaseData } from '../../cluster/releaseRecord';
import { FOLDER_MOUNTS, LABEL } from '../../docker/containers';
import { AgentError, messageOf } from '../../errors';

export type MountedFolder = FolderRecord & { readonly isReadOnly?: boolean };

/** During the pause after a restore, the files in a bucket still belong to the old cluster. */
export const mountedFolder = ({ folder, pause }: Pick<AppRecord, 'folder' | 'pause'>): MountedFolder | undefined =>
  folder?.bucket === undefined || pause === undefined ? folder : { ...folder, isReadOnly: true };

/** A release, with what its app adds when it runs. */
export type RunData = ReleaseData & {
  /** Absent: the container only looks at the image, and may call no app. */
  readonly app?: string;
  readonly folder?: MountedFolder | undefined;
};

export const withFolder = (app: AppRecord, data: ReleaseData): RunData => ({
  ...data,
  app: app.name,
  folder: mountedFolder(app),
});

/** This path exists only while the files are behind it, and Docker starts no container whose source is missing. */
export const sourceOf = ({ id, app, bucket }: FolderRecord): string =>
  bucket === undefined ? `${LOCAL_VOLUME}/${app}` : `${FOLDER_MOUNTS}/${id}`;

export const folderMounts = (folder: MountedFolder | undefined) =>
  folder === undefined
    ? []
    : [
        {
          Type: 'bind',
          Source: sourceOf(folder),
          Target: folder.path,
          ...(folder.isReadOnly === true && { ReadOnly: true }),
        },
      ];

export const folderLabel = (folder: FolderRecord | undefined) => folder && { [LABEL.folder]: folder.id };

/** Whether Docker has refused a container because this node has not mounted its folder. */
export const isMissingFolder = (error: string): boolean =>
  [FOLDER_MOUNTS, LOCAL_VOLUME].some((place) => error.includes(`${place}/`));

export function explainMissingFolder(error: unknown): never {
  if (!isMissingFolder(messageOf(error))) throw error;
  throw new AgentError(
    'failed',
    "The command can't start, because the app's shared folder is not mounted. The Shared folder row has the cause.",
  );
}

/** `values` are environment variables. Relative paths count only with `workDir`. @throws AgentError invalidInput */
export function refuseSqlite(folder: string, values: Readonly<Record<string, string | null>>, workDir?: string): void {
  for (const [key, value] of Object.entries(values)) {
    const [, scheme = '', file = ''] =
      /^(jdbc:sqlite:|sqlite[\w+]*:|file:|data source=)?([^?;]*)/i.exec(value ?? '') ?? [];
    // In sqlite:///data/app.db, some libraries see an absolute path and others a relative one.
    const places = [file, ...(workDir === undefined || /^\/(?!\/)/.test(file) ? [] : [`${workDir}/${file}`])];
    const isDatabase = /sqlite/i.test(scheme + key) || isSqliteName(file);
    if (isDatabase && places.some((place) => isInFolder(folder, path.posix.normalize(place))))
      throw new AgentError(
        'invalidInput',
        `${key} puts an SQLite database in ${folder}, so nothing was changed. ${NO_SQLITE}`,
      );
  }
}

export function warnOfVolumes({ folder }: AppRecord, volumes: readonly string[] = []): string[] {
  const lost = volumes.filter((volume) => volume.replace(/\/+$/, '') !== folder?.path);
  if (lost.length === 0) return [];
  return [
    `The image has a VOLUME (${joinNames(lost)}). Files there are lost whenever a process is replaced. Run Add Shared Folder for uploads, or Add Database for other data.`,
  ];
}

/** `sign` is what shows that the app stores uploads, such as `multer`. */
export const warnOfUploads = ({ folder }: AppRecord, sign: string | undefined): string[] =>
  sign === undefined || folder !== undefined
    ? []
    : [
        `The app uses ${sign}. Files that it stores are seen by one process only, and are lost when that process is replaced. Run Add Shared Folder to keep them.`,
      ];
