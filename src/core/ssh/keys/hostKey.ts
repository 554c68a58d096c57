import { generateKeyPair } from 'node:crypto';
import { promisify } from 'node:util';
import { ed25519PrivateFile, ed25519PublicLine } from './sshFormat';

/** Exists once the node has generated its own host key. User data that is applied at each boot must then leave the key alone. */
export const OWN_HOST_KEYS_MARKER = '/etc/ssh/deis-own-host-keys';

/** The user data gives this host key to the node, so that the first SSH login can verify it. */
export async function generateHostKey(): Promise<{ privateFile: string; publicLine: string }> {
  const { privateKey } = await promisify(generateKeyPair)('ed25519');
  return { privateFile: ed25519PrivateFile(privateKey), publicLine: ed25519PublicLine(privateKey) };
}
