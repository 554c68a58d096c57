import { generateKeyPair } from 'node:crypto';
import { promisify } from 'node:util';
import { bootstrapHostKeySecret, missingSecret } from '../../model/cluster/secretKeys';
import type { Run } from '../../ports/step';
import { describeKey, readPrivateKey } from './privateKey';
import { ed25519PrivateFile, ed25519PublicLine } from './sshFormat';

/** The keys that the user data gives to a node. */
export interface FirstLogin {
  /** Generated before the node is created, so that the first login can verify it. */
  readonly bootstrapHostKey: { readonly privateFile: string; readonly publicLine: string };
  /** An OpenSSH line: the public key that may log in as `core`. */
  readonly publicKey: string;
  /** The keys of the other computers, so that one of them can finish a node change. */
  readonly otherKeys?: readonly string[];
}

export const readFirstLogin = async (run: Run): Promise<FirstLogin> => ({
  bootstrapHostKey: {
    privateFile: await readBootstrapSecret(run, bootstrapHostKeySecret),
    publicLine: run.journal.data.bootstrapHostKey ?? throwMissing(run),
  },
  publicKey: describeKey(await readPrivateKey(run)).publicLine,
  otherKeys: (run.journal.data.accessKeys ?? []).flatMap(({ line, isOwn }) => (isOwn ? [] : line)),
});

export const readBootstrapSecret = async (run: Run, keyOf: (clusterId: string) => string): Promise<string> =>
  (await run.secrets.get(keyOf(run.clusterId))) ?? throwMissing(run);

function throwMissing({ journal }: Run): never {
  throw missingSecret('A bootstrap secret', journal.data);
}

/** Exists once the node has generated its own host key. User data that is applied at each boot must then leave the key alone. */
export const OWN_HOST_KEYS_MARKER = '/etc/ssh/deis-own-host-keys';

/** The user data gives this host key to the node, so that the first SSH login can verify it. */
export async function generateHostKey(): Promise<{ privateFile: string; publicLine: string }> {
  const { privateKey } = await promisify(generateKeyPair)('ed25519');
  return { privateFile: ed25519PrivateFile(privateKey), publicLine: ed25519PublicLine(privateKey) };
}
