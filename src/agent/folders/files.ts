/**
 * The user's access to the files. A program does the work, so that a bucket that hangs blocks no thread of the agent. It sees nothing
 * but the folder, because the app may have made links that lead anywhere.
 */
import path from 'node:path';
import { FOLDER_LIMITS } from '../../core/defaults/folders';
import { describeFolderProblem, type FolderEntry, type FolderProblem } from '../../core/model/data/folders';
import type { Input, Result } from '../../protocol';
import type { Agent } from '../apps/agent';
import { mountedFolder, sourceOf, type MountedFolder } from '../apps/containers/folderMount';
import { readApp } from '../cluster/appRecord';
import { newId } from '../cluster/recordStore';
import { BUSYBOX_MOUNT } from '../docker/containers';
import { AgentError } from '../errors';
import type { Stream } from '../stream';
import { runProgram, type RunOptions } from '../system/program';
import { MINUTE } from '../system/timing';
import { listObjects, type LocatedBucket } from './bucket';
import { findUser } from './contents';
import { findMountProblems } from './status';
import { reportIfUnexpected } from '../system/unexpected';

const NOT_FOUND = 40;
/** Arguments: the folder, a script and its arguments. With this umask, the app's user may change what is copied in. */
const JAIL = `mount -t tmpfs -o size=4k jail /mnt; cd /mnt; mkdir files; : > busybox
mount --bind -o ro ${BUSYBOX_MOUNT.Source} busybox; mount --bind "$0" files; mount -o remount,ro /mnt
umask 0; script=$1; shift; exec chroot . /busybox sh -ec "$script" sh "$@"`;
/** A missing file must not be confused with a mount that fails. */
const MUST_EXIST = `said=$(/busybox stat -c '' "$1" 2>&1) || case $said in
  *': No such file or directory' | *': Not a directory') exit ${NOT_FOUND} ;; *) echo "$said" >&2; exit 1 ;; esac`;

async function folderOf({ view }: Agent, app: string, use: 'read' | 'change'): Promise<MountedFolder> {
  const record = view.hasQuorum ? await readApp(app) : view.known.state.apps.find(({ name }) => name === app);
  const folder = record && mountedFolder(record);
  if (folder === undefined)
    throw new AgentError('invalidInput', `${app} has no shared folder. Run Add Shared Folder first.`);
  if (use === 'change' && folder.isReadOnly === true)
    throw new AgentError(
      'invalidInput',
      `${app} is paused after a restore, so its files still belong to the old cluster and can only be read. Run End Pause After Restore when that cluster no longer uses them.`,
    );
  return folder;
}

function explain(app: string, problem: FolderProblem): AgentError {
  const { cause, advice } = describeFolderProblem(app, problem);
  return new AgentError('failed', `${cause} ${advice}`);
}

async function inFolder(
  agent: Agent,
  folder: MountedFolder,
  [script, ...names]: readonly [script: string, name: string, ...string[]],
  options: Omit<RunOptions, 'onLine'>,
): Promise<void> {
  const { app } = folder;
  let last = '';
  const code = await runProgram(
    ['unshare', '--mount', 'sh', '-ec', JAIL, sourceOf(folder), script, ...names.map((name) => `/files/${name}`)],
    { ...options, env: { LC_ALL: 'C' }, onLine: (line) => void (last = line) },
  );
  if (code === 0) return;
  if (code === NOT_FOUND) throw new AgentError('notFound', `The shared folder of ${app} has no ${names[0]}.`);
  const [problem] = findMountProblems(agent, folder.id);
  if (problem !== undefined) throw explain(app, problem);
  const said = last.replaceAll('/files/', '').slice(0, 300);
  throw new AgentError('failed', `The shared folder of ${app} reports an error: ${said}`);
}

const refuseToList = (name: string): AgentError =>
  new AgentError(
    'invalidInput',
    `The folder /${name} has more than ${FOLDER_LIMITS.entries} entries. Use a client for S3, or Run Command in App.`,
  );

/** The mount would send three requests for each entry. Undefined: the bucket has nothing there, and only the mount can tell why. */
async function listBucket(app: string, bucket: LocatedBucket, folder: string): Promise<FolderEntry[] | undefined> {
  const found = new Map<string, FolderEntry>();
  for (let marker: string | undefined = '', read = 0; marker !== undefined;) {
    const { refusal, entries, next } = await listObjects(bucket, { folder, isFlat: true, marker });
    if (refusal !== undefined) throw explain(app, { kind: refusal.problem, nodes: [] });
    if (entries.length === 0 && marker === '' && next === undefined) return undefined;
    for (const entry of entries) {
      const name = entry.name.replace(/\/$/, '');
      // As in the mount, a file hides a folder of its name unless it is empty. Other tools can make names that no path reaches.
      if (/^(?!\.\.?$)[^/]+$/.test(name) && !found.get(name)?.bytes) found.set(name, { ...entry, name });
    }
    // The second limit ends a listing whose pages repeat.
    if (found.size > FOLDER_LIMITS.entries || (read += entries.length + 10) > 3 * FOLDER_LIMITS.entries)
      throw refuseToList(folder);
    marker = next;
  }
  return [...found.values()];
}

