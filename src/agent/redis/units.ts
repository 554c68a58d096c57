/** The units of each Redis. They and their settings are in /run, so nothing starts after a boot until the agent has read the record. */
import { constants, existsSync } from 'node:fs';
import { mkdir, open, readdir, rm, symlink } from 'node:fs/promises';
import pLimit from 'p-limit';
import { REDIS_FOLDER, REDIS_HOST, REDIS_SETTINGS } from '../../protocol/redis';
import type { Store } from '../cluster/redisRecord';
import { readNodeKind } from '../limits/budget';
import { readIfPresent, replaceFile, listFolder } from '../system/files';
import { mustRun, runProgram, addSystemUser } from '../system/program';
import { log } from '../system/timing';
import RELAY_PROGRAM from './relayMain?bundled';
import { buffersMbOf, folderOf, logFolderOf, SILENT_SECONDS } from './settings';

const PARTS = ['proxy', 'relay', 'sentinel', 'server'] as const;
export type Part = (typeof PARTS)[number];

/** The name under which the program is started decides what it does. */
export const PROGRAM = '/usr/bin/valkey-check-rdb';
/** A node on this computer has one volume. */
const IN_VOLUME = '/var/lib/docker/deis-redis';

export const unitOf = (id: string, part: Part): string => `deis-redis-${part}-${id}.service`;
const unitFile = (id: string, part: Part): string => `/run/systemd/system/${unitOf(id, part)}`;
/** Each has a user of its own, so that a flaw in one server does not open the files of another app. */
export const userOf = ({ slot }: Store): string => `deis-redis-${slot}`;
const changeAddress = (verb: string): string =>
  `/usr/bin/busybox ip address ${verb} ${REDIS_HOST}/32 dev lo scope host`;

/** A Sentinel stores its votes in its file, which must therefore survive a boot. */
export const fileOf = (store: Store, part: Part): string =>
  part === 'sentinel' ? `${folderOf(store)}/sentinel.conf` : `${REDIS_SETTINGS}/${store.id}/${part}.conf`;

const relayProgramOf = ({ id }: Store): string => `${REDIS_SETTINGS}/${id}/relay.cjs`;

function unitText(store: Store, part: Part): string {
  const user = `User=${userOf(store)}\nNoNewPrivileges=yes`;
  const valkey = `${user}
ExecStart=${REDIS_SETTINGS}/${store.id}/valkey-${part} ${fileOf(store, part)}`;
  const services: Record<Part, string> = {
    server: `${valkey}
# Sentinels need the time to replace a primary first.
RestartSec=${store.term === undefined ? SILENT_SECONDS + 3 : 2}
LimitNOFILE=10240
# maxmemory does not limit what a script allocates.
MemoryMax=${2 * store.memoryMb + buffersMbOf(store.memoryMb) + 64}M
MemorySwapMax=0
OOMPolicy=continue`,
    relay: `${user}
# The heap has the limit. MemoryMax would also count the kernel's socket buffers, which slow clients can fill.
ExecStart=/usr/bin/node --max-semi-space-size=1 --optimize-for-size --max-old-space-size=256 ${relayProgramOf(store)} ${fileOf(store, 'relay')}
Environment=MALLOC_ARENA_MAX=1
RestartSec=1
LimitNOFILE=20480`,
    sentinel: `${valkey}\nRestartSec=2\nMemorySwapMax=0\nNice=-5`,
    proxy: `ExecStartPre=-${changeAddress('add')}
ExecStart=/usr/sbin/haproxy -db -f ${fileOf(store, 'proxy')}
RestartSec=1
SuccessExitStatus=143`,
  };
  return `[Unit]
Description=Redis of ${store.app}: ${part}
After=network-online.target
RequiresMountsFor=${REDIS_FOLDER}
StartLimitIntervalSec=0

[Service]
Type=exec
Restart=always
TimeoutStopSec=30
OOMScoreAdjust=-700
${services[part]}
`;
}

export const control = (verb: string, id: string, ...parts: Part[]): Promise<void> =>
  mustRun(['systemctl', ...verb.split(' '), ...parts.map((part) => unitOf(id, part))]);

/** True if the file has changed. */
async function write(file: string, text: string, mode?: number): Promise<boolean> {
  if (text === (await readIfPresent(file))) return false;
  await replaceFile(file, text, mode);
  return true;
}

export async function writeSettings(store: Store, part: Part, text: string): Promise<void> {
  const hasChanged = await write(fileOf(store, part), text, 0o640);
  if (hasChanged && part === 'sentinel') await mustRun(['chown', '-h', userOf(store), fileOf(store, part)]);
}

const mounts = pLimit(1);

