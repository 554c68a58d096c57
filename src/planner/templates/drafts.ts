/** Writes the files that a folder without a Dockerfile lacks, or says why it can't. */
import { joinNames } from '../../core/model/format';
import { isEnvFile } from '../../core/deploy/env/envFileNames';
import { isInIgnored } from '../../core/deploy/sql/sqlFile';
import { MAX_FOLDERS, MEMBER_IGNORE_FILE, type Folder, type Subfolder } from '../facts/folder';
import { chooseRecipes, findAppsAmong, isBuiltWithNode, isRecipe, isStatic, type Recipe } from '../recipe/recipes';
import type { Draft } from './draft';
import { writeGo } from './go';
import { ignoreList, isNeeded } from './ignoreList';
import { ignoreListOfMember } from './member';
import { explainMisfit } from './misfits';
import { writeNodeServer, writeNodeSite } from './node';
import { writePython } from './python';
import { writeSite } from './site';
import { warningsOf, warnOfPages } from './warnings';
import type { NewFiles } from '../../core/deploy/drafts/writeDraft';

/** How other hosts are told to serve a static site. */
const SERVER_FILES = ['.htaccess', '_redirects', '_headers', 'netlify.toml', 'vercel.json', 'static.json'];

function write(recipe: Recipe, letIn: readonly string[] = []): Draft {
  switch (recipe.kind) {
    case 'go':
      return writeGo(recipe);
    case 'nodeServer':
      return writeNodeServer(recipe, { sendsPackages: letIn.includes('node_modules') });
    case 'nodeSite':
      return writeNodeSite(recipe);
    case 'python':
      return writePython(recipe);
    case 'site':
      return writeSite(recipe);
  }
}

function serverFilesNote({ paths }: Folder): string | false {
  const found = SERVER_FILES.filter((name) => paths.some((one) => one === name || one.endsWith(`/${name}`)));
  return (
    found.length > 0 &&
    `nginx does not read ${found.map((name) => `\`${name}\``).join(', ')}. Add the redirects, headers and passwords that you need to its configuration in the Dockerfile.`
  );
}

/** One for each kind of app that the folder may be, the likeliest first. */
export const draftsOf = (folder: Folder): NewFiles[] =>
  chooseRecipes(folder, folder.code)
    .filter(isRecipe)
    .map((recipe) => {
      const member = isBuiltWithNode(recipe) ? folder.member : undefined;
      const { git, letIn } = member ?? folder;
      const draft = write(recipe, letIn);
      const dockerignore = member ? ignoreListOfMember(draft, git, member) : ignoreList(draft, git);
      // Each deploy leaves these out, whatever .dockerignore says.
      const staysHere = (name: string): boolean =>
        (isStatic(recipe) || isEnvFile(name)) && isInIgnored(name, git.names);
      return {
        file: 'Dockerfile',
        kind: draft.kind,
        source: draft.source,
        packages: draft.packages,
        warnings: [...warnOfPages(recipe, folder), ...warningsOf(recipe)],
        dockerfile: `${draft.dockerfile}\n`,
        fallbacks: draft.fallbacks.map((fallback) => ({ ...fallback, dockerfile: `${fallback.dockerfile}\n` })),
        notes: [...draft.notes, isStatic(recipe) && serverFilesNote(folder)].filter((note) => note !== false),
        letIn: letIn?.filter((name) => !isNeeded(name, draft) && !staysHere(name)) ?? [],
        ignoreFile: member ? MEMBER_IGNORE_FILE : '.dockerignore',
        ...(letIn === undefined && { dockerignore }),
      };
    });

/** For a folder that gets no draft: what it is, and what to do. Undefined: nothing in it was recognized. */
export function explainNoDraft(folder: Folder, subfolders: readonly Subfolder[]): string | undefined {
  const misfit = chooseRecipes(folder, folder.code).find((found) => 'misfit' in found);
  const reason = misfit && explainMisfit(misfit);
  const apps = findAppsAmong(folder, subfolders);
  if (apps.length === 0) return reason;
  return `${reason ?? 'Its apps are in subfolders.'} These folders can be deployed by themselves: ${joinNames(apps, MAX_FOLDERS)}. Right-click one, and choose Deploy App.`;
}
