/** Whether a folder has a front end or a server. Its Dockerfile has no say, so the answer stays when a plan writes one. */
import path from 'node:path';
import { NO_CODE } from '../../../core/deploy/project/facts/code';
import type { Outline } from '../../facts/folder';
import { packagesOf } from '../../../core/deploy/project/facts/manifest';
import { chooseRecipes, isRecipe, isStatic, type Recipe } from '../../recipe/recipes';

export type Side = 'frontEnd' | 'server';

const OF_SERVER = /back-?end|server|(?:^|[-_.])(?:api|back|be)(?:$|[-_.])/i;
const OF_FRONT_END = /front|client|(?:^|[-_.])(?:web(?:app|site|ui)?|ui|spa|fe)$/i;
/** The words in the name of a folder that is no part of a site. */
const BESIDE_THE_SITE = [
  'docs?|documentation|examples?|samples?|storybook|templates|old|legacy|archive',
  'tests?|e2e|cypress|playwright|mocks?|scripts?|tools?|cli|sdk',
  'mobile|android|ios|native|desktop|electron|tauri|extension',
  'infra|deploy|docker|nginx|proxy|db|database|postgres|migrations',
  'shared|common|workers?|bot|cron|functions|dist|build|venv',
].join('|');
const IS_BESIDE = new RegExp(`(?:^|/)(?:${BESIDE_THE_SITE})/|(?:^|[-_/])(?:${BESIDE_THE_SITE})$`, 'i');
const RENDERS_PAGES = ['react-dom', 'next', 'vue', 'nuxt', 'svelte', '@angular/core', 'astro', 'solid-js', 'preact'];

/** The project files of servers for which no Dockerfile can be written. */
export const OTHER_SERVER =
  /^(?:pom\.xml|build\.gradle(?:\.kts)?|config\.ru|composer\.json|Cargo\.toml|mix\.exs)$|\.(?:csproj|sln)$/;

export const isBesideTheSite = (folder: string): boolean => IS_BESIDE.test(folder);

/** For the name of a service, or the path of a folder, whose last telling part counts. */
export function sideByName(name: string): Side | undefined {
  const last = path.posix.basename(name);
  if (OF_SERVER.test(last)) return 'server';
  if (OF_FRONT_END.test(last)) return 'frontEnd';
  return name.includes('/', 1) ? sideByName(path.posix.dirname(name)) : undefined;
}

export const recipeOf = (outline: Outline): Recipe | undefined => chooseRecipes(outline, NO_CODE).find(isRecipe);

export const rendersPages = ({ node }: Outline): boolean =>
  node !== undefined && RENDERS_PAGES.some((each) => each in packagesOf(node.manifest));

/** Undefined: it is a library, or nothing shows what it is. */
export function sideOf(name: string, outline: Outline): Side | undefined {
  const [found] = chooseRecipes(outline, NO_CODE);
  if (found !== undefined && isRecipe(found) && isStatic(found)) return 'frontEnd';
  if (found !== undefined && 'misfit' in found && found.misfit === 'library') return undefined;
  const named = sideByName(name);
  if (named !== undefined) return named;
  if ([...outline.names].some((file) => OTHER_SERVER.test(file))) return 'server';
  if (found === undefined || !isRecipe(found)) return undefined;
  return found.kind === 'nodeServer' && rendersPages(outline) ? 'frontEnd' : 'server';
}
