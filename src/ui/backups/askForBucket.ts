import {
  bucketUrlProblem,
  bucketValueProblem,
  parseBucketUrl,
  type Backup,
  type Bucket,
} from '../../core/model/data/backups';
import { ignoring } from '../../core/model/errors';
import type { Operator } from '../../core/operator';
import type { Arguments } from '../arguments';
import { askPassphrase } from '../askPassphrase';
import { showInputBox } from '../dialogs';
import { withProgress } from '../progress';

export const BUCKET_ARGUMENTS = ['url', 'accessKeyId', 'secretAccessKey', 'passphrase', 'region'];

export const readBucket = (args: Arguments): Bucket => ({
  url: args.secret('url').trim(),
  accessKeyId: args.secret('accessKeyId').trim(),
  secretAccessKey: args.secret('secretAccessKey').trim(),
  passphrase: args.secret('passphrase').trim(),
  region: args.has('region') && args.value('region') !== '' ? args.string('region').trim() : undefined,
});

export const readOptionalBucket = (args: Arguments): Bucket | undefined =>
  BUCKET_ARGUMENTS.some((name) => args.has(name)) ? readBucket(args) : undefined;

export interface OpenedBucket {
  readonly bucket: Bucket;
  readonly backups: readonly Backup[];
  /** The user has entered the passphrase, so they have a copy of it. */
  readonly isPassphraseSaved: boolean;
}

/** The last address and key ID, so that a second attempt needs less typing. */
const last = { url: '', accessKeyId: '' };

/** Undefined: the user cancelled. */
export async function askForKey(title: string, present = ''): Promise<Omit<Bucket, 'passphrase'> | undefined> {
  const ask = async (step: number, options: Parameters<typeof showInputBox>[0]): Promise<string | undefined> =>
    (await showInputBox({ title: `${title} (${step} of 3)`, ignoreFocusOut: true, ...options }))?.trim();
  const url = await ask(1, {
    prompt: 'Enter the address of an S3-compatible bucket. It may end with a folder.',
    placeHolder: 'https://s3.example.com/my-bucket',
    value: last.url || present,
    validateInput: bucketUrlProblem,
  });
  if (url === undefined) return undefined;
  last.url = url;
  const accessKeyId = await ask(2, {
    prompt: `Enter the access key ID for ${parseBucketUrl(url)}. The nodes get this key, so limit it to this bucket.`,
    value: last.accessKeyId,
    validateInput: (text) => bucketValueProblem('access key ID', text.trim()),
  });
  if (accessKeyId === undefined) return undefined;
  last.accessKeyId = accessKeyId;
  const secretAccessKey = await ask(3, {
    prompt: 'Enter the secret key.',
    password: true,
    validateInput: (text) => bucketValueProblem('secret key', text.trim()),
  });
  return secretAccessKey === undefined ? undefined : { url, accessKeyId, secretAccessKey };
}

/** Asks for the passphrase only if the bucket has backups that this computer can't open. Undefined: the user cancelled. */
export async function askForBucket(
  core: Operator,
  clusterId: string,
  title: string,
  present = '',
): Promise<OpenedBucket | undefined> {
  const key = await askForKey(title, present);
  if (key === undefined) return undefined;

  const open = async (passphrase: string, isPassphraseSaved: boolean, signal: AbortSignal) => {
    const bucket = { ...key, passphrase };
    const backups = await core.backups
      .list(clusterId, { signal, report: () => undefined }, bucket)
      .catch(ignoring('wrongPassphrase'));
    return backups && { bucket, backups, isPassphraseSaved };
  };
  let opened = await withProgress('Checking the bucket', async ({ signal }) =>
    open(await core.backups.suggestPassphrase(clusterId, signal), false, signal),
  );
  if (opened !== undefined) return opened;
  const entered = await askPassphrase({
    title,
    prompt: 'This bucket already has backups. Enter the passphrase that you saved when they were set up.',
    async check(text, signal) {
      opened = await open(text.trim(), true, signal);
      return opened === undefined ? 'This passphrase does not decrypt the backups.' : undefined;
    },
  });
  return entered === undefined ? undefined : opened;
}
