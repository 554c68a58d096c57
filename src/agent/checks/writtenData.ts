/** Finds the data that the processes on this node have written to their own disks. */
import * as v from 'valibot';
import { isInFolder } from '../../core/model/data/folders';
import { MAX_SUBJECT } from '../../protocol/checks';
import type { Container } from '../../protocol';
import { ignoreMissing, readDocker } from '../docker/api';
import { walk, withFile, type Area, type Budget, type OpenFile } from './containerFiles';
import * as rules from './dataRules';
import { ImageFiles } from './imageFiles';

/** For one scan of one process. */
const SCAN_LIMITS = { entries: 10_000, ofFolder: 1_000 } as const;
const KEPT_IMAGES = 20;

/** `holdsCode`: the folder is the app's working directory, or above it. `type` is that of the process, from agent 11 on. */
export const WrittenData = v.object({
  kind: v.picklist(['sqlite', 'json', 'uploads']),
  path: v.string(),
  holdsCode: v.boolean(),
  type: v.optional(v.string()),
});
export type WrittenData = v.InferOutput<typeof WrittenData>;

/** The files of one process that have none of the known formats. */
const OtherFiles = v.object({ type: v.string(), workDir: v.string(), files: v.array(v.string()) });

/** A node's answer. Each `unchecked` is a reason why there may be more data. Only a request for `OtherFiles` gets them. */
export const NodeData = v.array(v.union([WrittenData, OtherFiles, v.object({ unchecked: v.string() })]));
export type NodeData = v.InferOutput<typeof NodeData>;

export const UNKNOWN_DRIVER = "Docker's storage driver is not overlay2";

/** What a process can write to. A shared folder is a bind mount, so it is no part of this. */
export interface Disk {
  /** The layer with all that differs from the image, and the image's volumes. */
  readonly areas: readonly Area[];
  /** Docker's storage driver has no such layer, so only the volumes can be read. */
  readonly lacksLayer?: boolean;
  readonly image: ImageFiles;
  readonly workDir: string;
  readonly createdAt: number;
  /** Absent if this agent has not seen that moment. */
  readonly healthyAt?: number | undefined;
}

export type OwnProcess = Container & Pick<Disk, 'healthyAt'>;

const Inspected = v.object({
  Created: v.string(),
  Config: v.object({ WorkingDir: v.string() }),
  GraphDriver: v.object({
    Data: v.nullish(v.object({ UpperDir: v.optional(v.string()), LowerDir: v.optional(v.string()) }), {}),
  }),
  Mounts: v.array(v.object({ Type: v.string(), Source: v.string(), Destination: v.string() })),
});

/** By their layers. The one that was used last comes last. */
const images = new Map<string, ImageFiles>();

function imageOf(layers: readonly string[]): ImageFiles {
  const key = layers.join();
  const image = images.get(key) ?? new ImageFiles(layers.map((root) => ({ root, mountedAt: '' })));
  images.delete(key);
  images.set(key, image);
  for (const old of [...images.keys()].slice(0, -KEPT_IMAGES)) images.delete(old);
  return image;
}

/** Undefined if the container is gone. */
export async function readDiskOf({ id, healthyAt }: OwnProcess): Promise<Disk | undefined> {
  const found = await readDocker(Inspected, `/containers/${id}/json`).catch(ignoreMissing);
  if (found === undefined) return undefined;
  const { UpperDir, LowerDir = '' } = found.GraphDriver.Data;
  const volumes = found.Mounts.filter(({ Type }) => Type === 'volume').map(({ Source, Destination }) => ({
    root: Source,
    mountedAt: Destination,
  }));
  return {
    areas: UpperDir === undefined ? volumes : [{ root: UpperDir, mountedAt: '' }, ...volumes],
    lacksLayer: UpperDir === undefined,
    // The first layer is Docker's own, and differs for each container.
    image: imageOf(LowerDir.split(':').slice(1)),
    workDir: found.Config.WorkingDir.replace(/\/$/, ''),
    createdAt: Date.parse(found.Created),
    healthyAt,
  };
}

/** A file of the image also gets into the process's layer when it is opened for writing, or gets another owner. It then keeps its time. */
export const isWritten = (disk: Disk, file: OpenFile): boolean => file.changedAt >= disk.createdAt;

/** `remade`: the next process has the same, or makes it again. Undefined: the rules for known formats don't decide. */
type Verdict = WrittenData['kind'] | 'remade' | undefined;

