/** Makes this node's sshd follow the cluster's keys. Lines with any other key are the owner's, and stay. */
import { chown, readFile, realpath, rename, stat, writeFile } from 'node:fs/promises';
import { sha256Fingerprint } from '../../core/model/publicKey';
import type { Agent } from '../apps/agent';
import { knownAccess, type Access } from './roster';
import { readIfPresent, replaceFile, STATE_FOLDER } from '../system/files';
import { runProgram } from '../system/program';
import { log, SECOND, sleep } from '../system/timing';
import { reportIfUnexpected } from '../system/unexpected';

/** The comment of the lines that the agent has added. */
const MARK = ' deis-access-key';
/** Has the path of the file that got those lines. */
const PATH_NOTE = `${STATE_FOLDER}/authorized-keys-path`;
/** The provider puts the key that is registered in the account into these. */
const PROVIDER_FILES = ['/root/.ssh/authorized_keys', '/home/debian/.ssh/authorized_keys'];

const fingerprintsIn = (line: string): string[] =>
  line.split(/\s+/).flatMap((word) => (word.startsWith('AAAA') ? sha256Fingerprint(Buffer.from(word, 'base64')) : []));

/** Names are the users' texts, and stay out of the file. */
export function withKeys(text: string, { keys, revoked }: Access): string {
  const lines = text.split('\n').filter((line) => !fingerprintsIn(line).some((each) => revoked.includes(each)));
  const present = new Set(lines.filter((line) => !line.trimStart().startsWith('#')).flatMap(fingerprintsIn));
  const added = keys.filter(({ fingerprint }) => !present.has(fingerprint)).map(({ line }) => `${line}${MARK}\n`);
  const kept = lines.join('\n');
  return [kept, added.length > 0 && kept !== '' && !kept.endsWith('\n') ? '\n' : '', ...added].join('');
}

export const withoutAddedKeys = (text: string): string =>
  text
    .split('\n')
    .filter((line) => !line.trimEnd().endsWith(MARK))
    .join('\n');

/** The file is the owner's. It may be a link or have any encoding, and a missing one means that sshd gets its keys elsewhere. */
export async function editKeysFile(path: string, edit: (text: string) => string): Promise<void> {
  if ((await readIfPresent(path)) === undefined) return;
  const file = await realpath(path);
  const text = await readFile(file, 'latin1');
  if (edit(text) === text) return;
  // sshd reads the file as its user, so it must never have another owner.
  const { uid, gid, mode } = await stat(file);
  await writeFile(`${file}.deis`, edit(text), { encoding: 'latin1', mode, flush: true });
  await chown(`${file}.deis`, uid, gid);
  await rename(`${file}.deis`, file);
}

async function findLoginFile(user: string): Promise<string> {
  const entries: string[] = [];
  await runProgram(['getent', 'passwd', user], { onLine: (line) => void entries.push(line) });
  const home = entries[0]?.split(':')[5];
  if (home === undefined) throw new Error(`The user ${user} has no home folder.`);
  const file = `${home}/.ssh/authorized_keys`;
  await replaceFile(PATH_NOTE, file);
  return file;
}

/** For a server that leaves the cluster. */
export async function removeAddedKeys(): Promise<void> {
  const file = await readIfPresent(PATH_NOTE);
  if (file !== undefined) await editKeysFile(file, withoutAddedKeys);
}

/** Only sshd's log tells which key has opened a connection. The last login of a process id counts, because ids are used again. */
async function endSessions(revoked: readonly string[]): Promise<void> {
  const logins = new Map<string, string>();
  const query = ['--boot', '--quiet', '--grep=^Accepted ', '_UID=0', '_COMM=sshd-session', '_COMM=sshd'];
  await runProgram(['journalctl', ...query], {
    onLine(line) {
      const [, pid] = /\[(\d+)\]: Accepted /.exec(line) ?? [];
      if (pid !== undefined) logins.set(pid, line.slice(line.lastIndexOf(' ') + 1));
    },
  });
  for (const [pid, fingerprint] of logins) {
    if (!revoked.includes(fingerprint)) continue;
    const command = await readFile(`/proc/${pid}/cmdline`, 'utf8').catch(reportIfUnexpected);
    if (command === undefined || !/^sshd(?:-session)?: \S+ \[priv\]/.test(command)) continue;
    log(`Ending an SSH connection of the revoked key ${fingerprint}.`);
    await runProgram(['sh', '-c', 'kill "$1"', 'sh', pid]);
  }
}

/** Returns the work of a loop. It needs no quorum: a node that starts without one follows what it knew last. */
export function keepAuthorizedKeys(agent: Agent, user: string): () => Promise<void> {
  let lastRevoked: string | undefined;
  let loginFile: string | undefined;
  return async () => {
    const access = knownAccess(agent);
    if (access === undefined) return;
    loginFile ??= await findLoginFile(user);
    await editKeysFile(loginFile, (text) => withKeys(text, access));
    for (const file of PROVIDER_FILES) await editKeysFile(file, (text) => withKeys(text, { ...access, keys: [] }));
    if (access.revoked.at(-1) !== lastRevoked) {
      await sleep(SECOND); // A login of this moment is not in the log yet.
      await endSessions(access.revoked);
      lastRevoked = access.revoked.at(-1);
    }
    agent.appliedKeys = access.keys.map(({ fingerprint }) => fingerprint);
  };
}
