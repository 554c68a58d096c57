/** The shared folder of an app. The extension and the agent share these rules. */
import { FOLDER_LIMITS } from '../../defaults/folders';
import { bucketUrlProblem, bucketValueProblem, type Bucket } from './backups';
import { joinNames } from '../format';

/** Where the nodes on this computer have the Docker volume that they share. */
export const LOCAL_VOLUME = '/var/lib/deis-shared';

export type FolderBucket = Omit<Bucket, 'passphrase'>;

export interface SharedFolder {
  /** Where the app's containers have it. */
  readonly path: string;
  /** The address of its objects. Absent: the files are in a Docker volume of this computer. */
  readonly location?: string | undefined;
  /** Each has a key of `FOLDER_PROBLEMS`, or one that only a newer agent knows. */
  readonly problems: readonly FolderProblem[];
}

export interface FolderProblem {
  readonly kind: string;
  readonly nodes: readonly string[];
}

export interface FolderEntry {
  readonly name: string;
  /** `other`: a symbolic link or a special file. */
  readonly kind: 'file' | 'folder' | 'other';
  readonly bytes: number;
  /** Milliseconds since the epoch. */
  readonly changedAt: number;
}

/** The app may have a database already. */
export const USE_POSTGRES =
  'Make the app use PostgreSQL, whose address is DATABASE_URL. If the app has no database yet, run Add Database.';

export const NO_SQLITE = `SQLite's locks don't reach other nodes, so its data would be corrupted. ${USE_POSTGRES}`;

/** `cause` follows "The shared folder of APP". */
const FOLDER_PROBLEMS = {
  unreachable: {
    brief: 'bucket unreachable',
    cause: "can't reach its bucket",
    advice: 'Check the status of your storage provider. The folder returns by itself when the bucket answers.',
  },
  keyRejected: {
    brief: 'key rejected',
    cause: 'has a key that its bucket rejects',
    advice: 'Run Add Shared Folder again, and enter a key that may list, read, write and delete.',
  },
  refused: {
    brief: 'bucket refuses',
    cause: 'is refused by its bucket',
    advice:
      'Check the limits of your storage account and the clocks of the nodes. To see the answer, open an SSH terminal and run "sudo journalctl -u deis-agent".',
  },
  noBucket: {
    brief: 'bucket missing',
    cause: 'is in a bucket that does not exist',
    advice: 'Create the bucket, or run Add Shared Folder again with another one.',
  },
  noPackage: {
    brief: 's3fs missing',
    cause: "needs Debian's packages s3fs, tcc and patchelf, which can't be installed",
    advice: 'Open an SSH terminal, and run "sudo apt-get install s3fs tcc patchelf" to see the cause.',
  },
  noRoom: {
    brief: 'disk nearly full',
    cause: 'has no disk space for its temporary files',
    advice: 'Open an SSH terminal, and free some space.',
  },
  noMount: {
    brief: 'not mounted',
    cause: "can't be mounted",
    advice: `Open an SSH terminal, and run "sudo journalctl -u 'deis-folder-*'" to see the cause. The node needs /dev/fuse.`,
  },
  noVolume: {
    brief: 'volume missing',
    cause: 'needs a Docker volume that is missing',
    advice:
      'Nodes that an earlier version created lack this volume. Power off one of them, run Replace Node on it, and repeat that for the others. The apps and their databases stay.',
  },
  appDatabase: {
    brief: 'SQLite file',
    cause: 'would hold the SQLite database that the app has at that path',
    advice: NO_SQLITE,
  },
  sqlite: { brief: 'SQLite file', cause: 'contains a file that looks like an SQLite database', advice: NO_SQLITE },
} as const;
export type FolderProblemKind = keyof typeof FOLDER_PROBLEMS;

export function describeFolderProblem(app: string, { kind, nodes }: FolderProblem) {
  const { brief, cause, advice } =
    FOLDER_PROBLEMS[Object.hasOwn(FOLDER_PROBLEMS, kind) ? (kind as FolderProblemKind) : 'noMount'];
  const where = nodes.length === 0 ? '' : ` on ${joinNames(nodes)}`;
  return { brief, cause: `The shared folder of ${app} ${cause}${where}.`, advice };
}

const SYSTEM_PATH = /^\/(?:(?:proc|sys|dev|\.deis)(?:\/.*)?|bin|sbin|lib|lib64|usr|etc|var|run|tmp)$/;

export function folderPathProblem(path: string): string | undefined {
  if (path.length > FOLDER_LIMITS.path || !/^\/[\w./@+-]+$/.test(path) || fileNameProblem(path.slice(1)) !== undefined)
    return `Enter an absolute path such as /app/media, with at most ${FOLDER_LIMITS.path} letters, digits and the characters . _ - + @, and without a slash at its end.`;
  return SYSTEM_PATH.test(path) ? `${path} belongs to the system. Choose a folder that holds only uploads.` : undefined;
}

/** For a path inside the folder. The empty path is the folder itself. */
export const fileNameProblem = (name: string): string | undefined =>
  name === '' ||
  (new TextEncoder().encode(name).length <= FOLDER_LIMITS.fileName &&
    !name.includes('\0') &&
    name.split('/').every((part) => !['', '.', '..'].includes(part)))
    ? undefined
    : `A path in the shared folder must be relative, such as photos/cat.jpg, without "..", and have at most ${FOLDER_LIMITS.fileName} bytes.`;

export const folderBucketProblem = ({ url, accessKeyId, secretAccessKey, region }: FolderBucket): string | undefined =>
  bucketUrlProblem(url) ??
  bucketValueProblem('access key ID', accessKeyId) ??
  bucketValueProblem('secret key', secretAccessKey) ??
  (region === undefined || /^[\w-]{1,50}$/.test(region) ? undefined : 'Enter a region such as eu-central-1.');

export const isInFolder = (folder: string, path: string): boolean => `${path}/`.startsWith(`${folder}/`);

/** Windows leaves a Thumbs.db among pictures. */
export const isSqliteName = (name: string): boolean =>
  /(?:\.(?:sqlite3?|s3db|db3)|(?<!thumbs)\.db)(?:-wal|-shm|-journal)?$/i.test(name);

export const describeExistingFiles = (existing: string, app: string): string =>
  `${existing} already has files of an app named ${app}${existing.includes('://') ? ', or another cluster has added it for such an app' : ''}.`;