async function judge(disk: Disk, area: Area, path: string, file: OpenFile): Promise<Verdict> {
  const hasRows = (log: OpenFile): boolean => isWritten(disk, log) && log.size > rules.WAL_HEADER_BYTES;
  const head = file.read(0, rules.HEAD_BYTES);
  if (rules.isSqlite(head)) {
    if ((await withFile(area, `${path}-wal`, hasRows)) === true) return 'sqlite';
    const isOwn = isWritten(disk, file) && rules.hasTables(head) && !(await disk.image.hasDatabase(path, file));
    return isOwn ? 'sqlite' : 'remade';
  }
  if (isWritten(disk, file) && rules.mayBeJsonData(path, head)) {
    const isAfterStart = file.changedAt > disk.createdAt + rules.START_MS;
    const isOwn = isAfterStart || (rules.startsWithRecords(head) && !(await disk.image.hasDocument(path, file)));
    return isOwn ? 'json' : undefined;
  }
  if (!isWritten(disk, file) || !rules.isDocument(path, head)) return undefined;
  return (await disk.image.hasDocument(path, file)) ? 'remade' : 'uploads';
}

/** A database that has changed is found itself, and a mere reader also writes these. */
async function belongsToSqlite(area: Area, path: string): Promise<boolean> {
  const database = path.replace(/-(?:wal|shm|journal)$/, '');
  if (database === path) return false;
  return (
    path.endsWith('-shm') ||
    (await withFile(area, database, (file) => rules.isSqlite(file.read(0, rules.HEAD_BYTES)))) === true
  );
}

/** What a process writes before it is healthy, it writes again at each start. */
async function isOtherData(disk: Disk, area: Area, path: string, file: OpenFile): Promise<boolean> {
  // A file that was unpacked or copied may have kept an old time.
  const writtenAt = isWritten(disk, file) ? file.changedAt : file.touchedAt;
  if (file.size === 0 || writtenAt < (disk.healthyAt ?? disk.createdAt + rules.START_MS)) return false;
  if (rules.isByproduct(path, disk.workDir) || (await belongsToSqlite(area, path))) return false;
  return !(await disk.image.hasFile(path, file));
}

/** Sorted, and without the folders that lie in another one. A folder with the app's code stands only for its own files. */
export function mergeData(all: readonly WrittenData[]): WrittenData[] {
  const unique = [...new Map(all.map((each) => [each.path, each])).values()];
  const folders = unique.filter(({ kind, holdsCode }) => kind === 'uploads' && !holdsCode);
  const isInner = ({ kind, path }: WrittenData): boolean =>
    kind === 'uploads' && folders.some((outer) => outer.path !== path && isInFolder(outer.path, path));
  return unique.filter((each) => !isInner(each)).sort((a, b) => (a.path < b.path ? -1 : 1));
}

/** No more are reported for one process. */
const MAX_FOUND = 100;

/** Gives the data of known formats, and adds all other data to `others`. Afterwards, the `budget` says whether something was left out. */
export async function findData(
  disk: Disk,
  budget: Budget = { ...SCAN_LIMITS },
  others?: string[],
): Promise<WrittenData[]> {
  const skips = (folder: string): boolean => folder.length > MAX_SUBJECT || rules.holdsNoData(folder, disk.workDir);
  const found = new Map<string, WrittenData>();
  for (const area of disk.areas)
    for await (const file of walk(area, budget, skips)) {
      if (rules.isDerived(file, disk.workDir)) continue;
      const kind = await withFile(area, file, async (open) => {
        const verdict = await judge(disk, area, file, open);
        if (verdict === undefined && others !== undefined && (await isOtherData(disk, area, file, open)))
          others.push(file);
        return verdict;
      });
      if (kind === undefined || kind === 'remade') continue;
      const path = kind === 'uploads' ? rules.uploadFolderOf(file, disk.workDir) : file;
      if (found.size >= MAX_FOUND && !found.has(path)) budget.isExceeded = true;
      else found.set(path, { kind, path, holdsCode: path === '/' || isInFolder(path, disk.workDir) });
    }
  return mergeData([...found.values()]);
}

/** What these processes have written. They must run on this node. */
export async function findOwnData(processes: readonly OwnProcess[], withOthers = false): Promise<NodeData> {
  const found: NodeData = [];
  for (const process of processes) {
    const disk = await readDiskOf(process);
    if (disk === undefined) continue;
    const budget = { ...SCAN_LIMITS, isExceeded: false };
    const files = withOthers ? [] : undefined;
    const { type } = process;
    found.push(...(await findData(disk, budget, files)).map((each) => ({ ...each, type })));
    if (files !== undefined) found.push({ type, workDir: disk.workDir, files });
    if (budget.isExceeded) found.push({ unchecked: 'it has written too many files' });
    if (disk.lacksLayer === true) found.push({ unchecked: UNKNOWN_DRIVER });
  }
  return found;
}
