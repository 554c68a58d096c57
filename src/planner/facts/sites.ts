import type { Project } from '../../core/deploy/project/facts/project';

/** A folder with an index.html. */
export interface SiteFacts {
  readonly root: string;
  /** The names of its HTML files. */
  readonly pages: readonly string[];
  /** The text of its index.html. */
  readonly index: string;
}

/** Where builds put a site. */
export const BUILT_ROOTS = ['dist', 'build', 'out', '_site'];
/** Where a site has its index.html, the likeliest first. */
export const SITE_ROOTS = ['.', 'public', ...BUILT_ROOTS, 'site', 'www', 'docs'];

export async function readSites(project: Project): Promise<SiteFacts[]> {
  const sites = [];
  for (const root of SITE_ROOTS) {
    const pages = (await project.list(root)).filter((name) => name.endsWith('.html'));
    if (pages.includes('index.html')) sites.push({ root, pages, index: await project.read(`${root}/index.html`) });
  }
  return sites;
}
