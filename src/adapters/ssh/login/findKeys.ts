import path from 'node:path';
import ssh2, { type BaseAgent, type ParsedKey } from 'ssh2';
import type { KeyBlock } from '../../../core/ssh/keys/keyText';
import type { SshHop } from '../../../core/model/machines/serverLogin';
import { unlessAborted } from '../../net/abort';
import { DEFAULT_AGENT, DEFAULT_KEYS } from '../config/resolveRoute';
import type { SshUser } from '../config/sshUser';
import { toLine } from '../hostKeys';
import { KeyAgent } from '../keyAgent';
import { readKeyFile } from './keyFile';
import type { Passphrases } from './passphrases';

const WINDOWS_AGENT = '\\\\.\\pipe\\openssh-ssh-agent';
const AGENT_MS = 5_000;
/** Stands where messages name a key's file. */
export const ACCESS_KEY = "this computer's access key";

export interface UsableKey {
  readonly publicKey: ParsedKey;
  readonly signer: Pick<BaseAgent, 'sign'>;
  /** Absent: a key of the agent. */
  readonly file?: string;
}

/** Its passphrase is asked only if the server accepts the key, or if the public key is encrypted too. */
export interface LockedKey {
  readonly publicKey: ParsedKey | undefined;
  readonly block: KeyBlock;
  readonly file: string;
}

export type UserKey = UsableKey | LockedKey;

export const lineOf = ({ publicKey }: UserKey): string | undefined => publicKey && toLine(publicKey.getPublicSSH());

export const usable = (file: string, key: ParsedKey): UsableKey => ({
  file,
  publicKey: key,
  signer: new KeyAgent(key),
});

/** The key that the cluster has issued to this computer. None if there is no text, or if it can't be read. */
export function accessKeyOf(pem = ''): UsableKey[] {
  const key = ssh2.utils.parseKey(pem);
  return key instanceof Error ? [] : [usable(ACCESS_KEY, key)];
}

/** Where the agent of a login listens now. Windows' agent sets no variable. */
export function agentSocket({ agent }: Pick<SshHop, 'agent'>, user: SshUser): string | undefined {
  const socket = agent?.startsWith('$') === true ? user.env[agent.slice(1)] : agent;
  if (socket !== undefined && socket !== '') return socket;
  return agent === DEFAULT_AGENT && user.platform === 'win32' ? WINDOWS_AGENT : undefined;
}

/** The keys to offer, the most likely first, and sentences about those that can't be used. */
export async function findKeys(
  hop: SshHop,
  user: SshUser,
  passphrases: Passphrases,
  accessKey?: string,
): Promise<{ keys: UserKey[]; problems: string[] }> {
  const socket = agentSocket(hop, user);
  const inAgent = socket === undefined ? [] : await askAgent(socket);
  const problems = inAgent === undefined ? [`The SSH agent at ${socket ?? ''} does not answer.`] : [];
  const named: UserKey[] = accessKeyOf(accessKey);
  for (const file of hop.keyFiles) {
    const found = await readKeyFile(file);
    const { publicKey, block } = found ?? {};
    const held = inAgent?.find((key) => publicKey?.getPublicSSH().equals(key.publicKey.getPublicSSH()));
    const opened = block && passphrases.open(file, block);
    if (opened !== undefined) named.push(usable(file, opened));
    else if (held !== undefined) named.push(held);
    else if (block !== undefined) named.push({ file, block, publicKey });
    else if (found?.problem !== undefined) problems.push(found.problem);
    else if (hop.keyFiles.length === 1 || !DEFAULT_KEYS.includes(path.basename(file))) {
      problems.push(`${file} does not exist or is empty.`);
    }
  }
  const isAccepted = (key: UserKey): boolean => hop.acceptedKey !== undefined && lineOf(key) === hop.acceptedKey;
  const others = (inAgent ?? []).filter(
    (key) => (!hop.identitiesOnly || isAccepted(key)) && !named.some((one) => lineOf(one) === lineOf(key)),
  );
  const rank = (key: UserKey): number => {
    if (isAccepted(key)) return 0;
    if (key.publicKey === undefined) return 4;
    return !named.includes(key) ? 3 : 'block' in key ? 2 : 1;
  };
  return { keys: [...named, ...others].sort((a, b) => rank(a) - rank(b)), problems };
}

/** Undefined if the agent does not answer. */
async function askAgent(socket: string): Promise<UsableKey[] | undefined> {
  const signer = ssh2.createAgent(socket);
  const listing = new Promise<unknown[] | undefined>((resolve) => signer.getIdentities((_, keys) => resolve(keys)));
  const keys = await unlessAborted(listing, AbortSignal.timeout(AGENT_MS)).catch(() => undefined);
  // ssh2 gives parsed keys, and leaves out the types that it does not know.
  return keys?.map((key) => ({ publicKey: key as ParsedKey, signer }));
}
