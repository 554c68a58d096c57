import { mkdir, readFile, writeFile } from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';
import type { NodeAccess } from '../../core/nodes/nodeOperations';
import { hasCode, invalidInput } from '../../core/model/errors';
import { SSH_PORT } from '../../core/model/network';

const PLAIN = /^[\w./:@%+=-]+$/;

/** Quotes one word of a command line: double quotes for PowerShell and cmd, single quotes for other shells. */
function quoteWord(word: string, platform: NodeJS.Platform): string {
  if (PLAIN.test(word)) return word;
  return platform === 'win32' ? `"${word}"` : `'${word.replaceAll("'", "'\\''")}'`;
}

export const commandLine = (words: readonly string[], platform = process.platform): string =>
  words.map((word) => quoteWord(word, platform)).join(' ');

/** The computer on which the command will run. */
interface Computer {
  readonly platform: NodeJS.Platform;
  readonly home: string;
}

const thisComputer = (): Computer => ({ platform: process.platform, home: os.homedir() });

/** An ssh command that uses only the cluster's key and its known host keys. */
export function sshCommand({ host, port, user }: NodeAccess, keyFile: string, computer = thisComputer()): string {
  const { platform } = computer;
  const words = [
    'ssh',
    '-i',
    platform === 'win32' ? slashed(keyFile) : keyFile,
    '-o',
    'IdentitiesOnly=yes',
    '-o',
    `UserKnownHostsFile=${knownHosts(keyFile, computer).option}`,
    ...(port === SSH_PORT ? [] : ['-p', String(port)]),
    `${user}@${host}`,
  ];
  return commandLine(words, platform);
}

/** ssh accepts slashes on Windows too; a backslash in an option escapes the next character. */
export const slashed = (file: string): string => file.replaceAll('\\', '/');

/**
 * The file for the known host keys, and how the option names it. ssh reads an option like a line of its configuration, where
 * spaces separate files. Quotes inside of a quoted word mean something else in cmd than in PowerShell, so on Windows the option
 * has none: ssh itself replaces `~`, and if that is not enough, the file is not beside the key.
 */
function knownHosts(keyFile: string, { platform, home }: Computer): { readonly file: string; readonly option: string } {
  const file = `${keyFile}.known_hosts`;
  if (platform !== 'win32') return { file, option: PLAIN.test(file) ? file : `"${file}"` };
  const needsQuotes = (option: string): boolean => /[\s'#]/.test(option);
  if (!needsQuotes(file)) return { file, option: slashed(file) };
  const fromHome = path.win32.relative(home, file);
  const isInHome = !fromHome.startsWith('..') && !path.win32.isAbsolute(fromHome);
  if (isInHome && !needsQuotes(fromHome)) return { file, option: `~/${slashed(fromHome)}` };
  const name = path.win32.basename(file).replaceAll(/[\s'#]/g, '-');
  return { file: path.win32.join(home, '.ssh', name), option: `~/.ssh/${name}` };
}

/** True if the file contains this key, false if there is no file. @throws ClusterError if it contains anything else */
export async function isKeySaved(keyFile: string, { privateKey }: NodeAccess): Promise<boolean> {
  let text: string;
  try {
    text = await readFile(keyFile, 'utf8');
  } catch (error) {
    if (hasCode(error, 'ENOENT')) return false;
    throw error;
  }
  if (text !== privateKey) {
    throw invalidInput(`${keyFile} already exists and contains something else. Choose another file for the SSH key.`);
  }
  return true;
}

/** Readable by the user only: ssh rejects key files with other permissions. */
export async function saveKey(keyFile: string, { privateKey }: NodeAccess): Promise<void> {
  await mkdir(path.dirname(keyFile), { recursive: true, mode: 0o700 });
  await writeFile(keyFile, privateKey, { mode: 0o600, flag: 'wx' });
}

/** Writes one line per host key. Replaces the lines of this address, because a replaced node has new host keys. */
export async function saveHostKeys(keyFile: string, { host, port, hostKeys }: NodeAccess): Promise<void> {
  const { file } = knownHosts(keyFile, thisComputer());
  const address = port === SSH_PORT ? host : `[${host}]:${port}`;
  const before = await readFile(file, 'utf8').catch(() => '');
  const others = before.split('\n').filter((line) => line !== '' && !line.startsWith(`${address} `));
  await mkdir(path.dirname(file), { recursive: true, mode: 0o700 });
  await writeFile(file, `${[...others, ...hostKeys.map((key) => `${address} ${key}`)].join('\n')}\n`, { mode: 0o600 });
}
