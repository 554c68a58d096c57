/** Backups of the apps' databases. The extension and the agent share these rules. */
import type { BackupStatus, Bucket, DatabaseBackups, Shrinkage, TestedDatabase } from './backupShapes';
import { joinNames } from '../format';
import { formatUtc } from '../apps/jobs';

export type * from './backupShapes';

/** For so long, a database is compared with its earlier size. That includes one weekly reminder. */
export const SHRINKAGE_DAYS = 10;
export const APP_BACKUP_CONTENTS =
  "each app's configuration with its secrets, its settings, domains, scale, scheduled jobs, current image and the keys of its Redis, as well as the git keys, alerts and certificates";
const MAX_CHARACTERS = 500;
const SHORTEST_PASSPHRASE = 12;

/** The control panels of these services show the bucket as a part of the host name. */
const BUCKET_IN_HOST =
  /^(.+)\.(s3\b[\w.-]*\.(?:amazonaws\.com|backblazeb2\.com|wasabisys\.com|scw\.cloud)|[\w-]+\.(?:digitaloceanspaces|your-objectstorage|linodeobjects|vultrobjects)\.com)$/;

const AMAZON = 's3.amazonaws.com';
/** The AWS CLI expects a bucket after s3://, and restic a host. A bucket's name may have dots, so only a port or a known service tells. */
const S3_WITH_HOST =
  /^s3:\/\/[^/]+(?::\d+|\.(?:amazonaws|backblazeb2|wasabisys|digitaloceanspaces|your-objectstorage|linodeobjects|vultrobjects|cloudflarestorage)\.com|\.scw\.cloud)(?:\/|$)/i;

/** A sentence to append to an error about this address, or an empty text. */
export const adviseOnService = (url: string): string =>
  url.startsWith(`https://${AMAZON}/`)
    ? ' An address such as s3://NAME means Amazon S3. For another service, enter https://HOST/BUCKET.'
    : '';

/** Takes an address as a control panel, the AWS CLI or restic shows it. Undefined if it names no bucket. */
export function parseBucketUrl(text: string): string | undefined {
  const given = text.trim();
  const bare = given.replace(/^s3:\/\//i, S3_WITH_HOST.test(given) ? '' : `${AMAZON}/`).replace(/^s3:/i, '');
  const whole = bare.includes('://') ? bare : `https://${bare}`;
  if (whole.length > MAX_CHARACTERS || !/^https?:\/\/[\w.:[\]-]+(?:$|\/[\w./-]*$)/i.test(whole) || !URL.canParse(whole))
    return undefined;
  const { protocol, host: shown, pathname } = new URL(whole);
  // The CDN of Spaces only serves public files.
  const host = shown.replace(/\.cdn(?=\.digitaloceanspaces\.com$)/, '');
  const [, bucket = '', service = host] = BUCKET_IN_HOST.exec(host) ?? [];
  const path = [bucket, ...pathname.split('/')].filter((part) => part !== '');
  return path.length === 0 ? undefined : `${protocol}//${service}/${path.join('/')}`;
}

export const bucketUrlProblem = (text: string): string | undefined =>
  parseBucketUrl(text) === undefined
    ? `This is not a valid bucket address. Enter it as https://HOST/BUCKET, without keys, in at most ${MAX_CHARACTERS} characters.`
    : undefined;

/** For keys, regions and passphrases. The message never shows the value. */
export const bucketValueProblem = (what: string, text: string): string | undefined =>
  text === '' || text.length > MAX_CHARACTERS || /\p{Cc}/u.test(text)
    ? `The ${what} must be one line of 1 to ${MAX_CHARACTERS} characters.`
    : undefined;

export const newPassphraseProblem = (text: string): string | undefined =>
  text.length < SHORTEST_PASSPHRASE
    ? `The passphrase must have at least ${SHORTEST_PASSPHRASE} characters.`
    : undefined;

export const bucketProblem = ({ url, accessKeyId, secretAccessKey, region, passphrase }: Bucket): string | undefined =>
  bucketUrlProblem(url) ??
  bucketValueProblem('access key ID', accessKeyId) ??
  bucketValueProblem('secret key', secretAccessKey) ??
  bucketValueProblem('passphrase', passphrase) ??
  (region === undefined ? undefined : bucketValueProblem('region', region));

const OVERDUE_MS = 2 * 3_600_000;

export function findBackupTrouble(
  { lastAt, problem }: Omit<BackupStatus, 'url'>,
  now: number,
): 'failing' | 'overdue' | undefined {
  if (problem !== undefined) return 'failing';
  return now - lastAt > OVERDUE_MS ? 'overdue' : undefined;
}

/** Stands for the Redis of all apps where a test names a database. No database has this id. */
export const ALL_REDIS = 'Redis';

/** All that gets a restore test. */
export const listTested = ({ databases = [], redis }: BackupStatus): DatabaseBackups[] => [
  ...databases,
  ...(redis === undefined ? [] : [{ app: ALL_REDIS, ...redis }]),
];

/** The databases whose restore test has found no room, or soon will. */
export const findWithoutRoom = (status: BackupStatus): string[] =>
  listTested(status).flatMap(({ app, restoreTest }) =>
    status.outgrowing?.includes(app) === true || restoreTest?.outcome === 'skipped' ? app : [],
  );

export const warnOfRoom = (databases: readonly string[]) => ({
  cause: `The disks are running out of room to restore the database of ${joinNames(databases)}, because a restore and its test need a second copy.`,
  advice:
    'Delete data, or get larger disks: run Resize Nodes, then Add Node and Remove Node for each old node. Afterwards choose Test Restore Now on the Backups row.',
});

export const describeShrinkage = (database: string, { percent, completeAt }: Shrinkage) => ({
  cause: `The database of ${database} has lost ${percent}% of its size since its backup of ${formatUtc(completeAt)}.`,
  advice: 'If that is a mistake, run Restore Database and choose that backup before it expires.',
});

export function describeRestoreTest({ app, outcome, tables = 0, rows = 0, keys, detail = '' }: TestedDatabase): string {
  const count = (number: number, noun: string) => `${number.toLocaleString('en')} ${noun}${number === 1 ? '' : 's'}`;
  const restored = keys === undefined ? `${count(rows, 'row')} in ${count(tables, 'table')}` : count(keys, 'key');
  return {
    passed: `The backup of ${app} was restored with ${restored}.`,
    incomplete: `The backup of ${app} was restored with all ${restored}, but without some other objects. ${detail}`,
    failed: `The backup of ${app} could not be restored. ${detail}`,
    skipped: `The backup of ${app} was not tested. ${detail}`,
  }[outcome];
}
