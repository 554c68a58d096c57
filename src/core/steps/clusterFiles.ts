import { mkdir, readdir, readFile } from 'node:fs/promises';
import path from 'node:path';
import * as v from 'valibot';
import { fromStoredNames, toStoredNames } from '../model/cluster/storedNames';
import { removeFile, writeFileAtomically } from './atomicFile';

interface Options {
  readonly isDurable?: boolean;
  /** The file has fields that are listed in `storedNames.ts`. */
  readonly hasStoredNames?: boolean;
}

/** A small JSON file for each cluster: `<folder>/<cluster>.json`. */
export class ClusterFiles<T extends object> {
  constructor(
    private readonly folder: string,
    private readonly schema: v.GenericSchema<unknown, T>,
    private readonly options: Options = {},
    private readonly suffix = '.json',
  ) {}

  /** Undefined if there is no file, or if it can't be read. */
  async read(clusterId: string): Promise<T | undefined> {
    try {
      const stored: unknown = JSON.parse(await readFile(this.#fileOf(clusterId), 'utf8'));
      const result = v.safeParse(this.schema, this.options.hasStoredNames ? fromStoredNames(stored) : stored);
      return result.success ? result.output : undefined;
    } catch {
      return undefined;
    }
  }

  async write(clusterId: string, value: T): Promise<void> {
    await mkdir(this.folder, { recursive: true, mode: 0o700 });
    const content = { version: 1, ...value };
    const stored = this.options.hasStoredNames ? toStoredNames(content) : content;
    await writeFileAtomically(this.#fileOf(clusterId), `${JSON.stringify(stored)}\n`, this.options);
  }

  async remove(clusterId: string): Promise<void> {
    await removeFile(this.#fileOf(clusterId));
  }

  /** The clusters with a file. */
  async clusterIds(): Promise<string[]> {
    try {
      const names = await readdir(this.folder);
      return names.filter((name) => name.endsWith(this.suffix)).map((name) => name.slice(0, -this.suffix.length));
    } catch {
      return []; // The folder is created with the first file.
    }
  }

  #fileOf(clusterId: string): string {
    return path.join(this.folder, `${path.basename(clusterId)}${this.suffix}`);
  }
}
