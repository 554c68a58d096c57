import { execFile } from 'node:child_process';
import { appendFile, mkdir, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';
import { generateHostKey } from '../../core/keys/hostKey';
import { MAX_KEY_TEXT, parsePublicKey, type PublicKey } from '../../core/model/publicKey';
import { hasCode, invalidInput, messageOf } from '../../core/model/errors';
import { decodeText } from '../../core/parse/decodeText';
import type { OwnKey, UserSsh } from '../../core/ports/userTools';

/** The files that ssh tries by itself, the best first. */
const USUAL = ['id_ed25519', 'id_ecdsa', 'id_rsa', 'id_ed25519_sk', 'id_ecdsa_sk'].map((name) => `${name}.pub`);
const AGENT_MS = 5_000;

const inSshFolder = (name = ''): string => path.join(os.homedir(), '.ssh', name);
const makeSshFolder = (): Promise<unknown> => mkdir(inSshFolder(), { recursive: true, mode: 0o700 });

export const userSsh: UserSsh = { listKeys, readKeyFile, createKey, addKnownHosts };

async function readKeyFile(file: string): Promise<PublicKey> {
  try {
    const found = await stat(file);
    if (!found.isFile() || found.size > 2 * MAX_KEY_TEXT) throw new Error('This is not a key. Choose a .pub file.');
    return parsePublicKey(decodeText(await readFile(file)));
  } catch (error) {
    throw invalidInput(`${file}: ${hasCode(error, 'ENOENT') ? 'There is no such file.' : messageOf(error)}`);
  }
}

/** None if there is no agent. Windows looks for a program in the working directory first, so that is not the user's project. */
const listAgentLines = (signal: AbortSignal): Promise<string[]> =>
  new Promise((resolve) => {
    const options = { cwd: path.dirname(process.execPath), timeout: AGENT_MS, signal, windowsHide: true };
    execFile('ssh-add', ['-L'], options, (error, stdout) => resolve(error === null ? stdout.split('\n') : []));
  });

async function listKeys(signal: AbortSignal): Promise<OwnKey[]> {
  const [all, lines] = await Promise.all([readdir(inSshFolder()).catch((): string[] => []), listAgentLines(signal)]);
  signal.throwIfAborted();
  // Certificates, damaged files and keys that the cluster would refuse are left out.
  const inAgent = lines.flatMap((line) => {
    try {
      return parsePublicKey(line);
    } catch {
      return [];
    }
  });
  const names = [...USUAL, ...all.filter((name) => name.endsWith('.pub') && !USUAL.includes(name)).sort()];
  const keys: OwnKey[] = [];
  for (const name of names) {
    const key = await readKeyFile(inSshFolder(name)).catch(() => undefined);
    if (key === undefined) continue;
    const isUsual = USUAL.includes(name) && all.includes(path.basename(name, '.pub'));
    keys.push({ ...key, file: inSshFolder(name), isOffered: isUsual || inAgent.some(({ line }) => line === key.line) });
  }
  return [...keys, ...inAgent.map((key) => ({ ...key, isOffered: true }))]
    .filter((key, index, found) => found.findIndex(({ line }) => line === key.line) === index)
    .sort((a, b) => Number(b.isOffered) - Number(a.isOffered));
}

async function createKey(): Promise<OwnKey> {
  const file = inSshFolder('id_ed25519');
  const { privateFile, publicLine } = await generateHostKey();
  const text = `${publicLine} ${os.userInfo().username}@${os.hostname()}\n`;
  try {
    await makeSshFolder();
    await writeFile(file, privateFile, { mode: 0o600, flag: 'wx' });
    await writeFile(`${file}.pub`, text, { flag: 'wx' }).catch(async (error: unknown) => {
      await rm(file);
      throw error;
    });
  } catch (error) {
    throw invalidInput(
      hasCode(error, 'EEXIST')
        ? `${file} or its .pub file exists, and stays as it is. To get its public key, run: ssh-keygen -y -f ${file}`
        : `Can't write ${file}: ${messageOf(error)}`,
    );
  }
  return { ...parsePublicKey(text), file: `${file}.pub`, isOffered: true };
}

/** ssh accepts a host if any of its lines fits, so those of an earlier cluster at the same address may stay. */
async function addKnownHosts(lines: readonly string[]): Promise<void> {
  const file = inSshFolder('known_hosts');
  try {
    await makeSshFolder();
    const text = await readFile(file, { encoding: 'utf8', flag: 'a+' });
    const present = new Set(text.split(/\r?\n/));
    const missing = lines.filter((line) => !present.has(line));
    if (missing.length > 0)
      await appendFile(file, `${/[^\n]$/.test(text.slice(-1)) ? '\n' : ''}${missing.join('\n')}\n`);
  } catch (error) {
    throw invalidInput(`Can't add the cluster's host key to ${file}: ${messageOf(error)}. Check its permissions.`);
  }
}