const KINDS: Readonly<Record<string, FolderEntry['kind']>> = { 4: 'folder', 8: 'file' };

export async function listFiles(
  agent: Agent,
  { signal }: Stream,
  input: Input<'listFiles'>,
): Promise<Result<'listFiles'>> {
  const { app, name, isListing } = input;
  const folder = await folderOf(agent, app, 'read');
  const entries = isListing && folder.bucket !== undefined ? await listBucket(app, folder.bucket, name) : undefined;
  if (entries !== undefined) return { entries };
  const script = isListing
    ? `cd "$1"; /busybox find . -mindepth 1 -maxdepth 1 -exec /busybox stat -c '%f %s %Y %n/' {} +`
    : `/busybox stat -c '%f %s %Y .//' "$1"`;
  const chunks: Buffer[] = [];
  const tooMany = new AbortController();
  let lines = 0;
  await inFolder(agent, folder, [`${MUST_EXIST}\n${script}`, name], {
    signal: AbortSignal.any([signal, tooMany.signal]),
    onData(chunk) {
      chunks.push(chunk);
      lines += chunk.filter((byte) => byte === 0x0a).length;
      if (lines > FOLDER_LIMITS.entries) tooMany.abort(refuseToList(name));
      return Promise.resolve();
    },
  });
  // A name may contain anything but a slash.
  const found = Buffer.concat(chunks)
    .toString()
    .matchAll(/([0-9a-f])[0-9a-f]{3} (\d+) (-?\d+) \.\/([^/]*)\/\n/g);
  return {
    entries: [...found].map(([, type = '', bytes, seconds, own = '']) => ({
      name: own,
      kind: KINDS[type] ?? 'other',
      bytes: Number(bytes),
      changedAt: Number(seconds) * 1000,
    })),
  };
}

export const readFile = async (agent: Agent, stream: Stream, { app, name }: Input<'readFile'>): Promise<void> =>
  inFolder(
    agent,
    await folderOf(agent, app, 'read'),
    [`${MUST_EXIST}\n[ -f "$1" ] || { echo "$1 is not a file." >&2; exit 1; }; /busybox cat "$1"`, name],
    {
      signal: stream.signal,
      async onData(chunk) {
        stream.send({ event: 'output', text: chunk.toString('base64') });
        await stream.drained();
      },
    },
  );

/**
 * A script that gives `$1` to the owner of the file `$2`, or else to the app's user. On this computer, only its owner can copy over a file
 * with its mode, and Node deletes the file if that fails.
 */
async function handOver({ app, bucket }: MountedFolder, signal: AbortSignal): Promise<string> {
  if (bucket !== undefined) return 'true';
  return `owner=$([ ! -f "$2" ] || /busybox stat -c %u:%g "$2")
    case $owner in '' | 0:*) owner=${await findUser(app, signal)} ;; esac; /busybox chown -h $owner "$1"`;
}

export async function writeFile(agent: Agent, { body, signal }: Stream, input: Input<'writeFile'>): Promise<void> {
  const { app, name, bytes } = input;
  const folder = await folderOf(agent, app, 'change');
  const partial = path.posix.join(path.posix.dirname(name), `.deis-upload-${newId()}`);
  async function* whole(): AsyncGenerator<Buffer> {
    let got = 0;
    for await (const chunk of body) {
      if ((got += chunk.length) > bytes) break;
      yield chunk;
    }
    if (got !== bytes)
      throw new AgentError('interrupted', `${name} changed or was cut off while it was copied. Copy it again.`);
  }
  // Unlike a redirection, dd reports an upload that fails when the file is closed.
  const script = `/busybox mkdir -p "\${1%/*}"; /busybox dd of="$1" bs=128k conv=fsync status=none
    ${await handOver(folder, signal)}; /busybox mv -fT "$1" "$2"`;
  try {
    await inFolder(agent, folder, [script, partial, name], { stdin: whole(), signal });
  } catch (error) {
    await inFolder(agent, folder, ['/busybox rm -f "$1"', partial], { signal: AbortSignal.timeout(MINUTE) }).catch(
      reportIfUnexpected,
    );
    throw error;
  }
}

const CHANGES = {
  remove: `${MUST_EXIST}\n/busybox rm -rf "$1"`,
  rename: `${MUST_EXIST}\n/busybox mv -fT "$1" "$2"`,
};

export async function changeFile(agent: Agent, { signal }: Stream, input: Input<'changeFile'>): Promise<void> {
  const { app, name, change } = input;
  const folder = await folderOf(agent, app, 'change');
  const script =
    change.kind === 'makeFolder'
      ? `[ ! -d "$1" ] || exit 0; /busybox mkdir -p "$1"; ${await handOver(folder, signal)}`
      : CHANGES[change.kind];
  await inFolder(agent, folder, [script, name, ...(change.kind === 'rename' ? [change.to] : [])], { signal });
}
