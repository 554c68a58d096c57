import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import type { GitPush } from '../../core/ports/programs';

/** The name of the server in git's address and in ssh's configuration. */
export const HOST_ALIAS = 'deis-builder';
const CONNECT_SECONDS = 20;

/**
 * Writes the key, the known host keys and a configuration that uses nothing else: neither the user's own keys nor
 * `~/.ssh/config`. Returns the environment for git.
 */
export async function writeSshFiles(
  folder: string,
  { host, port, hostKeys, privateKey }: GitPush,
): Promise<Record<string, string>> {
  const file = (name: string): string => path.join(folder, name);
  const config = [
    `Host ${HOST_ALIAS}`,
    `  HostName ${host}`,
    `  Port ${port}`,
    '  User git',
    `  HostKeyAlias ${HOST_ALIAS}`,
    `  IdentityFile ${quoted(file('key'))}`,
    '  IdentitiesOnly yes',
    '  IdentityAgent none',
    `  UserKnownHostsFile ${quoted(file('known_hosts'))}`,
    `  GlobalKnownHostsFile ${quoted(file('known_hosts'))}`,
    '  StrictHostKeyChecking yes',
    '  BatchMode yes',
    '  LogLevel ERROR',
    `  ConnectTimeout ${CONNECT_SECONDS}`,
    '  ServerAliveInterval 15',
    '  ServerAliveCountMax 4',
  ];
  const write = (name: string, text: string): Promise<void> => writeFile(file(name), text, { mode: 0o600, flag: 'wx' });
  await write('key', privateKey);
  await write('known_hosts', hostKeys.map((key) => `${HOST_ALIAS} ${key}\n`).join(''));
  await write('config', `${config.join('\n')}\n`);
  return {
    // git passes this line to a shell, which reads the path from the variable.
    GIT_SSH_COMMAND: 'ssh -F "$DEIS_SSH_CONFIG"',
    GIT_SSH_VARIANT: 'ssh',
    GIT_ALLOW_PROTOCOL: 'ssh',
    DEIS_SSH_CONFIG: slashed(file('config')),
  };
}

/** ssh accepts slashes on Windows too; a backslash escapes the next character. */
const slashed = (file: string): string => (process.platform === 'win32' ? file.replaceAll('\\', '/') : file);
/** ssh replaces `%h` and its like in file names. */
const quoted = (file: string): string => `"${slashed(file).replaceAll('%', '%%')}"`;
