import { createHash, randomBytes, type KeyObject } from 'node:crypto';

/** The parts of the SSH wire format that keys use (RFC 4251 §5, RFC 4253 §6.6, RFC 8709, OpenSSH's PROTOCOL.key). */

const MAGIC = 'openssh-key-v1\0';

const uint32 = (value: number): Buffer => {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value);
  return bytes;
};

export const sshString = (value: Buffer | string): Buffer => {
  const bytes = Buffer.from(value);
  return Buffer.concat([uint32(bytes.length), bytes]);
};

/** A positive multi-precision integer: it begins with a zero byte when its first bit is set. */
const sshInteger = (value: Buffer): Buffer =>
  sshString((value[0] ?? 0) >= 0x80 ? Buffer.concat([Buffer.of(0), value]) : value);

const field = (key: KeyObject, name: 'n' | 'e' | 'd' | 'x'): Buffer => {
  const value = key.export({ format: 'jwk' })[name];
  if (value === undefined) {
    throw new TypeError(`The key has no ${name}`);
  }
  return Buffer.from(value, 'base64url');
};

/** `ssh-rsa AAAA…`, from a public or private RSA key. */
export function rsaPublicLine(key: KeyObject): string {
  const blob = Buffer.concat([sshString('ssh-rsa'), sshInteger(field(key, 'e')), sshInteger(field(key, 'n'))]);
  return `ssh-rsa ${blob.toString('base64')}`;
}

const ed25519Blob = (key: KeyObject): Buffer => Buffer.concat([sshString('ssh-ed25519'), sshString(field(key, 'x'))]);

export const ed25519PublicLine = (key: KeyObject): string => `ssh-ed25519 ${ed25519Blob(key).toString('base64')}`;

/** An unencrypted ed25519 key in OpenSSH's own format (PROTOCOL.key), the only one that sshd reads for this type. */
export function ed25519PrivateFile(key: KeyObject): string {
  const publicPart = field(key, 'x');
  const check = randomBytes(4);
  const secret = Buffer.concat([
    check,
    check,
    ed25519Blob(key),
    sshString(Buffer.concat([field(key, 'd'), publicPart])),
    sshString(''),
  ]);
  const padding = Buffer.from(Array.from({ length: (8 - (secret.length % 8)) % 8 }, (_, i) => i + 1));
  const file = Buffer.concat([
    Buffer.from(MAGIC),
    sshString('none'), // cipher
    sshString('none'), // key derivation
    sshString(''), // its options
    uint32(1), // number of keys
    sshString(ed25519Blob(key)),
    sshString(Buffer.concat([secret, padding])),
  ]);
  const lines = file.toString('base64').match(/.{1,70}/g) ?? [];
  return ['-----BEGIN OPENSSH PRIVATE KEY-----', ...lines, '-----END OPENSSH PRIVATE KEY-----', ''].join('\n');
}

/**
 * Reads the unencrypted header of a private key in OpenSSH's own format (PROTOCOL.key). Undefined: the file is damaged.
 */
export function readOpenSshHeader(
  file: Buffer,
): { readonly cipher: string; readonly keyType: string; readonly publicBlob: Buffer } | undefined {
  let offset = MAGIC.length;
  const next = (): Buffer => {
    const end = offset + 4 + file.readUInt32BE(offset);
    if (end > file.length) throw new RangeError('The file ends too early');
    const value = file.subarray(offset + 4, end);
    offset = end;
    return value;
  };
  try {
    if (file.toString('latin1', 0, offset) !== MAGIC) return undefined;
    const cipher = next().toString('latin1');
    next(); // The key derivation.
    next(); // Its options.
    offset += 4; // The number of keys, always one.
    const publicBlob = next();
    return { cipher, publicBlob, keyType: publicBlob.toString('latin1', 4, 4 + publicBlob.readUInt32BE(0)) };
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}

/** The fingerprint in DigitalOcean's API: the MD5 of the public key, as sixteen bytes separated by colons. */
export function fingerprintOf(publicLine: string): string {
  const blob = Buffer.from(publicLine.split(' ')[1] ?? '', 'base64');
  const digest = createHash('md5').update(blob).digest('hex'); // An identifier here, not a protection.
  return (digest.match(/../g) ?? []).join(':');
}
