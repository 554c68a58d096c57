import pLimit from 'p-limit';
import type { ParsedKey } from 'ssh2';
import * as v from 'valibot';
import type { KeyBlock } from '../../../core/ssh/keys/keyText';
import { keyPassphrasesSecret } from '../../../core/model/cluster/secretKeys';
import type { SecretStore } from '../../../core/ports/host';
import { openKey } from './keyFile';

const storedSchema = v.pipe(v.string(), v.parseJson(), v.record(v.string(), v.string()));

/** The passphrases of the user's key files: in memory, and in SecretStorage for as long as a cluster needs them. */
export class Passphrases {
  readonly #byFile = new Map<string, string>();
  /** Decrypting blocks for up to a second, so it is done once. By key and passphrase. */
  readonly #opened = new Map<string, ParsedKey | undefined>();
  readonly #inTurn = pLimit(1);

  constructor(private readonly secrets: SecretStore) {}

  /** The private key, if it is not encrypted or its passphrase is known. */
  open(file: string, block: KeyBlock): ParsedKey | undefined {
    if (!block.isLocked) return openKey(block);
    const passphrase = this.#byFile.get(file);
    return passphrase === undefined ? undefined : this.unlock(file, block, passphrase);
  }

  /** Undefined if the passphrase is wrong. */
  unlock(file: string, block: KeyBlock, passphrase: string): ParsedKey | undefined {
    const attempt = block.pem + passphrase;
    if (!this.#opened.has(attempt)) this.#opened.set(attempt, openKey(block, passphrase));
    const key = this.#opened.get(attempt);
    if (key === undefined) this.#byFile.delete(file);
    else this.#byFile.set(file, passphrase);
    return key;
  }

  /** Loads what is stored for the cluster, and stores what was entered for these files since. */
  async sync(clusterId: string, files: readonly string[]): Promise<void> {
    await this.#inTurn(async () => {
      const name = keyPassphrasesSecret(clusterId);
      const parsed = v.safeParse(storedSchema, await this.secrets.get(name));
      const stored = new Map(Object.entries(parsed.success ? parsed.output : {}));
      for (const [file, passphrase] of stored) if (!this.#byFile.has(file)) this.#byFile.set(file, passphrase);
      const entered = [...this.#byFile].filter(([file, text]) => files.includes(file) && stored.get(file) !== text);
      if (entered.length > 0)
        await this.secrets.store(name, JSON.stringify(Object.fromEntries([...stored, ...entered])));
    });
  }
}
