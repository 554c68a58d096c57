import type { FolderReader } from '../../../ports/programs';
import type { Note } from './plan';
import { readFiles } from './read/files';
import { readingOnce } from '../facts/readOnce';
import { divideIntoParts, type Part } from './rules/parts';
import { describeObstacle } from './text/refusals';
import { openProject } from '../facts/project';
import { readTableFiles, type TableFiles } from '../facts/tableFiles';
import type { LayoutWithTables } from './rules/tables';
import { findInvalidWorkspace, readerOfWorkspace, readWorkspace } from '../facts/workspace';

/** What follows from a folder alone, whatever the cluster has and the user changes. */
export interface Facts extends LayoutWithTables {
  /** Why its Compose file is not used. */
  readonly refusals: readonly Note[];
  /** The file that would list the members of its workspace, if it were valid. */
  readonly invalidWorkspace?: string | undefined;
  /** Where the folder is in its repository. */
  readonly top: string | undefined;
  /** The one that the user has chosen. */
  readonly dockerfile: string | undefined;
}

async function readWithSiblings(folders: FolderReader, folder: string, { needs }: Part): Promise<TableFiles> {
  const workspace = await readWorkspace(folders, folder);
  if (workspace === undefined) return await readTableFiles(await openProject(folders, folder));
  const ofSiblings = needs.code.files.filter((file) => file.startsWith('../'));
  return await readTableFiles(await openProject(readerOfWorkspace(folders, workspace), folder), ofSiblings);
}

/** `dockerfile` is one that the user has chosen. @throws ClusterError invalidInput */
export async function readFacts(reader: FolderReader, folder: string, dockerfile?: string): Promise<Facts> {
  const folders = readingOnce(reader);
  const files = await readFiles(folders, folder, dockerfile);
  const layout = divideIntoParts(files);
  const top = await folders.placeInRepository(folder);
  const found = await readWithSiblings(folders, folder, layout.parts[0]);
  const git =
    found.sql.length + found.sources.size > 0 ? folders.translateGitignore(folder, { withExcludes: true }) : undefined;
  // The upload reports a folder that is too large.
  const tableFiles = { ...found, ignored: (await git?.catch(() => undefined))?.names ?? [] };
  const invalidWorkspace = await findInvalidWorkspace(folders, folder);
  return { ...layout, invalidWorkspace, tableFiles, refusals: layout.obstacles.map(describeObstacle), top, dockerfile };
}
