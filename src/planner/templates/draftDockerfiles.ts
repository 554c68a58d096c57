import type { NewFiles } from '../../core/deploy/drafts/writeDraft';
import type { FolderReader } from '../../core/ports/programs';
import { readFolder, type Folder } from '../facts/folder';
import { draftsOf } from './drafts';

/** The name of a Dockerfile that is written beside the user's. */
export const SECOND_DOCKERFILE = 'Dockerfile.production';

/** It has its own ignore file, so the user's build stays as it is. That repeats the user's lines, as a member's does anyway. */
export function draftSecondDockerfile(project: Folder, ignored: string): NewFiles | undefined {
  const [draft] = draftsOf({ ...project, letIn: undefined });
  // The lines of a member's own ignore file would be lost.
  if (draft?.dockerignore === undefined) return undefined;
  const { dockerignore, ...rest } = draft;
  const second = { ...rest, file: SECOND_DOCKERFILE, ignoreFile: `${SECOND_DOCKERFILE}.dockerignore` };
  if (project.names.has(second.ignoreFile)) return second;
  const isRepeated = project.member !== undefined && draft.ignoreFile !== '.dockerignore';
  return { ...second, dockerignore: isRepeated ? dockerignore : `${ignored}\n${dockerignore}`.trimStart() };
}

/** The text of the ignore file of the user's own Dockerfile. */
export const readOwnIgnoreFile = async (folders: FolderReader, folder: string): Promise<string> =>
  (await folders.readText(folder, 'Dockerfile.dockerignore')) ??
  (await folders.readText(folder, '.dockerignore')) ??
  '';

/** The likeliest is first. Empty if none of that name can be written for the folder. */
export async function draftDockerfiles(
  folders: FolderReader,
  folder: string,
  name = 'Dockerfile',
): Promise<NewFiles[]> {
  if (name === 'Dockerfile') return draftsOf(await readFolder(folders, folder));
  if (name !== SECOND_DOCKERFILE) return [];
  const second = draftSecondDockerfile(await readFolder(folders, folder), await readOwnIgnoreFile(folders, folder));
  return second === undefined ? [] : [second];
}
