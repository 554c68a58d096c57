import { readFile, stat } from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';
import { hasCode, invalidInput } from '../../../core/model/errors';
import { decodeText } from '../../../core/parse/text';
import { nodeCode } from '../../net/dialer';

/** The user of this computer, as ssh sees them. */
export interface SshUser {
  readonly home: string;
  readonly name: string;
  readonly env: NodeJS.ProcessEnv;
  readonly platform: NodeJS.Platform;
  /** Has `ssh_known_hosts`. */
  readonly systemFolder: string;
}

export function currentUser(): SshUser {
  const { env, platform } = process;
  const systemFolder = platform === 'win32' ? path.join(env['ProgramData'] ?? 'C:\\ProgramData', 'ssh') : '/etc/ssh';
  return { home: os.homedir(), name: userName(), env, platform, systemFolder };
}

function userName(): string {
  try {
    return os.userInfo().username;
  } catch {
    return process.env['USER'] ?? ''; // A container may run as a user without a name.
  }
}

/** The lines of a file. None if it is missing or no regular file, such as /dev/null. @throws ClusterError invalidInput */
export async function readLines(file: string, maxMb: number): Promise<string[]> {
  let bytes: Buffer | undefined;
  try {
    const found = await stat(file);
    if (!found.isFile()) return [];
    if (found.size <= maxMb * 1024 * 1024) bytes = await readFile(file);
  } catch (error) {
    if (hasCode(error, 'ENOENT', 'ENOTDIR')) return [];
    throw invalidInput(`Can't read ${file} (${nodeCode(error)}). Check its permissions.`);
  }
  if (bytes === undefined) throw invalidInput(`${file} is larger than ${maxMb} MB. Remove what you don't need.`);
  return decodeText(bytes).split(/\r\n|\r|\n/);
}

/** Replaces `%h` and its like. @throws ClusterError invalidInput */
export const expandTokens = (text: string, tokens: Readonly<Record<string, string>>, where: string): string =>
  text.replaceAll(/%(.?)/g, (token, letter: string) => {
    const value = letter === '%' ? '%' : tokens[letter];
    if (value === undefined) throw invalidInput(`${where}: ${token} is not supported here. Write its value instead.`);
    return value;
  });

/** Also replaces `~` and `${NAME}`. @throws ClusterError invalidInput */
export function expandPath(
  text: string,
  user: SshUser,
  tokens: Readonly<Record<string, string>>,
  where: string,
): string {
  const expanded = expandTokens(text, { d: user.home, u: user.name, ...tokens }, where);
  const [tilde = '', owner] = /^~([^/\\]*)/.exec(text) ?? [];
  const home = owner === '' || owner === user.name ? user.home : tilde;
  return `${home}${expanded.slice(tilde.length)}`.replaceAll(/\$\{(\w+)\}/g, (_, name: string) => {
    const value = user.env[name];
    if (value === undefined) throw invalidInput(`${where}: the variable ${name} is not set in VS Code.`);
    return value;
  });
}
