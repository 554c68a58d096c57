import ssh2, { type AuthHandlerMiddleware, type ParsedKey, type SignCallback, type SigningRequestOptions } from 'ssh2';
import type { UserKey } from './findKeys';

/** sshd ends a connection at the sixth rejected key (MaxAuthTries), and logs it as an attack. */
const KEYS_PER_CONNECTION = 5;

/** The keys of one connection. Each is taken from `waiting` when it is offered. */
export class Offer {
  /** The key that was offered last. */
  last: UserKey | undefined;
  /** The server wants `last`, but it is locked or the agent refused to sign. */
  isUnsigned = false;
  /** The server has accepted a key. If the login fails, it wants more than that. */
  isSigned = false;
  /** False while the server has not asked who logs in. */
  hasBegun = false;
  takesKeys = true;
  #count = 0;

  constructor(
    private readonly username: string,
    private readonly waiting: UserKey[],
  ) {}

  readonly handler: AuthHandlerMiddleware = (methods: readonly string[] | null, _, next) => {
    const { username } = this;
    if (!this.hasBegun) {
      this.hasBegun = true;
      // The answer lists the server's methods, and counts as no attempt.
      next({ type: 'none', username });
      return undefined;
    }
    this.takesKeys = methods?.includes('publickey') ?? true;
    const key = this.waiting[0];
    if (key?.publicKey === undefined || this.#count === KEYS_PER_CONNECTION || !this.takesKeys) {
      return false; // Ends the login. ssh2's types lack it.
    }
    this.#count += 1;
    this.last = this.waiting.shift();
    const agent = new OneKey(key.publicKey, key, (isSigned) => (this[isSigned ? 'isSigned' : 'isUnsigned'] = true));
    next({ type: 'agent', username, agent });
    return undefined;
  };
}

/** ssh2 offers a public key without its private one only as that of an agent. */
class OneKey extends ssh2.BaseAgent<ParsedKey> {
  constructor(
    private readonly publicKey: ParsedKey,
    private readonly key: UserKey,
    private readonly onSign: (isSigned: boolean) => void,
  ) {
    super();
  }

  override getIdentities(callback: (error: Error | undefined, keys?: ParsedKey[]) => void): void {
    callback(undefined, [this.publicKey]);
  }

  override sign(_: ParsedKey, data: Buffer, options: SigningRequestOptions | SignCallback, done?: SignCallback): void {
    const finish: SignCallback = (error, signature) => {
      this.onSign(signature !== undefined);
      done?.(error, signature);
    };
    if ('block' in this.key) finish(new Error('The key is locked.'));
    else this.key.signer.sign(this.publicKey, data, typeof options === 'function' ? {} : options, finish);
  }
}
