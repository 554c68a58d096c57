/** Recognizes copies of an image's files, such as collectstatic makes at a start. The next release has them again. */
import path from 'node:path';
import { isSqliteName } from '../../core/model/data/folders';
import { MB } from '../../core/model/measures';
import { walk, withFile, type Area, type OpenFile } from './containerFiles';
import { DOCUMENT_NAME, SQLITE_HEADER_BYTES } from './dataRules';

/** A database of the app is near the top of the image, while pictures also come with its packages. */
const SEARCHED_ENTRIES = { databases: 3_000, documents: 50_000 } as const;
const COMPARED = { bytes: 16 * MB, atOnce: 64 * 1024 } as const;
const UNRELATED = /\/(?:node_modules|__pycache__|locale|\.git)$|^\/usr\/(?:include|share\/(?:doc|man|zoneinfo))$/;

/** A build may add a hash to the name: `logo.3f2a.png`, `logo-3f2a.png`. */
const keyOf = (file: string, size: number): string => `${path.posix.basename(file).split(/[.-]/, 1).join()} ${size}`;

function hasSameBytes(a: OpenFile, b: OpenFile, from: number): boolean {
  if (a.size !== b.size) return false;
  for (let at = from; at < Math.min(a.size, COMPARED.bytes); at += COMPARED.atOnce)
    if (!a.read(at, COMPARED.atOnce).equals(b.read(at, COMPARED.atOnce))) return false;
  return true;
}

/** It searches the image only when a process has written such a file, and then only once. */
export class ImageFiles {
  #databases: Promise<{ layer: Area; file: string }[]> | undefined;
  #documents: Promise<Set<string>> | undefined;

  /** The topmost of the `layers` comes first. */
  constructor(private readonly layers: readonly Area[]) {}

  async hasDatabase(file: string, written: OpenFile): Promise<boolean> {
    this.#databases ??= this.#find(isSqliteName, SEARCHED_ENTRIES.databases);
    const hasSamePages = (original: OpenFile): boolean => hasSameBytes(original, written, SQLITE_HEADER_BYTES);
    for (const each of [...this.layers.map((layer) => ({ layer, file })), ...(await this.#databases)])
      if ((await withFile(each.layer, each.file, hasSamePages)) === true) return true;
    return false;
  }

  /** Whether the image has the same file at the same place. */
  async hasFile(file: string, written: OpenFile): Promise<boolean> {
    const isSame = (original: OpenFile): boolean =>
      original.size === written.size &&
      (original.changedAt === written.changedAt ||
        (written.size <= COMPARED.bytes && hasSameBytes(original, written, 0)));
    for (const layer of this.layers) {
      const found = await withFile(layer, file, isSame);
      if (found !== undefined) return found;
    }
    return false;
  }

  async hasDocument(file: string, { size }: OpenFile): Promise<boolean> {
    this.#documents ??= this.#listDocuments();
    return (await this.#documents).has(keyOf(file, size));
  }

  async #listDocuments(): Promise<Set<string>> {
    const keys = new Set<string>();
    for (const { layer, file } of await this.#find((name) => DOCUMENT_NAME.test(name), SEARCHED_ENTRIES.documents))
      await withFile(layer, file, ({ size }) => keys.add(keyOf(file, size)));
    return keys;
  }

  async #find(matches: (file: string) => boolean, entries: number) {
    const budget = { entries, ofFolder: entries / 5 };
    const found = [];
    for (const layer of this.layers)
      for await (const file of walk(layer, budget, (folder) => UNRELATED.test(folder)))
        if (matches(file)) found.push({ layer, file });
    return found;
  }
}
