/**
 * The mounts of s3fs on this node. Each runs in a transient unit, so it outlives the agent, and the agent starts it again after a reboot.
 * Nothing here touches a path inside a mount: a bucket that hangs would block a thread of the agent.
 */
import { existsSync } from 'node:fs';
import { mkdir, readFile, rm, rmdir, symlink } from 'node:fs/promises';
import { COMPILER_PACKAGES, FOLDER_PACKAGE } from '../../protocol/packages';
import { FOLDER_MOUNTS } from '../docker/containers';
import { MB } from '../limits/budget';
import { readDisk, replaceFile, STATE_FOLDER, listFolder } from '../system/files';
import { mustRun, runProgram } from '../system/program';
import { SECOND } from '../system/timing';
import { addPackage } from '../upkeep/apt';
import { partsOf, type LocatedBucket } from './bucket';
import { buildNoModes, NO_MODES } from './noModes';
import { reportIfUnexpected } from '../system/unexpected';

const S3FS = '/usr/bin/s3fs';
/** s3fs keeps each open file here. Debian has /tmp in memory. */
const TEMPORARY = `${STATE_FOLDER}/open-files`;
/** Temporary files leave this much free, so the database stays writable and deploys have room. */
const RESERVE_MB = 2560;

const OPTIONS = [
  'use_path_request_style',
  'allow_other',
  'umask=0000',
  `tmpdir=${TEMPORARY}`,
  `ensure_diskfree=${RESERVE_MB}`,
  // The defaults hide for 15 minutes what another node has written.
  'disable_noobj_cache',
  'stat_cache_expire=1',
  'attr_timeout=0',
  'entry_timeout=0',
  'max_stat_cache_size=5000',
  // An upload then succeeds or fails as a whole, and a dead node leaves no parts in the bucket that are billed.
  'nomultipart',
  // Each read downloads the product of these two, in MB. This is the least that s3fs accepts.
  'multipart_size=5',
  'parallel_count=1',
  'retries=3',
  'connect_timeout=5',
  'readwrite_timeout=60',
];

const unitOf = (id: string): string => `deis-folder-${id}.service`;
const linkOf = (id: string): string => `${FOLDER_MOUNTS}/${id}`;
const pointOf = (id: string): string => `${FOLDER_MOUNTS}/${id}.mount`;
const keyOf = (id: string): string => `${FOLDER_MOUNTS}/${id}.key`;

export async function installPackage(): Promise<void> {
  await addPackage(FOLDER_PACKAGE, existsSync(S3FS) && existsSync(NO_MODES), COMPILER_PACKAGES);
  await buildNoModes();
}

/** s3fs refuses to start with less. */
export const hasRoom = async (): Promise<boolean> => (await readDisk(STATE_FOLDER)).freeBytes > (RESERVE_MB + 64) * MB;

/** The mounts that a process sees. A device number is not given out again while any process has its mount. */
export async function readMounts(
  pid: number | 'self' = 'self',
): Promise<{ device: string; point: string; type: string }[]> {
  const table = await readFile(`/proc/${pid}/mountinfo`, 'utf8');
  return [...table.matchAll(/^\S+ \S+ (\S+) \S+ (\S+) .*? - (\S+)/gm)].map(
    ([, device = '', point = '', type = '']) => ({
      device,
      point,
      type,
    }),
  );
}

export const readDevice = async (id: string): Promise<string | undefined> =>
  (await readMounts()).findLast(({ point }) => point === pointOf(id))?.device;

const listNames = (): Promise<string[]> => listFolder(FOLDER_MOUNTS);

/** Whether containers get the mount. Its unit removes the link when s3fs ends. */
export const isLinked = async (id: string): Promise<boolean> => (await listNames()).includes(id);

/** The ids of all folders of which something is left on this node. */
export const listMounted = async (): Promise<string[]> => [
  ...new Set((await listNames()).flatMap((name) => /^[0-9a-f]{24}/.exec(name) ?? [])),
];

/** All that waits for the mount fails at once. Nothing is removed recursively, because that could reach into the bucket. */
export async function unmount(id: string): Promise<void> {
  await rm(linkOf(id), { force: true });
  await runProgram(['systemctl', 'stop', unitOf(id)]);
  await runProgram(['umount', '--lazy', '--no-canonicalize', pointOf(id)]);
  await rm(keyOf(id), { force: true });
  await rmdir(pointOf(id)).catch(reportIfUnexpected);
}

/** It mounts before it has asked the bucket, so only an answer from the mount shows that it works. */
const AWAIT_MOUNT = `until grep -qF " $0 " /proc/self/mountinfo; do systemctl -q is-active "$1" || exit; sleep 0.1; done
stat "$0" && systemctl -q is-active "$1"`;

export async function mount(id: string, place: LocatedBucket): Promise<void> {
  await unmount(id);
  await mkdir(FOLDER_MOUNTS, { recursive: true, mode: 0o700 });
  await mkdir(TEMPORARY, { recursive: true, mode: 0o700 });
  await mkdir(pointOf(id), { mode: 0o700 });
  const quoted = (text: string): string => `"${text.replaceAll(/["\\$`]/g, String.raw`\$&`)}"`;
  const key = `AWS_ACCESS_KEY_ID=${quoted(place.accessKeyId)}\nAWS_SECRET_ACCESS_KEY=${quoted(place.secretAccessKey)}\n`;
  await replaceFile(keyOf(id), key, 0o600);
  const properties = [
    `Environment=LD_PRELOAD=${NO_MODES}`,
    `EnvironmentFile=${keyOf(id)}`,
    'Environment=MALLOC_ARENA_MAX=1',
    'OOMScoreAdjust=-500',
    // At a shutdown, the apps end first and the network last.
    'Before=docker.service containerd.service',
    'After=network.target',
    // After any other signal, s3fs would unmount while the link still leads there.
    'KillSignal=SIGKILL',
    `ExecStopPost=/usr/bin/rm -f ${linkOf(id)}`,
  ];
  const { origin, name, prefix } = partsOf(place);
  await mustRun([
    'systemd-run',
    '--quiet',
    '--collect',
    `--unit=${unitOf(id)}`,
    '--description=Shared folder of an app',
    ...properties.map((property) => `--property=${property}`),
    S3FS,
    '-f',
    '-o',
    [...OPTIONS, `url=${origin}`, `endpoint=${place.region}`].join(','),
    '-o',
    `bucket=${name}:/${prefix}`,
    pointOf(id),
  ]);
  // Only the end of s3fs frees a program that waits for it.
  const late = setTimeout(() => void unmount(id).catch(reportIfUnexpected), 60 * SECOND);
  await mustRun(['sh', '-c', AWAIT_MOUNT, pointOf(id), unitOf(id)]).finally(() => clearTimeout(late));
  await symlink(pointOf(id), linkOf(id));
}

/** For a server that leaves its cluster. The package stays, because the user may depend on it by now. */
export async function unmountAll(): Promise<void> {
  for (const id of await listMounted()) await unmount(id);
  await rmdir(FOLDER_MOUNTS).catch(reportIfUnexpected);
}
