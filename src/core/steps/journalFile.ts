import { mkdir, readdir, readFile } from 'node:fs/promises';
import path from 'node:path';
import * as v from 'valibot';
import { ClusterError, hasCode, notFound } from '../model/errors';
import { onOpenFile, removeFile, syncFolder, writeFileAtomically } from './atomicFile';
import { journalSchema, type Journal } from '../model/cluster/journal';
import { fromStoredNames, storedName, toStoredNames } from '../model/cluster/storedNames';

/** The journal of one cluster on disk. Changes made during a write are saved together by the next one. */
export class JournalFile {
  #data: Journal;
  #writing: Promise<void> = Promise.resolve();
  /** The next write, which saves all changes made before it begins. */
  #waiting: Promise<void> | undefined;

  constructor(
    readonly file: string,
    data: Journal,
    readonly onChange: (journal: Journal) => void = () => undefined,
  ) {
    this.#data = data;
  }

  get data(): Readonly<Journal> {
    return this.#data;
  }

  /** Resolves when the change is on disk. Await it before the effect that it records. */
  async change(edit: (journal: Journal) => void): Promise<void> {
    const next = structuredClone(this.#data);
    edit(next);
    this.#data = next;
    this.#waiting ??= this.#writing.then(() => this.#write());
    await this.#waiting;
    this.onChange(next);
  }

  #write(): Promise<void> {
    this.#waiting = undefined;
    const write = writeFileAtomically(this.file, `${JSON.stringify(toStoredNames(this.#data), undefined, 2)}\n`);
    // The caller gets the error of a failed write. The next write must still run.
    this.#writing = write.catch(() => undefined);
    return write;
  }

  /** Deletes the journal after the cluster was destroyed. */
  async remove(): Promise<void> {
    await this.#waiting;
    await this.#writing;
    await removeFile(this.file);
    await syncFolder(path.dirname(this.file));
  }
}

/** The folder with the journals, `<storage>/clusters/<id>.json`. */
export class JournalFolder {
  readonly folder: string;

  constructor(storageFolder: string) {
    this.folder = path.join(storageFolder, 'clusters');
  }

  fileOf(clusterId: string): string {
    return path.join(this.folder, `${clusterId}.json`);
  }

  async make(): Promise<void> {
    await mkdir(this.folder, { recursive: true, mode: 0o700 });
  }

  async ids(): Promise<string[]> {
    const names = await readdir(this.folder);
    return names.filter((name) => name.endsWith('.json')).map((name) => name.slice(0, -'.json'.length));
  }

  /** @throws ClusterError journalDamaged, notFound */
  async read(clusterId: string): Promise<Journal> {
    const file = this.fileOf(clusterId);
    let text: string;
    try {
      text = await onOpenFile(() => readFile(file, 'utf8'));
    } catch (error) {
      if (hasCode(error, 'ENOENT')) {
        throw notFound(
          `Cluster ${clusterId} is not known on this computer: its cluster file ${file} does not exist.`,
          'refresh',
        );
      }
      throw damaged(clusterId, file, "it can't be read", error);
    }
    return parseJournal(clusterId, file, text);
  }
}

function parseJournal(clusterId: string, file: string, text: string): Journal {
  let value: unknown;
  try {
    value = fromStoredNames(JSON.parse(text));
  } catch (error) {
    throw damaged(clusterId, file, 'it is not JSON', error);
  }
  const result = v.safeParse(journalSchema, value);
  if (!result.success) {
    const issue = result.issues[0];
    const field = v.getDotPath(issue)?.split('.').map(storedName).join('.');
    throw damaged(clusterId, file, `${field ?? 'it'}: ${issue.message}`);
  }
  if (result.output.id !== clusterId) {
    throw damaged(clusterId, file, `it belongs to ${result.output.id}`);
  }
  return result.output;
}

/** A damaged journal is never deleted silently, because its machines may still be billed. */
const damaged = (clusterId: string, file: string, detail: string, cause?: unknown): ClusterError =>
  new ClusterError(
    `The cluster file of ${clusterId} is damaged (${detail}): ${file}. Restore the file from a backup, or run ` +
      `Destroy Cluster, which finds the machines by their tag deis-cluster:${clusterId}.`,
    { code: 'journalDamaged', remedy: 'destroyCluster', cause },
  );
