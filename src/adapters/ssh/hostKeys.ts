import { createHash } from 'node:crypto';
import type { ServerHostKeyAlgorithm } from 'ssh2';
import { ClusterError } from '../../core/model/errors';
import type { NodeEndpoint } from '../../core/ports/nodeConnection';

/** Returns whether a host key is trusted. Must be synchronous: ssh2 would treat a promise as true. */
export type HostVerifier = (key: Buffer) => boolean;

/**
 * Signature algorithms by type of host key. Only those of the known keys are offered, so that a node with several keys shows
 * a known one. `ssh-rsa` is missing because it uses SHA-1.
 */
const ALGORITHMS: Readonly<Record<string, readonly ServerHostKeyAlgorithm[]>> = {
  'ssh-ed25519': ['ssh-ed25519'],
  'ecdsa-sha2-nistp256': ['ecdsa-sha2-nistp256'],
  'ecdsa-sha2-nistp384': ['ecdsa-sha2-nistp384'],
  'ecdsa-sha2-nistp521': ['ecdsa-sha2-nistp521'],
  'ssh-rsa': ['rsa-sha2-512', 'rsa-sha2-256'],
};

/** The best first. */
export const HOST_KEY_TYPES = Object.keys(ALGORITHMS);

export const algorithmsOf = (types: readonly string[]): ServerHostKeyAlgorithm[] => [
  ...new Set(types.flatMap((type) => ALGORITHMS[type] ?? [])),
];

export interface PinnedKeys {
  readonly algorithms: ServerHostKeyAlgorithm[];
  readonly isTrusted: HostVerifier;
  /** For messages. */
  readonly fingerprints: string;
}

/** @throws ClusterError hostKeyChanged if no usable key is known */
export function pinnedKeys({ name, trustedHostKeys }: NodeEndpoint): PinnedKeys {
  const blobs = trustedHostKeys.flatMap((line) => parseLine(line) ?? []);
  const algorithms = algorithmsOf(blobs.map(({ type }) => type));
  if (algorithms.length === 0) {
    const message = `Can't connect to ${name}: its host key is unknown.`;
    throw new ClusterError(message, { code: 'hostKeyChanged' });
  }
  return {
    algorithms,
    isTrusted: (key) => blobs.some(({ blob }) => blob.equals(key)),
    fingerprints: blobs.map(({ blob }) => fingerprint(blob)).join(', '),
  };
}

/** As OpenSSH shows it: SHA-256 of the key, base64 without padding. */
export function fingerprint(key: Buffer): string {
  return `SHA256:${createHash('sha256').update(key).digest('base64').replace(/=+$/, '')}`;
}

/** Converts a host key from ssh2 to an OpenSSH public key line without comment. */
export function toLine(key: Buffer): string {
  return `${typeOf(key)} ${key.toString('base64')}`;
}

/**
 * ssh2 rejects a key only if the verifier returns `false`. This also rejects it if the verifier throws or returns anything
 * other than `true`.
 */
export function strict(verify: HostVerifier): HostVerifier {
  return (key) => {
    try {
      const answer: unknown = verify(key);
      return answer === true;
    } catch {
      return false;
    }
  };
}

function parseLine(line: string): { type: string; blob: Buffer } | undefined {
  const [, base64] = line.trim().split(/\s+/);
  const blob = Buffer.from(base64 ?? '', 'base64');
  const type = typeOf(blob);
  return type === '' ? undefined : { type, blob };
}

/** Reads the type from the key: four bytes of length, then the name (RFC 4253, 6.6). */
function typeOf(key: Buffer): string {
  const length = key.length >= 4 ? key.readUInt32BE(0) : 0;
  return length > 0 && length <= 64 ? key.subarray(4, 4 + length).toString('latin1') : '';
}
