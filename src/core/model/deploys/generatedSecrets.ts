import { randomBytes } from 'node:crypto';

/** The shape of a value that a deploy generates. */
export interface Secret {
  readonly bytes: number;
  readonly encoding: 'hex' | 'base64' | 'fernet';
  readonly prefix?: string;
  /** It is a list of this many, with commas between them. */
  readonly count?: number;
}

export const KEY: Secret = { bytes: 32, encoding: 'hex' };

export function generateSecret({ bytes, encoding, prefix = '', count = 1 }: Secret): string {
  const one = (): string =>
    encoding === 'fernet' ? `${randomBytes(bytes).toString('base64url')}=` : randomBytes(bytes).toString(encoding);
  return prefix + Array.from({ length: count }, one).join(',');
}
