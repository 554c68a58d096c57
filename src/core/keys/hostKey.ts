import { generateKeyPair } from 'node:crypto';
import { promisify } from 'node:util';
import { ed25519PrivateFile, ed25519PublicLine } from './sshFormat';

/** The user data gives this host key to the node, so that the first SSH login can verify it. */
export async function generateHostKey(): Promise<{ privateFile: string; publicLine: string }> {
  const { privateKey } = await promisify(generateKeyPair)('ed25519');
  return { privateFile: ed25519PrivateFile(privateKey), publicLine: ed25519PublicLine(privateKey) };
}
