import { readOpenSshHeader } from './sshFormat';

export interface KeyBlock {
  /** Only the key block, in lines of 64 characters. */
  readonly pem: string;
  readonly isOpenSsh: boolean;
  /** Encrypted with a passphrase. */
  readonly isLocked: boolean;
  /** Absent when only the decrypted key shows it. */
  readonly type?: string;
  /** The cipher of a key in OpenSSH's own format; `none` when it is not encrypted. */
  readonly cipher?: string;
}

const PRIVATE_BLOCK = /-----BEGIN ([A-Z0-9 ]*PRIVATE KEY)-----([\s\S]*?)-----END \1-----/;

/**
 * Finds the private key in a text that may also contain a certificate, or whose line breaks were lost in a web form.
 */
export function findKeyBlock(text: string): KeyBlock | undefined {
  const [, label, content] = PRIVATE_BLOCK.exec(text) ?? [];
  if (label === undefined || content === undefined) return undefined;
  const headers = content.match(/^[ \t]*(?:Proc-Type|DEK-Info):.*$/gm)?.map((line) => line.trim()) ?? [];
  const body = content.replaceAll(/^[ \t]*[\w-]+:.*$/gm, '').replaceAll(/\s/g, '');
  const lines = body.match(/.{1,64}/g) ?? [];
  const top = headers.length === 0 ? [] : [...headers, ''];
  const pem = [`-----BEGIN ${label}-----`, ...top, ...lines, `-----END ${label}-----`, ''].join('\n');
  const header = label === 'OPENSSH PRIVATE KEY' ? readOpenSshHeader(Buffer.from(body, 'base64')) : undefined;
  const type = header?.keyType ?? /^(RSA|DSA|EC) PRIVATE KEY$/.exec(label)?.[1]?.toLowerCase();
  return {
    pem,
    isOpenSsh: label === 'OPENSSH PRIVATE KEY',
    isLocked:
      label.startsWith('ENCRYPTED') ||
      headers.some((line) => line.includes('ENCRYPTED')) ||
      (header !== undefined && header.cipher !== 'none'),
    ...(type === undefined ? {} : { type }),
    ...(header === undefined ? {} : { cipher: header.cipher }),
  };
}

/** The error message for a text without a readable private key. */
export function explainNoKey(text: string): string {
  const start = text.trimStart();
  if (start.includes('\0')) return 'The file is not text in UTF-8. Choose a private key, or save this one as UTF-8.';
  if (start === '') return 'The file is empty. Choose a private key.';
  if (/^(?:ssh|ecdsa|sk)-\S+ AAAA/.test(start) || /^-{4,5} ?BEGIN [A-Z0-9 ]*PUBLIC KEY/.test(start)) {
    return 'This is a public key. Choose the private key: the file without .pub.';
  }
  if (start.startsWith('PuTTY-User-Key-File-')) {
    return (
      "This key is in PuTTY's format. Convert it first: open it in PuTTYgen and choose Conversions > Export OpenSSH key, " +
      'or run: puttygen KEY.ppk -O private-openssh -o KEY'
    );
  }
  if (/-----BEGIN [A-Z0-9 ]*PRIVATE KEY-----/.test(start)) {
    return 'The key is incomplete: its last line is missing. Copy the whole file again.';
  }
  return /-----BEGIN [A-Z0-9 ]*CERTIFICATE/.test(start)
    ? 'This is a certificate. Choose its private key, or let the extension create a key.'
    : 'This is not a private key. Choose a file that begins with -----BEGIN, or let the extension create a key.';
}
