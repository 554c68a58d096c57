/** This node's copy on its disk. Only `deleteStalledCopies` deletes PostgreSQL's data. */
import { existsSync } from 'node:fs';
import { mkdir, rename, rm } from 'node:fs/promises';
import * as v from 'valibot';
import { POSTGRES_VERSION } from '../../../core/defaults/database';
import { ASIDE_FOLDER, DATABASE_FOLDER, POSTGRES_PROGRAMS, type LogPosition } from '../../../protocol/database/server';
import { readNodeKind } from '../../limits/budget';
import { readIfPresent, replaceFile, listFolder } from '../../system/files';
import { mustRun, runProgram } from '../../system/program';
import { log } from '../../system/timing';

/** Not `postgres`, which a server's own PostgreSQL runs as. */
export const DATABASE_USER = 'deis-database';
export const DATA = `${DATABASE_FOLDER}/postgres/${POSTGRES_VERSION}`;
export const ETCD_DATA = `${DATABASE_FOLDER}/etcd`;
const IDENTITY = `${DATABASE_FOLDER}/copy.json`;
/** A node on this computer has one volume, and a container can't be given another. */
const IN_VOLUME = '/var/lib/docker/deis-database';

const Identity = v.object({ name: v.string(), generation: v.number() });
export type Identity = v.InferOutput<typeof Identity>;

/** Needed after each boot. */
export async function openFolders(): Promise<void> {
  await mkdir(DATABASE_FOLDER, { recursive: true });
  if (readNodeKind() === 'local' && (await runProgram(['mountpoint', '-q', DATABASE_FOLDER])) !== 0) {
    await mkdir(IN_VOLUME, { recursive: true });
    await mustRun(['mount', '--bind', IN_VOLUME, DATABASE_FOLDER]);
  }
  await mustRun(['install', '-d', '-m', '700', '-o', DATABASE_USER, `${DATABASE_FOLDER}/postgres`, ETCD_DATA]);
}

/** Undefined until the install has ended. */
export async function readIdentity(): Promise<Identity | undefined> {
  const text = await readIfPresent(readNodeKind() === 'local' ? `${IN_VOLUME}/copy.json` : IDENTITY);
  return text === undefined ? undefined : v.parse(Identity, JSON.parse(text));
}

export const storeIdentity = (identity: Identity): Promise<void> => replaceFile(IDENTITY, JSON.stringify(identity));

const stalledIn = (generation: number): string => `-behind-${generation}`;

/** PostgreSQL must be stopped. Only root can read the data afterwards. With `generation`, the copy has only fallen behind in that one. */
export async function moveDataAside(generation?: number): Promise<void> {
  if (!existsSync(DATA)) return;
  const time = new Date().toISOString().replaceAll(':', '-');
  const target = `${ASIDE_FOLDER}/${time}${generation === undefined ? '' : stalledIn(generation)}`;
  await mkdir(ASIDE_FOLDER, { recursive: true, mode: 0o700 });
  await rename(DATA, target);
  log(`This node's copy of the database was moved to ${target}.`);
}

/** After a recovery, even a copy that had only fallen behind may have commits that the database lacks. */
export async function readAside(generation: number): Promise<{ hasOldCopy: boolean; hasStalledCopy: boolean }> {
  const areStalled = (await listFolder(ASIDE_FOLDER)).map((name) => name.endsWith(stalledIn(generation)));
  return { hasOldCopy: areStalled.includes(false), hasStalledCopy: areStalled.includes(true) };
}

export async function deleteStalledCopies(generation: number): Promise<void> {
  for (const name of (await listFolder(ASIDE_FOLDER)).filter((each) => each.endsWith(stalledIn(generation)))) {
    log(`Deleting ${ASIDE_FOLDER}/${name}, because enough nodes have a current copy again.`);
    await rm(`${ASIDE_FOLDER}/${name}`, { recursive: true });
  }
}

/** A copy that is still being made has no control file yet, or still has the label. */
export const hasData = (): boolean => existsSync(`${DATA}/global/pg_control`) && !existsSync(`${DATA}/backup_label`);

/** In bytes. du also prints a sum if a file has vanished meanwhile. */
export async function measureData(): Promise<number> {
  let bytes = 0;
  await runProgram(['du', '--summarize', '--block-size=1', DATA], {
    onLine: (line) => void (bytes = Number(/^\d+(?=\t)/.exec(line)?.[0] ?? bytes)),
  });
  return bytes;
}

const LOG_FILE_BYTES = 2 ** 24;

const listLog = async (): Promise<string[]> =>
  (await listFolder(`${DATA}/pg_wal`)).filter((name) => /^[0-9A-F]{24}$/.test(name));

/** The size of the write-ahead log, and the position at which it begins. */
export async function readLog(): Promise<{ bytes: number; oldest: number | undefined }> {
  const starts = (await listLog())
    .map((name) => parseInt(name.slice(8, 16), 16) * 2 ** 32 + parseInt(name.slice(16), 16) * LOG_FILE_BYTES)
    .sort((a, b) => a - b);
  return { bytes: starts.length * LOG_FILE_BYTES, oldest: starts[0] };
}

/** etcd holds only Patroni's locks and settings. */
export const findOldSeats = async (seat: string): Promise<string[]> =>
  (await listFolder(ETCD_DATA)).flatMap((name) => (name === seat ? [] : `${ETCD_DATA}/${name}`));

/** For a server that leaves its cluster. */
export async function retireCopy(): Promise<void> {
  await moveDataAside();
  for (const name of [IDENTITY, ETCD_DATA]) await rm(name, { recursive: true, force: true });
}

/** Reads the files, because Patroni does not start PostgreSQL without a quorum. */
export async function readLogPosition(): Promise<LogPosition | undefined> {
  if (!hasData()) return undefined;
  const files = await listLog();
  // The last files are prepared for later use, and have no valid record.
  for (const file of files.sort().reverse()) {
    let last = '';
    await runProgram([`${POSTGRES_PROGRAMS}/pg_waldump`, `${DATA}/pg_wal/${file}`], {
      onLine: (line) => void (last = /^rmgr: .*? lsn: (\w+\/\w{8}),/.exec(line)?.[1] ?? last),
    });
    if (last !== '') return { timeline: parseInt(file.slice(0, 8), 16), offset: parseInt(last.replace('/', ''), 16) };
  }
  return undefined;
}
