import type { FolderReader } from '../../core/ports/programs';
import { readFiles } from './read/files';
import { readingOnce } from '../../core/deploy/project/facts/readOnce';
import { divideIntoParts, type Part } from './rules/parts';
import { openProject } from '../../core/deploy/project/facts/project';
import { readTableFiles, type TableFiles } from '../facts/tableFiles';
import type { LayoutWithTables } from './rules/tables';
import { findInvalidWorkspace, readerOfWorkspace, readWorkspace } from '../../core/deploy/project/facts/workspace';

async function readWithSiblings(folders: FolderReader, folder: string, { needs }: Part): Promise<TableFiles> {
  const workspace = await readWorkspace(folders, folder);
  if (workspace === undefined) return await readTableFiles(await openProject(folders, folder));
  const ofSiblings = needs.code.files.filter((file) => file.startsWith('../'));
  return await readTableFiles(await openProject(readerOfWorkspace(folders, workspace), folder), ofSiblings);
}

/** `dockerfile` is one that the user has chosen. @throws ClusterError invalidInput */
export async function readFacts(reader: FolderReader, folder: string, dockerfile?: string): Promise<LayoutWithTables> {
  const folders = readingOnce(reader);
  const files = await readFiles(folders, folder, dockerfile);
  const layout = divideIntoParts(files);

  const found = await readWithSiblings(folders, folder, layout.parts[0]);
  const git =
    found.sql.length + found.sources.size > 0 ? folders.translateGitignore(folder, { withExcludes: true }) : undefined;
  // The upload reports a folder that is too large.
  const tableFiles = { ...found, ignored: (await git?.catch(() => undefined))?.names ?? [] };
  const source = await findInvalidWorkspace(folders, folder);
  if (source === undefined) return { ...layout, tableFiles };
  const text = `${source} is not valid, so the plan can't find the packages that the apps share, or a database that those packages need. Correct that file. Look for a comment, a trailing comma or tabs.`;
  return { ...layout, tableFiles, warnings: [{ text, source }] };
}
