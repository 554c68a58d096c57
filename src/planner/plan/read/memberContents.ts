/** What a member of a workspace needs includes what its siblings need. */
import { isPublicName } from '../../../core/model/apps/buildVariables';
import type { FolderReader } from '../../../core/ports/programs';
import { NO_CODE, type Code } from '../../../core/deploy/project/facts/code';
import type { Folder } from '../../facts/folder';
import { readerOfWorkspace } from '../../../core/deploy/project/facts/workspace';
import { findOutOfRange } from '../../recipe/member';
import { chooseRecipes, isBuiltWithNode, isRecipe, isStatic } from '../../recipe/recipes';
import { readContents, type Contents } from './contents';

const isOwn = (file: string): boolean => !file.startsWith('../');

/** Static front ends reach no database, whatever a shared package lists. They get only its public variables. */
const forBrowser = (code: Code): Code => ({
  ...code,
  files: code.files.filter(isOwn),
  packages: code.packages.filter(({ source }) => isOwn(source)),
  texts: new Map([...code.texts].filter(([file, text]) => isOwn(file) || text.split(/\W+/).some(isPublicName))),
});

/** `dockerfile` is its name, and undefined if it is still to be written. Undefined: the folder is built by itself. */
export async function readMemberContents(
  folders: FolderReader,
  folder: string,
  project: Folder,
  dockerfile: string | undefined,
): Promise<Contents | undefined> {
  const { member } = project;
  if (member === undefined) return undefined;
  const recipes = chooseRecipes(project, NO_CODE).filter(isRecipe);
  if (dockerfile === undefined && !recipes.some(isBuiltWithNode)) return undefined;
  const code = recipes.some(isStatic) ? forBrowser(member.loadedCode) : member.loadedCode;
  const contents = await readContents(readerOfWorkspace(folders, member), folder, dockerfile, code);
  // The ignore file that is written with the Dockerfile excludes them.
  const sentEnvFiles = dockerfile === undefined ? [] : contents.sentEnvFiles;
  return {
    ...contents,
    sentEnvFiles,
    inContext: member.own.folder,
    siblings: member.siblings.map((each) => each.folder),
    outOfRange: findOutOfRange(member),
  };
}