/** Needed after each boot. */
const openFolder = (): Promise<void> =>
  mounts(async () => {
    await mkdir(REDIS_FOLDER, { recursive: true });
    if (readNodeKind() !== 'local' || (await runProgram(['mountpoint', '-q', REDIS_FOLDER])) === 0) return;
    await mkdir(IN_VOLUME, { recursive: true });
    await mustRun(['mount', '--bind', IN_VOLUME, REDIS_FOLDER]);
  });

export async function deleteData(id: string): Promise<void> {
  for (const folder of [folderOf({ id }), `${IN_VOLUME}/${id}`])
    if (existsSync(folder)) await rm(folder, { recursive: true });
}

const CHUNK_BYTES = 2 ** 16;

/**
 * After a loss of power, the log of writes can end in zeros where the disk has its new size but not the data. Valkey refuses such a log,
 * but loads one that just stops. Every whole command ends with a line break, so none is removed. The server must not be running.
 */
export async function trimUnwrittenLog(folder: string): Promise<void> {
  for (const name of existsSync(folder) ? await readdir(folder) : []) {
    if (!name.endsWith('.incr.aof')) continue;
    const file = await open(`${folder}/${name}`, constants.O_RDWR | constants.O_NOFOLLOW);
    try {
      const { size } = await file.stat();
      let end = size;
      for (let last = -1; last < 0 && end > 0;) {
        const position = Math.max(0, end - CHUNK_BYTES);
        const { buffer } = await file.read({ buffer: Buffer.alloc(end - position), position });
        last = buffer.findLastIndex((byte) => byte !== 0);
        end = position + last + 1;
      }
      if (end === size) continue;
      log(`Removing ${size - end} unwritten bytes from the end of ${folder}/${name}.`);
      await file.truncate(end);
    } finally {
      await file.close();
    }
  }
}

/** A new agent starts it again. It stops before its files change, so that an agent that dies here leaves no former relay running. */
async function stopOutdatedRelay(store: Store): Promise<void> {
  const unit = await readIfPresent(unitFile(store.id, 'relay'));
  const isCurrent = unit === unitText(store, 'relay') && (await readIfPresent(relayProgramOf(store))) === RELAY_PROGRAM;
  if (unit !== undefined && !isCurrent) await control('stop', store.id, 'relay');
}

export async function prepareUnits(store: Store): Promise<void> {
  const user = userOf(store);
  const settings = `${REDIS_SETTINGS}/${store.id}`;
  await addSystemUser(user);
  await openFolder();
  await mustRun(['install', '-d', '-m', '700', '-o', user, folderOf(store)]);
  await mustRun(['chown', '-R', user, folderOf(store)]);
  if (!existsSync(unitFile(store.id, 'server'))) await trimUnwrittenLog(logFolderOf(store));
  // New files get the folder's group.
  await mustRun(['install', '-d', '-m', '2750', '-g', user, settings]);
  for (const link of [`${settings}/valkey-server`, `${settings}/valkey-sentinel`])
    if (!existsSync(link)) await symlink(PROGRAM, link);
  await stopOutdatedRelay(store);
  await write(relayProgramOf(store), RELAY_PROGRAM);
  for (const part of PARTS) await write(unitFile(store.id, part), unitText(store, part));
  await mustRun(['systemctl', 'daemon-reload']);
}

/** Its file goes too, because a Sentinel that has one is started again. */
export async function removeSentinel(store: Store): Promise<void> {
  if (!existsSync(fileOf(store, 'sentinel'))) return;
  await control('stop', store.id, 'sentinel');
  await rm(fileOf(store, 'sentinel'));
}

/** The ids of the stores that have units on this node. */
export const listPrepared = async (): Promise<string[]> => await listFolder(REDIS_SETTINGS);

/** The data stays. */
export async function removeUnits(id: string): Promise<void> {
  for (const part of PARTS.filter((each) => existsSync(unitFile(id, each)))) {
    await control('stop', id, part);
    await rm(unitFile(id, part));
  }
  await mustRun(['systemctl', 'daemon-reload']);
  await rm(`${REDIS_SETTINGS}/${id}`, { recursive: true, force: true });
}

/** The data stays, and so does the package that can read it. Its users are about to be deleted. */
export async function uninstallRedis(): Promise<void> {
  if (!existsSync(REDIS_FOLDER)) return;
  for (const id of await listPrepared()) await removeUnits(id);
  await runProgram(changeAddress('del').split(' '));
  await rm(REDIS_SETTINGS, { recursive: true, force: true });
  if ((await readdir(REDIS_FOLDER)).length === 0) await rm(REDIS_FOLDER, { recursive: true });
  else await mustRun(['chown', '-R', 'root:root', REDIS_FOLDER]);
}
