/** Changes the text of a deis.jsonc, and keeps its comments and its layout. */
import { findNodeAtLocation, parseTree } from 'jsonc-parser';
import { inline, type Json } from './print';
import { writeFile } from 'node:fs/promises';
import { APP_FILE } from '../../model/apps/appFile';
import type { FolderReader } from '../../ports/programs';
import { parseAppFile, readAppFile } from './parse';

/** `text` is a valid file. A new key becomes the first line of its object. After the last one, it would come between that entry and its comment. */
export function withKey(text: string, keys: readonly string[], value: Json): string {
  const tree = parseTree(text, [], { allowTrailingComma: true });
  const [last = ''] = keys.slice(-1);
  const around = keys.slice(0, -1);
  const old = tree && findNodeAtLocation(tree, [...keys]);
  if (old !== undefined) return text.slice(0, old.offset) + inline(value) + text.slice(old.offset + old.length);
  const parent = tree && findNodeAtLocation(tree, around);
  if (parent === undefined) return withKey(text, around, { [last]: value });

  const entry = `${JSON.stringify(last)}: ${inline(value)},`;
  const start = parent.offset + 1;
  const [, rest, lineEnd = '', indent = ''] = /^([ \t]*(?:\/\/.*)?)(\r?\n)([ \t]*)/.exec(text.slice(start)) ?? [];
  if (rest === undefined) return `${text.slice(0, start)} ${entry}${text.slice(start)}`;
  const end = start + rest.length;
  return text.slice(0, end) + lineEnd + indent + entry + text.slice(end);
}

function withoutKey(text: string, keys: readonly string[]): string {
  const tree = parseTree(text, [], { allowTrailingComma: true });
  const entry = tree && findNodeAtLocation(tree, [...keys])?.parent;
  return entry === undefined
    ? text
    : text.slice(0, entry.offset) + text.slice(entry.offset + entry.length).replace(/^\s*,/, '');
}

/** The keys lead from the app to the value, as in `['env', 'TOKEN']`. Undefined removes the key. */
export type KeyEdit = readonly [keys: readonly string[], value: Json | undefined];

/** Edits the app with this key, as the file is on the disk now. It does nothing if the file or the app is gone. */
export async function editAppFile(
  folders: FolderReader,
  folder: string,
  key: string,
  edits: readonly KeyEdit[],
): Promise<void> {
  const file = await readAppFile(folders, folder);
  const place = await folders.locate(folder, APP_FILE);
  if (place === undefined || file?.apps.some((app) => app.key === key) !== true) return;
  const text = edits.reduce(
    (before, [keys, value]) =>
      value === undefined ? withoutKey(before, ['apps', key, ...keys]) : withKey(before, ['apps', key, ...keys], value),
    file.text,
  );
  await writeFile(place, parseAppFile(text).text);
}
