import { bootstrapHostKeySecret, missingSecret } from '../../model/secretKeys';
import type { Run } from '../../ports/step';
import { describeKey, readPrivateKey } from './privateKey';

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
