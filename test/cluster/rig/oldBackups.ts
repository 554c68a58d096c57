/** Gives a bucket a past. restic needs about a second for each backup, so most snapshots are copies with another time. */
import { execFile } from 'node:child_process';
import { createCipheriv, createHash, randomBytes } from 'node:crypto';
import { promisify } from 'node:util';
import type { Bucket } from '../../../src/core/model/data/backups';
import { DAY, HOUR } from '../../../src/core/model/measures';
import { putObject } from './s3Server';

interface MasterKey {
  readonly encrypt: string;
  readonly mac: { readonly k: string; readonly r: string };
}

/** Runs the restic of `mountBackupPrograms`, and gives what it printed. */
export async function restic(root: string, bucket: Bucket, ...words: string[]): Promise<string> {
  const env = {
    PATH: '/usr/sbin:/usr/bin',
    RESTIC_REPOSITORY: `s3:${bucket.url}`,
    RESTIC_PASSWORD: bucket.passphrase,
    AWS_ACCESS_KEY_ID: bucket.accessKeyId,
    AWS_SECRET_ACCESS_KEY: bucket.secretAccessKey,
  };
  return (await promisify(execFile)('chroot', [root, 'restic', '--no-cache', '--quiet', ...words], { env })).stdout;
}

const fromLittleEndian = (bytes: Uint8Array): bigint => BigInt(`0x${Buffer.from(bytes).reverse().toString('hex')}`);

/** restic's format is a nonce, the text in AES-256-CTR, and its Poly1305-AES, which Node does not offer. */
function seal({ encrypt, mac }: MasterKey, text: string): Buffer {
  const nonce = randomBytes(16);
  const sealed = createCipheriv('aes-256-ctr', Buffer.from(encrypt, 'base64'), nonce).update(text);
  const r = fromLittleEndian(Buffer.from(mac.r, 'base64')) & 0x0ffffffc0ffffffc0ffffffc0fffffffn;
  let sum = 0n;
  for (let at = 0; at < sealed.length; at += 16) {
    const block = fromLittleEndian(Buffer.concat([sealed.subarray(at, at + 16), Buffer.of(1)]));
    sum = ((sum + block) * r) % (2n ** 130n - 5n);
  }
  sum += fromLittleEndian(createCipheriv('aes-128-ecb', Buffer.from(mac.k, 'base64'), null).update(nonce));
  const tag = Buffer.from(BigInt.asUintN(128, sum).toString(16).padStart(32, '0'), 'hex').reverse();
  return Buffer.concat([nonce, sealed, tag]);
}

/** Gives a function that stores a copy of the snapshot `id` for each time. `changes` replace its fields. */
export async function snapshotCopier(root: string, bucket: Bucket, id: string) {
  const key = JSON.parse(await restic(root, bucket, 'cat', 'masterkey', '--no-lock')) as MasterKey;
  const snapshot = JSON.parse(await restic(root, bucket, 'cat', 'snapshot', id, '--no-lock')) as object;
  return async (times: readonly number[], changes: object = {}): Promise<void> => {
    for (const time of times) {
      const file = seal(key, JSON.stringify({ ...snapshot, ...changes, time: new Date(time).toISOString() }));
      await putObject(bucket, `snapshots/${createHash('sha256').update(file).digest('hex')}`, file);
    }
  };
}

export const timesBefore = (end: number, count: number, stepMs: number): number[] =>
  Array.from({ length: count }, (_, index) => end - (index + 1) * stepMs);

/** Newest first, and in each period more than the cluster keeps: 5 days of hours, 35 single days, and then every 13th for over a year. */
export const yearBefore = (end: number): number[] => [
  ...timesBefore(end, 120, HOUR),
  ...timesBefore(end - 5 * DAY, 35, DAY),
  ...timesBefore(end - 40 * DAY, 32, 13 * DAY),
];
