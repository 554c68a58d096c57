import { createHmac } from 'node:crypto';
import ssh2 from 'ssh2';
import { invalidInput } from '../../../core/model/errors';
import { SSH_PORT } from '../../../core/model/network';
import { HOST_KEY_TYPES } from '../hostKeys';
import { matchesList } from './patterns';
import { readLines } from './sshUser';

const MAX_MIB = 16;

/** Under which name a host key is looked up, and where. */
export interface HostKeyPlace {
  readonly host: string;
  readonly port: number;
  readonly files: readonly string[];
}

export interface KnownKey {
  /** `ssh-ed25519 AAAA…`. */
  readonly key: string;
  readonly file: string;
  readonly line: number;
}

export interface KnownHost {
  /** As `known_hosts` has it: `example.com`, `[example.com]:2200`. */
  readonly name: string;
  /** If there are any, every other key is a changed one. */
  readonly keys: readonly KnownKey[];
  /** Of the same host at port 22. ssh accepts these for another port too, but does not insist on them. */
  readonly usualPortKeys: readonly KnownKey[];
  readonly revoked: readonly KnownKey[];
  readonly hasAuthority: boolean;
}

/** What `ssh-keygen -F` finds. @throws ClusterError invalidInput */
export async function findKnownHost({ host, port, files }: HostKeyPlace): Promise<KnownHost> {
  const name = port === SSH_PORT ? host : `[${host}]:${port}`;
  const entries: Entry[] = [];
  for (const file of files) {
    const lines = await readLines(file, MAX_MIB);
    entries.push(...lines.flatMap((text, index) => parseEntry(text, file, index + 1, [name, host]) ?? []));
  }
  const having = (marker: string, wanted: string): Entry[] =>
    entries.filter((entry) => entry.marker === marker && entry.names.includes(wanted));
  const keys = having('', name).filter(isReadable);
  // Without this, a damaged line would turn a changed key into an unknown one.
  const damaged = having('', name).find(({ key }) => HOST_KEY_TYPES.some((type) => key.startsWith(type)));
  if (keys.length === 0 && damaged !== undefined) {
    throw invalidInput(
      `${damaged.file}, line ${damaged.line}: the key of ${name} is damaged. Correct or remove the line.`,
    );
  }
  return {
    name,
    keys,
    usualPortKeys: keys.length > 0 ? [] : having('', host).filter(isReadable),
    revoked: entries.filter(({ marker }) => marker === '@revoked'),
    hasAuthority: having('@cert-authority', name).length > 0,
  };
}

interface Entry extends KnownKey {
  readonly marker: string;
  /** Those of the wanted names that the line is for. */
  readonly names: readonly string[];
}

function parseEntry(text: string, file: string, line: number, wanted: readonly string[]): Entry | undefined {
  const words = text.replaceAll('\u200b', '').replaceAll('\u001a', '').trim().split(/\s+/);
  const marker = words[0]?.startsWith('@') === true ? (words.shift() ?? '') : '';
  const [hosts = '', type = '', base64 = ''] = words;
  if (hosts.startsWith('#')) return undefined;
  const names = wanted.filter((name) => isFor(hosts, name));
  const key = `${type} ${Buffer.from(base64, 'base64').toString('base64')}`;
  return names.length === 0 ? undefined : { marker, names, key, file, line };
}

function isFor(hosts: string, name: string): boolean {
  if (!hosts.startsWith('|1|')) return matchesList(name, hosts.toLowerCase().split(','));
  const [, , salt = '', hash] = hosts.split('|');
  return createHmac('sha1', Buffer.from(salt, 'base64')).update(name).digest('base64') === hash;
}

const isReadable = ({ key }: KnownKey): boolean =>
  HOST_KEY_TYPES.includes(key.split(' ')[0] ?? '') && !(ssh2.utils.parseKey(key) instanceof Error);
