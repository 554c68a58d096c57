import type { ServerHostKeyAlgorithm } from 'ssh2';
import { ClusterError, invalidInput } from '../../../core/model/errors';
import { describeHop, type SshHop } from '../../../core/model/machines/serverLogin';
import type { LoginAnswers } from '../../../core/ports/servers';
import type { KnownHost, KnownKey } from '../config/knownHosts';
import { algorithmsOf, fingerprint, HOST_KEY_TYPES, toLine, type PinnedKeys } from '../hostKeys';

const typeOf = (line: string): string => line.split(' ')[0] ?? '';
const fingerprintOf = ({ key }: KnownKey): string => fingerprint(Buffer.from(key.split(' ')[1] ?? '', 'base64'));

/** Decides on the host key of a first login: by `known_hosts`, by a given fingerprint, or by asking. */
export class FirstTrust {
  /** Once a key has passed, further connections of this login accept no other. */
  #trusted: Buffer | undefined;
  #shown: Buffer | undefined;
  /** Keys of this host that have none of the given fingerprints. */
  readonly #unknown: Buffer[] = [];

  constructor(
    private readonly hop: SshHop,
    private readonly known: KnownHost,
    private readonly answers: LoginAnswers,
    private readonly isJumpHost: boolean,
  ) {}

  /** Runs `connect` until the host key is trusted. No connection waits while the user compares fingerprints. */
  async verify<T>(connect: (pinned: PinnedKeys) => Promise<T>): Promise<T> {
    for (;;) {
      try {
        return await connect({ algorithms: this.#algorithms(), isTrusted: this.#isTrusted, fingerprints: '' });
      } catch (error) {
        const shown = this.#shown;
        this.#shown = undefined;
        if (ClusterError.is(error, 'hostKeyChanged') && shown !== undefined) await this.#decide(shown);
        else if (ClusterError.is(error, 'sshUnreachable') && this.#unknown.length > 0 && this.#trusted === undefined) {
          throw this.#unknownKey(); // It has no key of another type.
        } else throw error;
      }
    }
  }

  readonly #isTrusted = (key: Buffer): boolean => {
    this.#shown = key;
    const { keys, usualPortKeys, revoked } = this.known;
    const isIn = (list: readonly KnownKey[]): boolean => list.some((known) => known.key === toLine(key));
    const isGiven = keys.length === 0 && this.answers.fingerprints?.includes(fingerprint(key)) === true;
    if (!isIn(revoked) && (isIn(keys) || isIn(usualPortKeys) || isGiven)) this.#trusted ??= key;
    return this.#trusted?.equals(key) === true;
  };

  /** Known types come first, so that a host with several keys shows a known one. */
  #algorithms(): ServerHostKeyAlgorithm[] {
    if (this.#trusted !== undefined) return algorithmsOf([typeOf(toLine(this.#trusted))]);
    const known = [...this.known.keys, ...this.known.usualPortKeys].map(({ key }) => typeOf(key));
    const seen = this.#unknown.map((key) => typeOf(toLine(key)));
    const types = [...HOST_KEY_TYPES.filter((type) => known.includes(type)), ...HOST_KEY_TYPES];
    return algorithmsOf(types.filter((type) => !seen.includes(type)));
  }

  /** Resolves if another connection is worth a try. */
  async #decide(key: Buffer): Promise<void> {
    const { hop, known, answers, isJumpHost } = this;
    const subject = `The host key of ${this.#name()}`;
    const revoked = known.revoked.find((entry) => entry.key === toLine(key));
    if (revoked !== undefined) {
      throw refused(`${subject} is revoked in ${revoked.file}, line ${revoked.line}. Give the server a new host key.`);
    }
    const [entry] = [...known.keys.filter((one) => typeOf(one.key) === typeOf(toLine(key))), ...known.keys];
    if (entry !== undefined) {
      throw refused(
        `${subject} has changed: it is ${fingerprint(key)}, but ${entry.file}, line ${entry.line} has ${fingerprintOf(entry)}. ` +
          `It may be another machine. If you reinstalled it, remove the old key: ssh-keygen -f "${entry.file}" -R "${known.name}"`,
      );
    }
    if (this.#trusted !== undefined)
      throw refused(`${subject} has changed during the login. It may be another machine.`);
    if (answers.confirmHostKey !== undefined) {
      const place = describeHop(hop);
      const type = typeOf(toLine(key));
      const { hasAuthority } = known;
      await answers.confirmHostKey({ place, isJumpHost, type, fingerprint: fingerprint(key), hasAuthority });
      this.#trusted = key;
      return;
    }
    // A given fingerprint may be that of another type of key.
    this.#unknown.push(key);
    if ((answers.fingerprints ?? []).length === 0 || this.#algorithms().length === 0) throw this.#unknownKey();
  }

  #unknownKey(): ClusterError {
    const shown = this.#unknown.map(fingerprint).join(', ');
    const authority = this.known.hasAuthority ? ' Host certificates (@cert-authority) are not supported.' : '';
    return invalidInput(
      `The host key of ${this.#name()} is not in known_hosts or in "fingerprints": ${shown}.${authority} ` +
        'Compare it with the key on the server, then add it to "fingerprints".',
    );
  }

  #name(): string {
    return `${this.isJumpHost ? 'the jump host ' : ''}${describeHop(this.hop)}`;
  }
}

const refused = (message: string): ClusterError => new ClusterError(message, { code: 'hostKeyChanged' });
