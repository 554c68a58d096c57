import { createPublicKey, generateKeyPair, type KeyObject } from 'node:crypto';
import { promisify } from 'node:util';
import { withController } from '../apps/withController';
import { ClusterError } from '../../../core/model/errors';
import type { OpenSshReader } from '../../../core/ssh/keys/privateKey';
import { ed25519PublicLine, rsaPublicLine, sshString } from '../../../core/ssh/keys/sshFormat';
import type { Run } from '../../../core/ports/step';
import { pushKeySecret } from '../../../core/model/cluster/secretKeys';

const generate = promisify(generateKeyPair);
const CURVE = 'nistp256';

/** `ecdsa-sha2-nistp256 AAAA…` (RFC 5656, 3.1). */
function ecdsaPublicLine(key: KeyObject): string {
  const { x = '', y = '' } = key.export({ format: 'jwk' });
  const point = Buffer.concat([Buffer.of(4), Buffer.from(x, 'base64url'), Buffer.from(y, 'base64url')]);
  const type = `ecdsa-sha2-${CURVE}`;
  return `${type} ${Buffer.concat([sshString(type), sshString(CURVE), sshString(point)]).toString('base64')}`;
}

/** The OpenSSH line of a key's public part. Undefined if it is of another type, or damaged. */
export function publicLineOf(privateKey: string, readOpenSsh?: OpenSshReader): string | undefined {
  try {
    const pem =
      privateKey.includes('BEGIN OPENSSH') && readOpenSsh !== undefined ? readOpenSsh(privateKey) : privateKey;
    const key = createPublicKey(pem);
    const { asymmetricKeyType: type, asymmetricKeyDetails: details } = key;
    if (type === 'rsa') return rsaPublicLine(key);
    if (type === 'ed25519') return ed25519PublicLine(key);
    return details?.namedCurve === 'prime256v1' ? ecdsaPublicLine(key) : undefined;
  } catch {
    return undefined; // The parser's message may quote the key.
  }
}

/**
 * The key for `git push`, which the controller knows. deis-builder refuses ed25519 keys, and accepts RSA keys with SHA-1 signatures
 * only, which ssh no longer makes.
 */
export async function preparePushKey(run: Run): Promise<string> {
  const stored = await run.secrets.get(pushKeySecret(run.clusterId));
  if (stored !== undefined) {
    try {
      await register(run, stored);
      return stored;
    } catch (error) {
      // The key belongs to another user of the platform: Log In as Administrator has changed the account.
      if (!ClusterError.is(error, 'controllerRefused')) throw error;
    }
  }
  const pair = await generate('ec', { namedCurve: 'P-256' });
  const privateKey = pair.privateKey.export({ type: 'sec1', format: 'pem' }).toString();
  await run.secrets.store(pushKeySecret(run.clusterId), privateKey);
  await register(run, privateKey);
  return privateKey;
}

/** Adds the key to those of the user, unless it is among them. */
async function register(run: Run, privateKey: string): Promise<void> {
  const line = publicLineOf(privateKey) ?? '';
  const blob = line.split(' ')[1] ?? '';
  await withController(run, async (controller) => {
    const keys = await controller.listKeys();
    if (keys.some(({ publicKey }) => publicKey.includes(blob))) return;
    await controller.addKey(`vscode-${blob.slice(-12).replaceAll(/[^a-zA-Z0-9]/g, '')}`, line);
  });
}
