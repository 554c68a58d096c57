import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { appendFile, mkdir, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';
import { generateHostKey } from '../../core/ssh/keys/firstLogin';
import { MAX_KEY_TEXT, parsePublicKey, type PublicKey } from '../../core/model/publicKey';
import { hasCode, invalidInput, messageOf } from '../../core/model/errors';
import { decodeText } from '../../core/parse/text';
import type { OwnKey, UserSsh } from '../../core/ports/programs';
import { HostSettings } from '../ssh/config/hostSettings';
import { readConfig } from '../ssh/config/readConfig';
import { DEFAULT_AGENT, readAgent } from '../ssh/config/resolveRoute';
import { currentUser, expandPath } from '../ssh/config/sshUser';
import { agentSocket } from '../ssh/login/findKeys';

/** The files that ssh tries by itself, the best first. */
const USUAL = ['id_ed25519', 'id_ecdsa', 'id_rsa', 'id_ed25519_sk', 'id_ecdsa_sk'].map((name) => `${name}.pub`);
const AGENT_MS = 5_000;
const ANY_HOST = 'cluster.invalid';

const inSshFolder = (name = ''): string => path.join(findGitHome(), '.ssh', name);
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
const listAgentLines = (env: NodeJS.ProcessEnv, signal: AbortSignal): Promise<string[]> =>
  new Promise((resolve) => {
    const options = { cwd: path.dirname(process.execPath), env, timeout: AGENT_MS, signal, windowsHide: true };
    execFile('ssh-add', ['-L'], options, (error, stdout) => resolve(error === null ? stdout.split('\n') : []));
  });

interface Identities {
  /** The public keys of the files that ssh tries. */
  readonly files: string[];
  /** Whether it also tries the other keys of its agent. */
  readonly usesAgent: boolean;
  /** With it, ssh-add reaches that agent. Undefined: ssh asks none. */
  readonly agentEnv: NodeJS.ProcessEnv | undefined;
}

/** For a host without a block of its own. */
async function readIdentities(): Promise<Identities> {
  const user = { ...currentUser(), home: findGitHome() };
  // The ssh of Git for Windows does not know the agent of Windows.
  const hasAgent =
    user.platform !== 'win32' || ['SSH_AUTH_SOCK', 'GIT_SSH', 'GIT_SSH_COMMAND'].some((name) => name in user.env);
  const usual = USUAL.map((name) => inSshFolder(name));
  try {
    const settings = new HostSettings(await readConfig(user), { host: ANY_HOST }, user.name);
    const tokens = { h: ANY_HOST, r: 'git', i: String(process.getuid?.() ?? 0) };
    const files = settings.identityFiles.map(({ words: [word = ''], where }) =>
      path.resolve(user.home, `${expandPath(word, user, tokens, where).replace(/\.pub$/, '')}.pub`),
    );
    const agent = readAgent(settings.line('identityagent'), user, tokens);
    const socket = agent && agentSocket({ agent }, user);
    const isDefault = agent === DEFAULT_AGENT;
    return {
      files: files.length > 0 ? files : usual,
      usesAgent: (hasAgent || !isDefault) && !settings.isOn('identitiesonly'),
      agentEnv: isDefault ? user.env : socket === undefined ? undefined : { ...user.env, SSH_AUTH_SOCK: socket },
    };
  } catch {
    // ssh may understand a configuration that this parser refuses.
    return { files: usual, usesAgent: hasAgent, agentEnv: user.env };
  }
}

async function listKeys(signal: AbortSignal): Promise<OwnKey[]> {
  const { files, usesAgent, agentEnv } = await readIdentities();
  const all = await readdir(inSshFolder()).catch((): string[] => []);
  const lines = agentEnv === undefined ? [] : await listAgentLines(agentEnv, signal);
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
  for (const file of new Set([...files, ...names.map((name) => inSshFolder(name))])) {
    const key = await readKeyFile(file).catch(() => undefined);
    if (key === undefined) continue;
    const isInAgent = inAgent.some(({ line }) => line === key.line);
    const isOffered = files.includes(file)
      ? isInAgent || existsSync(file.replace(/\.pub$/, ''))
      : isInAgent && usesAgent;
    keys.push({ ...key, file, isOffered });
  }
  return [...keys, ...inAgent.map((key) => ({ ...key, isOffered: usesAgent }))]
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
        ? `${file} or its .pub file already exists and was not changed. To get its public key, run: ssh-keygen -y -f ${file}`
        : `Can't write ${file}: ${messageOf(error)}`,
    );
  }
  return {
    ...parsePublicKey(text),
    file: `${file}.pub`,
    isOffered: (await readIdentities()).files.includes(`${file}.pub`),
  };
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

/** The home folder of the ssh that git runs. Git for Windows prefers HOME, and then the home drive of a domain, to the profile. */
export function findGitHome(env = process.env, platform = process.platform): string {
  if (platform !== 'win32') return os.homedir();
  const { HOME = '', HOMEDRIVE = '', HOMEPATH = '' } = env;
  return [HOME, HOMEDRIVE + HOMEPATH].find((home) => existsSync(home) && !/system32$/i.test(home)) ?? os.homedir();
}
