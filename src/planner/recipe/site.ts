import type { Outline } from '../facts/folder';
import type { Site } from '../../core/deploy/project/frameworks/outputs';
import type { Misfit } from './misfit';

/** Files that are served as they are. */
export interface SiteRecipe extends Site {
  readonly kind: 'site';
  readonly root: string;
}

const GENERATORS = [
  { generator: 'Jekyll', sign: /^_(?:layouts|posts|includes)$/, output: '_site' },
  { generator: 'Hugo', sign: /^(?:hugo\.(?:toml|ya?ml|json)|archetypes)$/, output: 'public' },
  { generator: 'MkDocs', sign: /^mkdocs\.ya?ml$/, output: 'site' },
];

/** The site in the first of these folders that has one. */
export function chooseSite({ sites, web }: Outline, roots: readonly string[]): SiteRecipe | Misfit | undefined {
  const site = sites.find(({ root }) => roots.includes(root));
  if (site === undefined) return undefined;
  if (web !== undefined) return { misfit: 'siteWithProcfile' };
  const { root, pages, index } = site;
  const isSinglePage = pages.includes('200.html') || (pages.length === 1 && /<script\b/i.test(index));
  return { kind: 'site', root, isSinglePage };
}

/** For the source of a site that a program outside the image builds. */
export function chooseGeneratedSite(folder: Outline): SiteRecipe | Misfit | undefined {
  // Front matter means that Jekyll takes the page's layout from a theme.
  const hasFrontMatter = folder.sites.some(({ root, index }) => root === '.' && index.startsWith('---'));
  const names = hasFrontMatter ? ['_layouts'] : [...folder.names];
  const found = GENERATORS.find(({ sign }) => names.some((name) => sign.test(name)));
  if (found === undefined) return undefined;
  const { generator, output } = found;
  return chooseSite(folder, [output]) ?? { misfit: 'unbuiltSite', generator, output };
}
