import { ClusterError } from '../../../core/model/errors';
import { describeHop, type SshHop } from '../../../core/model/machines/serverLogin';
import type { LoginAnswers } from '../../../core/ports/servers';
import type { SshUser } from '../config/sshUser';
import type { Transport } from '../transport';
import { ACCESS_KEY, findKeys, lineOf, usable, type LockedKey, type UserKey } from './findKeys';
import { Offer } from './offer';
import type { Passphrases } from './passphrases';

/** Limits a first login that tries many keys, because sshd and fail2ban block an address that keeps failing. */
const MAX_REJECTIONS = 4;
const MAX_PASSPHRASES = 3;
/** Nodes are polled, so a key that never worked is left out for as long as fail2ban counts failures. */
const REJECTED_MS = 10 * 60_000;
/** A new server rejects the access key until its agent runs. This keeps the failures below fail2ban's five. */
const ACCESS_KEY_REJECTED_MS = REJECTED_MS / 3;

export interface KeyLogin {
  readonly hop: SshHop;
  readonly user: SshUser;
  readonly passphrases: Passphrases;
  /** PEM. */
  readonly accessKey?: string | undefined;
  /** Absent: a later login, which asks nothing and connects once. */
  readonly answers?: LoginAnswers;
  /** When a host last rejected a key. Only logins after the first one use this. */
  readonly rejectedAt?: Map<string, number>;
  /** Connects, verifies the host key and offers keys. */
  open(offer: Offer): Promise<Transport>;
}

/** Tries the user's keys until one is accepted. No connection waits while a passphrase is typed. */
export async function logInWithKeys(login: KeyLogin): Promise<{ transport: Transport; key: string | undefined }> {
  const { hop, answers, rejectedAt } = login;
  const { keys: all, problems } = await findKeys(hop, login.user, login.passphrases, login.accessKey);
  const nameOf = (key: UserKey): string => `${describeHop(hop)} ${lineOf(key) ?? ''}`;
  const isResting = (key: UserKey): boolean =>
    performance.now() - (rejectedAt?.get(nameOf(key)) ?? -Infinity) <
    (key.file === ACCESS_KEY ? ACCESS_KEY_REJECTED_MS : REJECTED_MS);
  const rejected = all.filter((key) => lineOf(key) !== hop.acceptedKey && isResting(key));
  const keys = all.filter((key) => !rejected.includes(key));
  const unlockOrSkip = async (key: LockedKey): Promise<void> => {
    const unlocked = await unlock(key, login);
    if (unlocked !== undefined) keys.unshift(unlocked);
    else problems.push(`${key.file} needs its passphrase: add it to your SSH agent with ssh-add.`);
  };
  const allowed = answers === undefined ? 1 : MAX_REJECTIONS;
  for (let rejections = 0, next = keys[0]; next !== undefined && rejections < allowed; next = keys[0]) {
    if ('block' in next && (next.publicKey === undefined || answers === undefined)) {
      keys.shift();
      await unlockOrSkip(next);
      continue;
    }
    const before = [...keys];
    const offer = new Offer(hop.user, keys);
    try {
      const transport = await login.open(offer);
      return { transport, key: offer.last && lineOf(offer.last) };
    } catch (error) {
      // The server has begun to block this computer.
      if (ClusterError.is(error, 'sshUnreachable') && rejections > 0) break;
      // Before the login has begun, it is a jump host that failed.
      if (!ClusterError.is(error, 'sshAuthFailed') || !offer.hasBegun) throw error;
    }
    if (!offer.takesKeys || (offer.isSigned && !offer.isUnsigned)) throw needsMoreThanKey(hop, offer);
    const unsigned = offer.isUnsigned ? offer.last : undefined;
    for (const key of before.filter((one) => !keys.includes(one) && one !== unsigned)) {
      rejected.push(key);
      rejectedAt?.set(nameOf(key), performance.now());
    }
    if (unsigned !== undefined && 'block' in unsigned) await unlockOrSkip(unsigned);
    else rejections += 1;
    if (unsigned !== undefined && !('block' in unsigned)) problems.push('Your SSH agent refused to sign.');
  }
  throw noKey(hop, rejected, problems, keys.length);
}

async function unlock({ file, block }: LockedKey, { answers, passphrases }: KeyLogin): Promise<UserKey | undefined> {
  for (let attempt = 1; attempt <= MAX_PASSPHRASES; attempt += 1) {
    const passphrase = await answers?.askPassphrase?.(file, attempt);
    if (passphrase === undefined && attempt === 1) return undefined;
    if (passphrase === undefined) break;
    const key = passphrases.unlock(file, block, passphrase);
    if (key !== undefined) return usable(file, key);
  }
  throw new ClusterError(`Wrong passphrase for ${file}.`, { code: 'wrongPassphrase' });
}

function noKey(hop: SshHop, rejected: readonly UserKey[], problems: readonly string[], untried: number): ClusterError {
  const ofAgent = rejected.filter(({ file }) => file === undefined).length;
  const names = rejected.flatMap(({ file }) => file ?? []);
  if (ofAgent > 0) names.push(`${ofAgent} ${ofAgent === 1 ? 'key' : 'keys'} of your SSH agent`);
  const cause = names.length === 0 ? 'there is no usable key' : `it rejected ${names.join(', ')}`;
  const advice =
    hop.acceptedKey !== undefined
      ? 'Restore the key of the first login, or add a key that the server accepts to your SSH agent.'
      : untried > 0
        ? `${untried} more keys were not tried: specify the right one with IdentityFile in ~/.ssh/config.`
        : 'Check the user name, and add your key to the server with ssh-copy-id.';
  const sentences = [`SSH login as ${describeHop(hop)} failed: ${cause}.`, ...problems, advice];
  if (names.includes(ACCESS_KEY)) sentences.push('If the access key was revoked, run Import Access with a new file.');
  return new ClusterError(sentences.join(' '), { code: 'sshAuthFailed' });
}

function needsMoreThanKey(hop: SshHop, { takesKeys }: Offer): ClusterError {
  const cause = takesKeys ? 'requires more than the key, such as a password or a code' : 'does not accept keys';
  const message = `SSH login as ${describeHop(hop)} failed: it ${cause}. Configure the server to allow login with a key alone.`;
  return new ClusterError(message, { code: 'sshAuthFailed' });
}
