import { lstatSync, readdirSync } from 'node:fs';
import path from 'node:path';

const listFiles = (folder) =>
  readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const file = path.join(folder, entry.name);
    // Windows lists all that OneDrive has synced as links.
    const kind = entry.isSymbolicLink() ? lstatSync(file) : entry;
    return kind.isDirectory() ? listFiles(file) : kind.isFile() ? [file] : [];
  });

/** Files below `folder` that `wanted` (given the path with forward slashes) accepts. Node 20 has no fs.globSync. */
export function globSync(folder, wanted) {
  return listFiles(folder)
    .filter((file) => wanted(file.split(path.sep).join('/')))
    .sort();
}
