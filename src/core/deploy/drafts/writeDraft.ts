/** Writes a drafted Dockerfile into the user's folder. */
import { readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { writeNewFile } from '../source/writeNewFile';
import { findFallback, type Fallback } from './fallbacks';

/** The files that a folder without a Dockerfile lacks. */
export interface NewFiles {
  /** The kind of app, such as `Node` or `Python with Flask`. */
  readonly kind: string;
  /** The file by which the kind was recognized. */
  readonly source: string;
  readonly dockerfile: string;
  /** For a language with several kinds of list: the one that is installed, if any, and a package that the app lacks. */
  readonly packages?: { readonly list: string; readonly missing: string | undefined } | undefined;
  /** The first that fits a failed build is taken. */
  readonly fallbacks: readonly Fallback[];
  /** The name of the Dockerfile. */
  readonly file: string;
  /** Absent: the folder has one. */
  readonly dockerignore?: string;
  /** The name of that file. */
  readonly ignoreFile: string;
  /** What the folder's own .dockerignore lets into the image, but should not. */
  readonly letIn: readonly string[];
  /** What the user must see to, as markdown. */
  readonly notes: readonly string[];
  /** What the plan says beside it. */
  readonly warnings: readonly string[];
}

/** The .dockerignore is written first: without it, a deploy of the new Dockerfile would send the secrets. */
export async function writeDraft(folder: string, draft: NewFiles): Promise<void> {
  if (draft.dockerignore !== undefined) await writeNewFile(folder, draft.ignoreFile, draft.dockerignore);
  await writeNewFile(folder, draft.file, draft.dockerfile);
}

export interface WrittenDraft {
  readonly folder: string;
  readonly draft: NewFiles;
}

/**
 * After a build of the draft has failed with these lines, writes the Dockerfile that may fix that, and resolves with the reason.
 * Undefined: there is none, or the user has changed the file.
 */
export async function writeFallback(
  { folder, draft }: WrittenDraft,
  lastLines: readonly string[],
): Promise<string | undefined> {
  const file = path.join(folder, draft.file);
  const fallback = findFallback(draft, lastLines);
  if (fallback === undefined || (await readFile(file, 'utf8').catch(() => '')) !== draft.dockerfile) return undefined;
  await writeFile(file, fallback.dockerfile);
  return fallback.reason;
}

/** `file` is the path under which the user knows it. */
export function describeWriting(file: string, { draft: { kind, packages, warnings } }: WrittenDraft): string {
  const list = packages?.list ? `, from the packages in ${packages.list}` : '';
  return [`Write ${file} for ${kind}${list}`, ...warnings].join('. ');
}
