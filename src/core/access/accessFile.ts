import { createCipheriv, createDecipheriv, createHash, randomBytes, scrypt } from 'node:crypto';
import * as v from 'valibot';
import { ClusterError, invalidInput } from '../model/errors';
import { formatSize } from '../model/format';
import { parseJson } from '../parse/reply';
import { MAX_ACCESS_FILE_BYTES } from './maxAccessFileBytes';

const FORMAT = 'deis-cluster-access';
const VERSION = 1;
/** Fixed for each version. Parameters from the file could request any amount of memory. Values as OWASP recommends for scrypt. */
const SCRYPT = { N: 2 ** 17, r: 8, p: 1, maxmem: 256 * 1024 * 1024 };
const CIPHER = 'aes-256-gcm';

const bytes = (length?: number) =>
  v.pipe(
    v.string(),
    v.base64(),
    v.transform((text) => Buffer.from(text, 'base64')),
    v.check((buffer) => length === undefined || buffer.length === length),
  );

const fileSchema = v.object({
  format: v.literal(FORMAT),
  version: v.literal(VERSION),
  /** Not encrypted, so that users can tell files apart. */
  cluster: v.string(),
  salt: bytes(16),
  iv: bytes(12),
  tag: bytes(16),
  data: bytes(),
  /** Checksum of the other fields. It tells a damaged file from a wrong passphrase. */
  sha256: v.string(),
});

type AccessFile = v.InferOutput<typeof fileSchema>;

const base64 = (buffer: Buffer): string => buffer.toString('base64');

/** Encrypts `text` with the passphrase. */
export async function encryptAccess(cluster: string, text: string, passphrase: string): Promise<string> {
  const salt = randomBytes(16);
  const iv = randomBytes(12);
  const cipher = createCipheriv(CIPHER, await deriveKey(passphrase, salt), iv);
  cipher.setAAD(Buffer.from(cluster));
  const data = Buffer.concat([cipher.update(text, 'utf8'), cipher.final()]);
  const parts = { cluster, salt, iv, tag: cipher.getAuthTag(), data };
  const file = {
    format: FORMAT,
    version: VERSION,
    cluster,
    salt: base64(salt),
    iv: base64(iv),
    tag: base64(parts.tag),
    data: base64(data),
    sha256: checksumOf(parts),
  };
  return `${JSON.stringify(file, undefined, 2)}\n`;
}

/** Parses and checks the file without decrypting it. @throws ClusterError invalidInput if it is damaged or not an access file */
export function readAccessFile(text: string): AccessFile {
  if (Buffer.byteLength(text) > MAX_ACCESS_FILE_BYTES) {
    throw invalidInput(
      `This file was not saved by Export Access: it is larger than ${formatSize(MAX_ACCESS_FILE_BYTES)}.`,
    );
  }
  // A file that was copied from a note or a message may have other text around it.
  const value = parseJson(text.slice(text.indexOf('{'), text.lastIndexOf('}') + 1));
  if (!isOurFormat(value)) {
    throw text.includes(FORMAT)
      ? damaged()
      : invalidInput('This file was not saved by Export Access. Choose another file.');
  }
  if ('version' in value && typeof value.version === 'number' && value.version > VERSION) {
    throw invalidInput(
      'The file was made by a newer version of this extension. Update the extension, then import the file again.',
    );
  }
  const result = v.safeParse(fileSchema, value);
  if (!result.success || result.output.sha256 !== checksumOf(result.output)) {
    throw damaged();
  }
  return result.output;
}

/** @throws ClusterError wrongPassphrase */
export async function decryptAccess(file: AccessFile, passphrase: string): Promise<string> {
  const decipher = createDecipheriv(CIPHER, await deriveKey(passphrase, file.salt), file.iv);
  decipher.setAAD(Buffer.from(file.cluster));
  decipher.setAuthTag(file.tag);
  try {
    return Buffer.concat([decipher.update(file.data), decipher.final()]).toString('utf8');
  } catch {
    throw new ClusterError('Wrong passphrase. Enter the one that was chosen for Export Access.', {
      code: 'wrongPassphrase',
    });
  }
}

/** Normalized, because macOS and Windows may encode the same letter differently. Spaces count. */
function deriveKey(passphrase: string, salt: Buffer): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    scrypt(passphrase.normalize('NFC'), salt, 32, SCRYPT, (error, key) => {
      if (error === null) resolve(key);
      else reject(error);
    });
  });
}

function checksumOf({ cluster, salt, iv, tag, data }: Omit<AccessFile, 'format' | 'version' | 'sha256'>): string {
  const hash = createHash('sha256').update(`${cluster}\n`);
  for (const part of [salt, iv, tag, data]) hash.update(part);
  return hash.digest('hex');
}

const isOurFormat = (value: unknown): value is object =>
  typeof value === 'object' && value !== null && 'format' in value && value.format === FORMAT;

export const damaged = (): ClusterError =>
  invalidInput('The file is damaged. Copy it again, or run Export Access again.');
