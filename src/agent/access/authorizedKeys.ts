/** Makes this node's sshd follow the cluster's keys. Lines with any other key are the owner's, and stay. */
import { chown, rename, stat } from 'node:fs/promises';
import { sha256Fingerprint } from '../../core/model/publicKey';
import type { Agent } from '../apps/agent';
import { knownAccess, type Access } from './roster';
import { readIfPresent, replaceFile } from '../system/files';
import { runProgram } from '../system/program';
import { log, SECOND, sleep } from '../system/timing';

const LOGIN_FILE = '/home/core/.ssh/authorized_keys';
/** The provider puts the key that is registered in the account into these. */
const PROVIDER_FILES = ['/root/.ssh/authorized_keys', '/home/debian/.ssh/authorized_keys'];

const fingerprintsIn = (line: string): string[] =>
  line.split(/\s+/).flatMap((word) => (word.startsWith('AAAA') ? sha256Fingerprint(Buffer.from(word, 'base64')) : []));

/** Names are the users' texts, and stay out of the file. */
export function withKeys(text: string, { keys, revoked }: Access): string {
  const lines = text.split('\n').filter((line) => !fingerprintsIn(line).some((each) => revoked.includes(each)));
  const present = new Set(lines.filter((line) => !line.trimStart().startsWith('#')).flatMap(fingerprintsIn));
  const added = keys.filter(({ fingerprint }) => !present.has(fingerprint)).map(({ line }) => `${line} deis\n`);
  const kept = lines.join('\n');
  return [kept, added.length > 0 && kept !== '' && !kept.endsWith('\n') ? '\n' : '', ...added].join('');
}

async function applyTo(file: string, access: Access): Promise<void> {
  const text = await readIfPresent(file);
  if (text === undefined || withKeys(text, access) === text) return;
  // sshd reads the file as its user, so it must never have another owner.
  const { uid, gid } = await stat(file);
  await replaceFile(`${file}.deis`, withKeys(text, access), 0o600);
  await chown(`${file}.deis`, uid, gid);
  await rename(`${file}.deis`, file);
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
    const command = await readIfPresent(`/proc/${pid}/cmdline`).catch(() => undefined);
    if (command === undefined || !/^sshd(?:-session)?: \S+ \[priv\]/.test(command)) continue;
    log(`Ending an SSH connection of the revoked key ${fingerprint}.`);
    await runProgram(['sh', '-c', 'kill "$1"', 'sh', pid]);
  }
}

/** Returns the work of a loop. It needs no quorum: a node that starts without one follows what it knew last. */
export function keepAuthorizedKeys(agent: Agent): () => Promise<void> {
  let lastRevoked: string | undefined;
  return async () => {
    const access = knownAccess(agent);
    if (access === undefined) return;
    await applyTo(LOGIN_FILE, access);
    for (const file of PROVIDER_FILES) await applyTo(file, { ...access, keys: [] });
    if (access.revoked.at(-1) !== lastRevoked) {
      await sleep(SECOND); // A login of this moment is not in the log yet.
      await endSessions(access.revoked);
      lastRevoked = access.revoked.at(-1);
    }
    agent.appliedKeys = access.keys.map(({ fingerprint }) => fingerprint);
  };
}
