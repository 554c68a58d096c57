/** A member of a workspace is built from the root, which has its siblings and the lock file. */
import { invalidInput } from '../../../model/errors';
import { joinNames } from '../../../model/format';
import type { FolderSource } from '../../../ports/apps';
import type { FolderReader } from '../../../ports/programs';
import type { Instruction } from '../../dockerfile/parse';
import { readNode } from './node';
import { openProject } from './project';
import { listedSiblings, readWorkspace } from './workspace';
import { findContext, hasAllSources } from '../../source/buildContext';

/** The root of the folder's workspace, if the Dockerfile can be built only from there. That needs no question. */
export async function findMemberContext(
  reader: FolderReader,
  folder: string,
  dockerfile: string | undefined,
): Promise<string | undefined> {
  const workspace = await readWorkspace(reader, folder);
  const folders = reader.withDockerfile(dockerfile);
  if (workspace === undefined || (await findContext(folders, folder))?.folder !== workspace.root) return undefined;
  const mayStandAlone = listedSiblings(workspace, workspace.own).length === 0 && (await hasAllSources(folders, folder));
  return mayStandAlone ? undefined : workspace.root;
}

export async function withMemberContext(folders: FolderReader, source: FolderSource): Promise<FolderSource> {
  const context = source.context ?? (await findMemberContext(folders, source.folder, source.dockerfile));
  return context === undefined ? source : { ...source, context };
}

const INSTALLS_PACKAGES = /\b(?:npm|pnpm|yarn|bun)\W{1,4}(?:ci|i|install)\b(?! -g\b| --global)|\byarn ?(?:$|&|--)/;

export const installsPackages = ({ name, rest }: Instruction): boolean =>
  name === 'RUN' && INSTALLS_PACKAGES.test(rest);

/**
 * For the folder that is sent. A lock file of the member's own shows that it means the published package.
 * @throws ClusterError invalidInput if its build would ask the registry for a sibling
 */
export async function refuseWithoutSiblings(
  folders: FolderReader,
  folder: string,
  instructions: readonly Instruction[],
): Promise<void> {
  if (!instructions.some(installsPackages)) return;
  const workspace = await readWorkspace(folders, folder);
  if (workspace === undefined) return;
  const node = await readNode(await openProject(folders, folder));
  const names = listedSiblings(workspace, workspace.own)
    .map(({ manifest }) => manifest.name)
    .filter((name) => node?.locked.has(name) !== true);
  if (names.length === 0) return;
  const own = workspace.own.folder;
  throw invalidInput(
    `${own} needs ${joinNames(names)} from its workspace, but its Dockerfile gets only that folder, so the build could install a stranger's package of the same name. Delete the Dockerfile and run Deploy App to get a new one, or start its paths at the workspace's root, as in "COPY ${own}/package.json ${own}/".`,
  );
}
