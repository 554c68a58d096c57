import { createPrivateKey, createPublicKey, generateKeyPair, type KeyObject } from 'node:crypto';
import { promisify } from 'node:util';
import { ClusterError } from '../../model/errors';
import { missingSecret, privateKeySecret } from '../../model/cluster/secretKeys';
import type { OwnKey } from '../../model/cluster/requests';
import type { Run } from '../../ports/step';
import { explainNoKey, findKeyBlock, type KeyBlock } from './keyText';
import { fingerprintOf, rsaPublicLine } from './sshFormat';

const generate = promisify(generateKeyPair);

/**
 * 2048 bits work with the SSH programs of 2016, and take a fraction of a second to
 * generate; 4096 bits take several seconds.
 */
const MODULUS_BITS = 2_048;

/** The only format that every platform reads, also with paramiko of 2016: RSA, PKCS#1, no passphrase. */
const toPem = (key: KeyObject): string => key.export({ type: 'pkcs1', format: 'pem' }).toString();

export async function generatePrivateKey(): Promise<string> {
  const { privateKey } = await generate('rsa', { modulusLength: MODULUS_BITS });
  return toPem(privateKey);
}

/** Converts OpenSSH's own format, which node:crypto does not support, to PEM. Throws when the passphrase is wrong. */
export type OpenSshReader = (text: string, passphrase?: string) => string;

/** The user's key as an unencrypted PKCS#1 PEM. @throws ClusterError keyUnusable */
export function convertPrivateKey({ privateKey, passphrase }: OwnKey, readOpenSsh?: OpenSshReader): string {
  const block = readBlock(privateKey);
  if (block.isLocked && passphrase === undefined) {
    throw unusable('The key is encrypted. Enter its passphrase.');
  }
  const key = open(block, block.isLocked ? passphrase : undefined, readOpenSsh);
  if (key.asymmetricKeyType !== 'rsa') {
    throw wrongType(key.asymmetricKeyType ?? 'unknown');
  }
  return toPem(key);
}

/** `locked`: the key is encrypted and can't be checked without its passphrase. @throws ClusterError keyUnusable */
export function checkPrivateKey(own: OwnKey, readOpenSsh?: OpenSshReader): 'usable' | 'locked' {
  if (own.passphrase === undefined && readBlock(own.privateKey).isLocked) return 'locked';
  convertPrivateKey(own, readOpenSsh);
  return 'usable';
}

/** @throws ClusterError keyUnusable when the text is visibly not an RSA key */
function readBlock(text: string): KeyBlock {
  const block = findKeyBlock(text);
  if (block === undefined) throw unusable(explainNoKey(text));
  if (block.type !== undefined && !/^(?:ssh-)?rsa$/.test(block.type)) throw wrongType(block.type);
  if (block.cipher?.startsWith('chacha20') === true) {
    throw unusable(
      'The key is encrypted with chacha20, which is not supported. Encrypt it with AES: ssh-keygen -p -Z aes256-ctr -f KEY',
    );
  }
  return block;
}

function open(
  { pem, isOpenSsh, isLocked }: KeyBlock,
  passphrase: string | undefined,
  readOpenSsh?: OpenSshReader,
): KeyObject {
  try {
    const readable = isOpenSsh && readOpenSsh !== undefined ? readOpenSsh(pem, passphrase) : pem;
    return createPrivateKey({ key: readable, ...(passphrase === undefined ? {} : { passphrase }) });
  } catch {
    // The parser's message may quote the key, so it is dropped.
    throw unusable(
      isLocked
        ? 'Wrong passphrase. Enter it again.'
        : "The key is damaged and can't be read. Copy the whole file again.",
    );
  }
}

const unusable = (message: string): ClusterError => new ClusterError(message, { code: 'keyUnusable' });

/** Shortens the type for the message: `ssh-ed25519` to `ed25519`, `ecdsa-sha2-nistp256` and `ec` to `ECDSA`. */
function wrongType(type: string): ClusterError {
  const name = type.replace(/^(?:sk-)?ssh-|@.*$/g, '').replace(/^(?:sk-)?ecdsa.*$|^ec$/, 'ECDSA');
  return unusable(
    `This is a key of type ${name}. Deis supports RSA keys only. Let the extension create one, or run: ssh-keygen -t rsa`,
  );
}

/** The public key of a private PEM and its fingerprint, in the formats of DigitalOcean's API. */
export function describeKey(pem: string): { publicLine: string; fingerprint: string } {
  const publicLine = rsaPublicLine(createPublicKey(createPrivateKey(pem)));
  return { publicLine, fingerprint: fingerprintOf(publicLine) };
}

/** @throws ClusterError secretMissing */
export async function readPrivateKey(run: Pick<Run, 'clusterId' | 'secrets' | 'journal'>): Promise<string> {
  const pem = await run.secrets.get(privateKeySecret(run.clusterId));
  if (pem === undefined) throw missingSecret('The SSH key', run.journal.data);
  return pem;
}
