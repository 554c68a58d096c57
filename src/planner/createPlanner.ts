/** The only way into this folder. */
import type { Planner } from '../core/deploy/drafts/planner';
import type { FolderReader } from '../core/ports/programs';
import { readFolder, readSubfolders } from './facts/folder';
import { draftFolder } from './plan/draftFolder';
import { draftDockerfiles } from './templates/draftDockerfiles';
import { explainNoDraft } from './templates/drafts';

export function createPlanner(folders: FolderReader): Planner {
  return {
    draftFolder: (folder, choices) => draftFolder(folders, folder, choices),
    draftDockerfiles: (folder, name) => draftDockerfiles(folders, folder, name),
    async explainNoDraft(folder) {
      const facts = await readFolder(folders, folder);
      return explainNoDraft(facts, await readSubfolders(folders, folder, facts));
    },
  };
}
