/** Backups of the apps' databases. The extension and the agent share these rules. Times are in milliseconds since the epoch. */

/** For each database: the newest backups, and the last backup of each of so many days. */
export const KEPT_BACKUPS = { newest: 48, days: 30 } as const;
export const BACKUP_SCHEDULE = `A backup is taken every hour. The newest ${KEPT_BACKUPS.newest} are kept, and one a day for ${KEPT_BACKUPS.days} days.`;
/** How long the data that a restore has replaced stays on the nodes. */
export const UNDO_HOURS = 24;
const MOST_CHARACTERS = 500;
const SHORTEST_PASSPHRASE = 12;

export interface Bucket {
  /** `https://HOST/BUCKET`, perhaps with a folder. */
  readonly url: string;
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  /** Only for a service that does not tell the bucket's region. */
  readonly region?: string | undefined;
  readonly passphrase: string;
}

export interface BackupStatus {
  readonly url: string;
  /** The start of the last backup that included every database. */
  readonly lastAt: number;
  /** Why the last attempt failed. */
  readonly problem?: string | undefined;
}

/** One backup of one database. */
export interface Backup {
  readonly id: string;
  readonly app: string;
  /** The id of the cluster that took it. */
  readonly cluster: string;
  readonly takenAt: number;
  readonly bytes: number;
}

/** The control panels of these services show the bucket as a part of the host name. */
const BUCKET_IN_HOST =
  /^(.+)\.(s3\b[\w.-]*\.(?:amazonaws\.com|backblazeb2\.com|wasabisys\.com|scw\.cloud)|[\w-]+\.(?:digitaloceanspaces|your-objectstorage|linodeobjects|vultrobjects)\.com)$/;

/** Takes an address as a control panel, the AWS CLI or restic shows it. Undefined if it names no bucket. */
export function parseBucketUrl(text: string): string | undefined {
  const bare = text
    .trim()
    .replace(/^s3:\/\//i, 's3.amazonaws.com/')
    .replace(/^s3:/i, '');
  const whole = bare.includes('://') ? bare : `https://${bare}`;
  if (
    whole.length > MOST_CHARACTERS ||
    !/^https?:\/\/[\w.:[\]-]+(?:$|\/[\w./-]*$)/i.test(whole) ||
    !URL.canParse(whole)
  )
    return undefined;
  const { protocol, host, pathname } = new URL(whole);
  const [, bucket = '', service = host] = BUCKET_IN_HOST.exec(host) ?? [];
  const path = [bucket, ...pathname.split('/')].filter((part) => part !== '');
  return path.length === 0 ? undefined : `${protocol}//${service}/${path.join('/')}`;
}

export const bucketUrlProblem = (text: string): string | undefined =>
  parseBucketUrl(text) === undefined
    ? `This is not a valid bucket address. Enter it as https://HOST/BUCKET, without keys, in at most ${MOST_CHARACTERS} characters.`
    : undefined;

/** For keys, regions and passphrases. The message never shows the value. */
export const bucketValueProblem = (what: string, text: string): string | undefined =>
  text === '' || text.length > MOST_CHARACTERS || /\p{Cc}/u.test(text)
    ? `The ${what} must be one line of 1 to ${MOST_CHARACTERS} characters.`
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
