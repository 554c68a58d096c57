import type { FolderReader } from '../../ports/programs';
import type { Note } from './plan';
import { readFiles } from './read/files';
import { divideIntoParts, type Layout } from './rules/parts';
import { describeObstacle } from './text/refusals';

/** What follows from a folder alone, whatever the cluster has and the user changes. */
export interface Facts extends Layout {
  /** Why its Compose file is not used. */
  readonly refusals: readonly Note[];
  /** Where the folder is in its repository. */
  readonly top: string | undefined;
  /** The one that the user has chosen. */
  readonly dockerfile: string | undefined;
}

/** `dockerfile` is one that the user has chosen. @throws ClusterError invalidInput */
export async function readFacts(folders: FolderReader, folder: string, dockerfile?: string): Promise<Facts> {
  const files = await readFiles(folders, folder, dockerfile);
  const layout = divideIntoParts(files);
  const top = await folders.placeInRepository(folder);
  return { ...layout, refusals: layout.obstacles.map(describeObstacle), top, dockerfile };
}
