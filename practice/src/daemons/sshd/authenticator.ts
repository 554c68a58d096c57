import type { AuthContext, ParsedKey, PublicKeyAuthContext } from 'ssh2';
import ssh2 from 'ssh2';
import type { Host } from '../../ports';
import type { User } from '../../programs/shell/permissions';
import { acceptsSignature } from './acceptsSignature';
import { recoverWith } from '../../unexpected';

const { parseKey } = ssh2.utils;

/** OpenSSH's own limit (MaxAuthTries). */
const MAX_TRIES = 6;

/** Public key only. Who may log in follows from the files: CoreOS has keys of core alone, Debian's cloud-init gives root some too. */
export class Authenticator {
  #tries = 0;
  #user: User = 'core';

  constructor(
    private readonly host: Host,
    private readonly onTooMany: () => void,
  ) {}

  /** Who has logged in. */
  get user(): User {
    return this.#user;
  }

  decide(context: AuthContext): void {
    if (context.method !== 'publickey') {
      this.#reject(context, context.method !== 'none');
      return;
    }
    this.#decideKey(context).catch(recoverWith(() => this.#reject(context, true)));
  }

  async #decideKey(context: PublicKeyAuthContext): Promise<void> {
    const user = userNamed(context.username);
    const key = user === undefined ? undefined : await this.#authorized(user, context.key.data);
    const algorithm = algorithmOf(context);
    if (user === undefined || key === undefined || !acceptsSignature(this.host, algorithm)) {
      this.#reject(context, true);
      return;
    }
    // Who asks hears of the very algorithm asked for (RFC 4252, section 7): Go of today takes no other answer. ssh2 would name the key's type.
    context.key.algo = algorithm;
    const { signature, blob, hashAlgo } = context;
    // Without a signature the client only asks whether this key would do.
    if (signature === undefined || (blob !== undefined && key.verify(blob, signature, hashAlgo))) {
      this.#user = user;
      context.accept();
    } else {
      this.#reject(context, true);
    }
  }

  #reject(context: AuthContext, counts: boolean): void {
    this.#tries += counts ? 1 : 0;
    if (this.#tries >= MAX_TRIES) {
      this.onTooMany();
      return;
    }
    context.reject(['publickey']);
  }

  async #authorized(user: User, blob: Buffer): Promise<ParsedKey | undefined> {
    for (const line of await this.#lines(user)) {
      const match = /(?:^|\s)((?:ssh|ecdsa|sk)-\S+)\s+([A-Za-z0-9+/=]+)/.exec(line);
      if (match?.[2] !== undefined && Buffer.from(match[2], 'base64').equals(blob)) {
        const key = parseKey(`${match[1] ?? ''} ${match[2]}`);
        return key instanceof Error ? undefined : key;
      }
    }
    return undefined;
  }

  /** `authorized_keys`, or on later CoreOS the files that update-ssh-keys joins into it. */
  async #lines(user: User): Promise<string[]> {
    const { files } = this.host;
    const folder = user === 'root' ? '/root/.ssh' : '/home/core/.ssh';
    const names = (await files.exists(`${folder}/authorized_keys.d`))
      ? await files.readdir(`${folder}/authorized_keys.d`)
      : [];
    const paths = [`${folder}/authorized_keys`, ...names.map((name) => `${folder}/authorized_keys.d/${name}`)];
    const texts: string[] = [];
    for (const path of paths) {
      if (await files.exists(path)) {
        texts.push(await files.readFile(path));
      }
    }
    return texts
      .join('\n')
      .split('\n')
      .filter((line) => line.trim() !== '' && !line.startsWith('#'));
  }
}

const userNamed = (name: string): User | undefined => (name === 'core' || name === 'root' ? name : undefined);

/** `rsa-sha2-256` is a way to sign with a key of type ssh-rsa, and ssh2 keeps the two apart. */
function algorithmOf({ key, hashAlgo }: PublicKeyAuthContext): string {
  return key.algo === 'ssh-rsa' && hashAlgo !== undefined ? `rsa-sha2-${hashAlgo.replace('sha', '')}` : key.algo;
}
